/* What a replaced table takes along: the triggers that it has got since, and the views that need
 * its newer columns. Each list is for json_decref(), and NULL after an error in n->error. */
#ifndef LS_CTL_CMD_RESTORE_DEPENDENTS_H
#define LS_CTL_CMD_RESTORE_DEPENDENTS_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/schema/foreign_keys.h"

/* Each has its `name` and `definition`. */
json_t *ls_dependents_triggers(struct ls_ctl_node *n, const char *db, const char *table);
/* Warns of those that are not among the restored ones, and adds them to `lost`. */
void ls_dependents_warn_of_triggers(const json_t *before, const json_t *restored, json_t *lost);

/* The views that work, in all databases, since one may build on another. */
json_t *ls_dependents_views(struct ls_ctl_node *n);
/* Warns of those that no longer do, and adds their names to `broken`. */
void ls_dependents_warn_of_views(struct ls_ctl_node *n, const json_t *views, json_t *broken);

/* The foreign keys between a restored table and the cluster's other tables. The table is put in
 * place with foreign_key_checks=0, so the server checks none of them. */

#define LS_RESTORE_KEY_PROBE "_child"

/* Whether the server accepts this incoming key with db.candidate as its parent; otherwise see
 * n->error, and drop the table whose name is the candidate's and LS_RESTORE_KEY_PROBE. */
bool ls_restore_key_fits(struct ls_ctl_node *n, const json_t *key, const char *db,
                         const char *candidate);
/* Warns if the key has rows without a parent, or cannot be checked, and returns false then. */
bool ls_restore_key_holds(struct ls_ctl_node *n, const json_t *key);

#endif
