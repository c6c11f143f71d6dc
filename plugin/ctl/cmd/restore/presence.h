/* Finds a name that cannot have existed at the restored point, before anything is copied: the
 * backup has no file for it, and no statement since has named it. */
#ifndef LS_CTL_CMD_RESTORE_PRESENCE_H
#define LS_CTL_CMD_RESTORE_PRESENCE_H

#include "plugin/ctl/archive/rebuild/rebuild.h"

/* Adds a table, or with NULL a database, to an array of wanted names. n spells it as a file. False:
 * see n->error. */
bool ls_presence_add(json_t *wanted, struct ls_ctl_node *n, const char *db, const char *table);
/* ls_rebuild_plan(), which fails if one of them cannot be there. */
enum ls_rc ls_presence_plan(json_t *wanted, struct ls_rebuild *r, struct ls_error *err);

#endif
