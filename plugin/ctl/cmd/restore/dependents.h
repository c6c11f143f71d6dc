/* What a replaced table takes along: the triggers that it has got since, and the views that need
 * its newer columns. Each list is for json_decref(), and NULL after an error in n->error. */
#ifndef LS_CTL_CMD_RESTORE_DEPENDENTS_H
#define LS_CTL_CMD_RESTORE_DEPENDENTS_H

#include "plugin/ctl/cluster/node.h"

/* Each has its `name` and `definition`. */
json_t *ls_dependents_triggers(struct ls_ctl_node *n, const char *db, const char *table);
/* Warns of those that are not among the restored ones, and adds them to `lost`. */
void ls_dependents_warn_of_triggers(const json_t *before, const json_t *restored, json_t *lost);

/* The views that work, in all databases, since one may build on another. */
json_t *ls_dependents_views(struct ls_ctl_node *n);
/* Warns of those that no longer do, and adds their names to `broken`. */
void ls_dependents_warn_of_views(struct ls_ctl_node *n, const json_t *views, json_t *broken);

#endif
