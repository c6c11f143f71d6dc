/* Reads and executes the CREATE statement of a view, routine, trigger or event. Its meaning depends
 * on the *context* in which it was written: a JSON object with the client's `charset`, the
 * connection's `collation`, the sql_mode as `mode`, and perhaps the time `zone` and the default of
 * its database as `db_collation`. After a failure, see n->error. */
#ifndef LS_CTL_CMD_RESTORE_STORED_TEXT_H
#define LS_CTL_CMD_RESTORE_STORED_TEXT_H

#include "plugin/ctl/cluster/node.h"

/* The sql_mode of a restore's sessions. It accepts all that a table can already have, and keeps a 0
 * in an auto-increment column. */
#define LS_RESTORE_SQL_MODE "NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES,NO_ENGINE_SUBSTITUTION"

bool ls_stored_is_utf8(const json_t *context);
/* That column of SHOW CREATE, in the bytes that the server has stored; for free(). */
char *ls_stored_read(struct ls_ctl_node *n, const char *kind, const char *db, const char *name,
                     unsigned column);
/* UTF-8 in the context's character set; for free(). */
char *ls_stored_encode(struct ls_ctl_node *n, const json_t *context, const char *text);
/* Executes such bytes in n's default database. Afterwards, also after a failure, the session and
 * that database have their settings again. */
bool ls_stored_execute(struct ls_ctl_node *n, const json_t *context, const char *sql);

#endif
