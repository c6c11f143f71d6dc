/* Reads the options of the server's SST scripts. */
#ifndef LS_PROVIDER_MARIADB_SERVER_STARTUP_SCRIPT_OPTIONS_H
#define LS_PROVIDER_MARIADB_SERVER_STARTUP_SCRIPT_OPTIONS_H

#include "wsrep/base/error.h"

#include <stdint.h>

/* The methods (enum ls_script_method) whose scripts do not provably encrypt. */
enum ls_rc ls_script_options_plain_methods(uint32_t *out, struct ls_error *err);
/* See ls_script_source_port(). */
enum ls_rc ls_script_options_source_port(uint16_t *out, struct ls_error *err);
/* The server's options from its files and its command line, and those of [sst], one a line, for
 * free(). Names are in lower case, with "-" for "_". NULL: they cannot be read. */
char *ls_script_options_of_server(void);
/* Returns the server's options from its files, one a line, for free(). NULL: they cannot be
 * read. */
char *ls_script_options_in_files(void);

#endif
