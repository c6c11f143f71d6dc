/* The server's side of the settings that all nodes share (node/shared_settings.h). */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_GLOBALS_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_GLOBALS_H

#include "plugin/provider/mariadb/server/sql/own_session.h"

#include "wsrep/base/error.h"

#include <jansson.h>

/* ---- setting variables ---- */

/* Sets the server's global variables and the provider's options by SQL, so that the server shows
 * them as after a client's SET GLOBAL. It needs no patch. Each function returns the server's error
 * number; 0: none. Names and values must be safe to put into SQL as they are. */

/* Adds each variable that can be shared to the object, with its present value. */
unsigned ls_globals_read(struct ls_own_session *s, json_t *values);
/* Adds only those that act when a client logs in, as the defaults of its session do. */
unsigned ls_globals_read_for_logins(struct ls_own_session *s, json_t *values);

/* It also fails if the server takes another number than this. */
unsigned ls_globals_set(struct ls_own_session *s, const char *name, const char *value,
                        struct ls_error *err);

/* ---- the expiry of binary logs ---- */

/* Keeps a starting server from deleting binary logs until its node has the shared settings. The
 * cluster may keep them for longer than this node knows. One thread at a time. */

/* Call it at init. It does nothing without patches, a binary log or an expiry. */
void ls_binlog_expiry_suspend(void);
/* Any thread. */
bool ls_binlog_expiry_is_suspended(void);
/* Puts the server's own expiry into the result of ls_globals_read(). */
void ls_binlog_expiry_correct(json_t *values);
/* Gives the server its own expiry back, unless it has got another. With a session, it then deletes
 * the logs that have expired, as the start would have. */
void ls_binlog_expiry_resume(struct ls_own_session *s);

/* ---- the values of the option files ---- */

/* Finds the values that this server would have from its option files, if its command line did not
 * override them. The server's own program reads them, so every spelling and default is right. */

/* without: the arguments to leave out, each with a newline. dir: for a temporary file. Returns what
 * ls_file_value() takes, for json_decref(). NULL: the server cannot be asked, as under AppArmor. */
json_t *ls_file_values_read(const char *dir, const char *without);
/* Returns a shared variable's value as SET GLOBAL takes it. NULL: only a start would show it. */
const char *ls_file_value(const json_t *values, const char *name);

#endif
