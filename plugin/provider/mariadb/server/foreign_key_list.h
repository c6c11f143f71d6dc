/* Reads InnoDB's list of all foreign keys, which needs no lock on a table, and searches it. */
#ifndef LS_PROVIDER_MARIADB_SERVER_FOREIGN_KEY_LIST_H
#define LS_PROVIDER_MARIADB_SERVER_FOREIGN_KEY_LIST_H

#include "certification/order/link_value.h"

struct ls_foreign_key_list;

/* The name by which a list knows the table with this path (frm_file.h). */
uint64_t ls_foreign_keys_name(const char *path);

/* On a thread without a connection. NULL: it has failed, with the server's error number in *error.
 */
struct ls_foreign_key_list *ls_foreign_key_list_read(unsigned *error);
void ls_foreign_key_list_free(struct ls_foreign_key_list *list);

/* Reads a parent's definition when a foreign key is first asked for, so the caller locks. */
struct ls_table_links ls_foreign_key_list_links(struct ls_foreign_key_list *list, uint64_t name);
/* Whether a cascade from the first table can reach the second, over any number of others. The
 * caller locks. */
bool ls_foreign_key_list_cascades(struct ls_foreign_key_list *list, uint64_t from, uint64_t to);
/* The children or the parents of the table, one name for each foreign key, for free(). The caller
 * locks. */
uint64_t *ls_foreign_key_list_relatives(const struct ls_foreign_key_list *list, uint64_t name,
                                        bool wants_parents, size_t *count);
/* The path of a table that has a foreign key or a child. NULL: it has none, or the path is cut. */
const char *ls_foreign_key_list_path(const struct ls_foreign_key_list *list, uint64_t name);
/* Each foreign key from or to the table, for free(). The caller locks. */
struct ls_fk_end *ls_foreign_key_list_ends(struct ls_foreign_key_list *list, uint64_t name,
                                           size_t *count);

#endif
