/* Reads foreign keys. Each function returns rows for json_decref(), or NULL with n->error. A row
 * has the key's `name`, its table as `db` and `child`, and `parent_db` and `parent`. */
#ifndef LS_CTL_SCHEMA_FOREIGN_KEYS_H
#define LS_CTL_SCHEMA_FOREIGN_KEYS_H

#include "plugin/ctl/cluster/node.h"

/* Bits of `rule`: CASCADE or SET NULL. */
#define LS_KEY_ON_DELETE 3
#define LS_KEY_ON_UPDATE 12
#define LS_KEY_ON_UPDATE_SET_NULL 8

/* The keys of one table, with `rule`, and `to_itself`. If db is NULL, those of all tables that the
 * account may see, which opens each of them. */
json_t *ls_foreign_keys_of(struct ls_ctl_node *n, const char *db, const char *child);
/* All keys with `rule`, from InnoDB's dictionary. That opens no table, but needs PROCESS. */
json_t *ls_foreign_keys_all(struct ls_ctl_node *n);
/* Of those the ones with a rule: `size` rows for each, one for every `child_col` and its `col`. */
json_t *ls_foreign_keys_cascading(struct ls_ctl_node *n);
/* The keys from and to a table, which need not exist, with `is_incoming` for one of another table.
 * `own` and `parents` are lists of columns; `is_set` and `matches` are conditions, in which the
 * child is c and the parent p. */
json_t *ls_foreign_keys_around(struct ls_ctl_node *n, const char *db, const char *table);

#endif
