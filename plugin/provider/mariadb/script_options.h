/* Reads the options of the server's SST scripts. */
#ifndef LS_PROVIDER_MARIADB_SCRIPT_OPTIONS_H
#define LS_PROVIDER_MARIADB_SCRIPT_OPTIONS_H

#include "wsrep/base/error.h"

#include <stdbool.h>
#include <stdint.h>

/* The methods (enum ls_script_method) whose scripts do not provably encrypt. */
enum ls_rc ls_script_options_plain_methods(uint32_t *out, struct ls_error *err);
/* Whether the server's option files or its command line name one of these options, which are
 * spelled with "-" and end with NULL. True also if they cannot be read. */
bool ls_script_options_may_set(const char *const *names);

#endif
