/* Reads foreign keys. A row has the key's `name`, its table as `db` and `child`, and
 * `parent_db` and `parent`. */
#ifndef LS_CTL_SCHEMA_FOREIGN_KEYS_H
#define LS_CTL_SCHEMA_FOREIGN_KEYS_H

#include "plugin/ctl/cluster/node.h"

/* Bits of `rule`: CASCADE or SET NULL. */
#define LS_KEY_ON_DELETE 3
#define LS_KEY_ON_UPDATE 12
#define LS_KEY_ON_UPDATE_SET_NULL 8

/* The server has them in three places, which differ in cost, privileges and detail. */
enum ls_keys_wanted {
    /* The keys of one table, with `rule`, and `to_itself`. If db is NULL, those of all tables that
     * the account may see, which opens each of them. */
    LS_KEYS_OF,
    /* All keys with `rule`, from InnoDB's dictionary. That opens no table, but needs PROCESS. */
    LS_KEYS_ALL,
    /* The keys from and to a table, which need not exist, with `is_incoming` for one of another
     * table. `own` and `parents` are lists of columns; `is_set` and `matches` are conditions, in
     * which the child is c and the parent p. If db is NULL, all keys with these columns, at the
     * same cost. */
    LS_KEYS_AROUND,
};
/* Rows for json_decref(), or NULL with n->error. */
json_t *ls_foreign_keys_read(struct ls_ctl_node *n, enum ls_keys_wanted wanted, const char *db,
                             const char *table);

/* Returns the keys that pass changes of this parent on, or NULL with n->error. Each has `size`
 * rows, one for every `child_col` and its `col`. `all` are the rows of LS_KEYS_ALL. */
json_t *ls_foreign_keys_cascading(struct ls_ctl_node *n, const json_t *all, const char *db,
                                  const char *table);

/* The two tables of a key. */
enum ls_key_end { LS_KEY_CHILD, LS_KEY_PARENT };
const char *ls_foreign_key_db(const json_t *key, enum ls_key_end end);
const char *ls_foreign_key_table(const json_t *key, enum ls_key_end end);
bool ls_foreign_key_has(const json_t *key, enum ls_key_end end, const char *db, const char *table);

/* Adds " AND ...": no row refers to the row called `parent` by the key whose columns are the rows
 * of ls_foreign_keys_cascading() from `first` to before `end`. It reads with a lock, so it sees all
 * commits. */
void ls_foreign_key_add_childless(struct ls_ctl_buf *b, const json_t *keys, size_t first,
                                  size_t end);

#endif
