/* Reads, renames and executes the CREATE statement of a view, routine, trigger or event. Its
 * meaning depends on the *context* in which it was written: a JSON object with the client's
 * `charset`, the connection's `collation`, the sql_mode as `mode`, and perhaps the time `zone` and
 * the default of its database as `db_collation`. After a failure, see n->error. */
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

/* ---- a copy under another name ---- */

/* Makes the definitions of a database fit a copy under another name, so that none of them leads to
 * the original. */

struct ls_renaming {
    const char *from, *to;
    json_t *others; /* an object whose keys are the other databases that there were */
};

/* Sets `others` from the server that has the backup. False: see n->error. */
bool ls_renaming_begin(struct ls_renaming *r, struct ls_ctl_node *n);

/* Returns the text with the new name, for free(); or NULL with the reason in n->error. It is in the
 * character set of its context, or with is_utf8 in UTF-8. The context may be NULL.
 * Each other database that it names becomes a key of the object `uses`, if that is not NULL. */
char *ls_renaming_apply(const struct ls_renaming *r, struct ls_ctl_node *n, const json_t *context,
                        bool is_utf8, const char *text, json_t *uses);

#endif
