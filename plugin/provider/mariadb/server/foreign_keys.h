/* Keeps the list of foreign keys current.
 *
 * DDL on one end of a foreign key changes no file of the other end, so any DDL outdates the whole
 * list. Replicated or not, such a statement syncs the server's DDL log after its change and before
 * it unlocks its table. The next transaction that asks has the list read again, on another thread.
 */
#ifndef LS_PROVIDER_MARIADB_SERVER_FOREIGN_KEYS_H
#define LS_PROVIDER_MARIADB_SERVER_FOREIGN_KEYS_H

#include "plugin/provider/mariadb/server/foreign_key_list.h"

void ls_foreign_keys_start(void);
/* Before the storage engines end. */
void ls_foreign_keys_stop(void);

/* On a client's or an applier's thread. name: from ls_foreign_keys_name(). Waits for a new list
 * during the first second of its reading; the links are unknown if there is none by then. */
struct ls_table_links ls_foreign_keys_of(uint64_t name);
/* After that call: false only if no cascade from the first table can reach the second. */
bool ls_foreign_keys_may_cascade(uint64_t from, uint64_t to);
/* Changes with all DDL on tables. */
uint64_t ls_foreign_keys_generation(void);
/* The same for each foreign key from or to the table; *ends is for free(). False: they are unknown.
 */
bool ls_foreign_keys_ends(uint64_t name, struct ls_fk_end **ends, size_t *count);
/* The same for the names of its children, and of its parents. */
bool ls_foreign_keys_children(uint64_t name, uint64_t **children, size_t *count);
bool ls_foreign_keys_parents(uint64_t name, uint64_t **parents, size_t *count);

struct ls_fk_table {
    char schema[LS_IDENTIFIER_SIZE], table[LS_IDENTIFIER_SIZE];
};

/* Gives the SQL names of a table at either end of a foreign key. False: they are unknown. */
bool ls_foreign_keys_table(uint64_t name, struct ls_fk_table *out);

void ls_foreign_keys_forget(void);
/* For hooks/sync_callback.c: once when it is installed, and after each sync. Without it, each file
 * that the server opens outdates the list. */
void ls_foreign_keys_follow_syncs(void);
void ls_foreign_keys_note_sync(void);

#endif
