/* Asks the installed mariadbd what it makes of its option files. That starts no server. */
#ifndef LS_CTL_HOST_SERVER_OPTIONS_H
#define LS_CTL_HOST_SERVER_OPTIONS_H

#include "wsrep/base/error.h"

#include <jansson.h>

/* The files that it reads by default, in their order: an array of paths, for json_decref(). NULL:
 * there is no server. */
json_t *ls_setup_ask_files(void);

/* The values that its options would have at the next start: an object with names such as
 * "wsrep-on", for json_decref(). It also reads the groups with this suffix, which may be NULL.
 * NULL: it refuses its options, and err has a whole message with its complaint. */
json_t *ls_setup_ask_values(const char *group_suffix, struct ls_error *err);

/* Whether it fails with these options alone, which NULL ends. False if there is no server. */
bool ls_setup_refuses_options(const char *const *options);

#endif
