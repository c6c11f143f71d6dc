/* Sets the server's global variables and the provider's options by SQL, so that the server shows
 * them as after a client's SET GLOBAL. It needs no patch. Each function returns the server's error
 * number; 0: none. Names and values must be safe to put into SQL as they are. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_GLOBALS_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_GLOBALS_H

#include "plugin/provider/mariadb/server/sql/own_session.h"

#include "wsrep/base/error.h"

#include <jansson.h>

/* Adds each variable that can be shared to the object, with its present value. */
unsigned ls_globals_read(struct ls_own_session *s, json_t *values);
/* Adds only those that act when a client logs in, as the defaults of its session do. */
unsigned ls_globals_read_for_logins(struct ls_own_session *s, json_t *values);

/* It also fails if the server takes another number than this. */
unsigned ls_globals_set(struct ls_own_session *s, const char *name, const char *value,
                        struct ls_error *err);

#endif
