/* Indexes foreign keys by the tables at their ends, the child and the parent. A search or a change
 * takes time only for the tables that it concerns. The functions that take a const list may run
 * beside the searches. A table's *name* here is a hash of its path. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_FOREIGN_KEY_LIST_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_FOREIGN_KEY_LIST_H

#include "plugin/provider/mariadb/server/schema/changed_tables.h"
#include "plugin/provider/mariadb/server/schema/foreign_key_queries.h"

#include "certification/order/link_value.h"

struct ls_foreign_key_list;

/* Returns the name of the table with this path (frm_file.h). */
uint64_t ls_foreign_keys_name(const char *path);

/* Makes a list of the keys, and leaves their array empty. */
struct ls_foreign_key_list *ls_foreign_key_list_make(struct ls_foreign_key_array *keys);
void ls_foreign_key_list_free(struct ls_foreign_key_list *list);
/* Replaces the foreign keys of a child, and leaves the array empty. */
void ls_foreign_key_list_replace(struct ls_foreign_key_list *list, const char *child,
                                 struct ls_foreign_key_array *keys);
size_t ls_foreign_key_list_count(const struct ls_foreign_key_list *list);
/* Whether a table of another schema may refer to one in this directory. False is certain. */
bool ls_foreign_key_list_may_enter(const struct ls_foreign_key_list *list, const char *schema);

/* Sums up the foreign keys from and to the table. It reads a parent's definition at a key's first
 * use, and sets *has_unknown if that fails or the key's columns are unknown. */
struct ls_table_links ls_foreign_key_list_links(struct ls_foreign_key_list *list, uint64_t name,
                                                bool *has_unknown);
/* Whether a cascade from the first table can reach the second, over any number of others. */
bool ls_foreign_key_list_cascades(struct ls_foreign_key_list *list, uint64_t from, uint64_t to);
/* Returns the table's children or parents, one name for each foreign key, for free(). */
uint64_t *ls_foreign_key_list_relatives(const struct ls_foreign_key_list *list, uint64_t name,
                                        bool wants_parents, size_t *count);
/* Returns the path of a table. NULL: it has neither a parent nor a child, or its path is cut. */
const char *ls_foreign_key_list_path(const struct ls_foreign_key_list *list, uint64_t name);
/* Returns each foreign key from or to the table, for free(). */
struct ls_fk_end *ls_foreign_key_list_ends(struct ls_foreign_key_list *list, uint64_t name,
                                           size_t *count);

/* Adds the child of each foreign key from or to the table, until the set has over `most`. */
void ls_foreign_key_list_add_children(const struct ls_foreign_key_list *list, uint64_t name,
                                      size_t most, struct ls_table_set *children);
/* Whether a foreign key from or to the table has columns that only its child's definition can tell.
 * Adds those children to the set, which may be NULL. */
bool ls_foreign_key_list_lacks_columns(const struct ls_foreign_key_list *list, uint64_t name,
                                       struct ls_table_set *children);
/* Notes that this child's definition cannot be read, so that it is not asked for again. */
void ls_foreign_key_list_note_unreadable(struct ls_foreign_key_list *list, const char *child);

/* Returns the names of all tables in the list, for free(). */
uint64_t *ls_foreign_key_list_names(const struct ls_foreign_key_list *list, size_t *count);

#endif
