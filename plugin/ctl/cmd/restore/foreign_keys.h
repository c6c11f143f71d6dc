/* The foreign keys between a restored table and the cluster's other tables. The table is put in
 * place with foreign_key_checks=0, so the server checks none of them. */
#ifndef LS_CTL_CMD_RESTORE_FOREIGN_KEYS_H
#define LS_CTL_CMD_RESTORE_FOREIGN_KEYS_H

#include "plugin/ctl/schema/foreign_keys.h"

#define LS_RESTORE_KEY_PROBE "_child"

/* Whether the server accepts this incoming key with db.candidate as its parent; otherwise see
 * n->error, and drop the table whose name is the candidate's and LS_RESTORE_KEY_PROBE. */
bool ls_restore_key_fits(struct ls_ctl_node *n, const json_t *key, const char *db,
                         const char *candidate);
/* Warns if the key has rows without a parent, or cannot be checked, and returns false then. */
bool ls_restore_key_holds(struct ls_ctl_node *n, const json_t *key);

#endif
