/* Keeps the list of foreign keys current, and answers from it on a client's or an applier's thread.
 *
 * After DDL, the next transaction that asks has the changed tables read again, on another thread
 * (foreign_key_update.h). It waits while its own table is outdated. If the reader fails, or makes
 * no progress for ten seconds, the table's foreign keys are unknown. Each name is from
 * ls_foreign_keys_name(). */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_FOREIGN_KEYS_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_FOREIGN_KEYS_H

#include "plugin/provider/mariadb/server/schema/foreign_key_list.h"

/* Allows readers to start. The list is read when it is first needed. */
void ls_foreign_keys_start(void);
/* Waits for the reader, and frees the list. Call it before the storage engines end. */
void ls_foreign_keys_stop(void);

/* Sums up the foreign keys from and to the table. */
struct ls_table_links ls_foreign_keys_of(uint64_t name);
/* Sums them up like ls_foreign_keys_of(), for a caller inside InnoDB. It waits only for a second,
 * since the reader may need this thread's latch. */
struct ls_table_links ls_foreign_keys_of_latched(uint64_t name);
/* Whether a cascade from the first table may reach the second. False is certain. */
bool ls_foreign_keys_may_cascade(uint64_t from, uint64_t to);
/* Gives each foreign key from or to the table; *ends is for free(). False: they are unknown. */
bool ls_foreign_keys_ends(uint64_t name, struct ls_fk_end **ends, size_t *count);
/* Gives the names of the table's children, for free(). False: they are unknown. */
bool ls_foreign_keys_children(uint64_t name, uint64_t **children, size_t *count);
/* Gives the names of the table's parents, for free(). False: they are unknown. */
bool ls_foreign_keys_parents(uint64_t name, uint64_t **parents, size_t *count);

struct ls_fk_table {
    char schema[LS_IDENTIFIER_SIZE], table[LS_IDENTIFIER_SIZE];
};

/* Gives the SQL names of a table at either end of a foreign key. False: they are unknown. */
bool ls_foreign_keys_table(uint64_t name, struct ls_fk_table *out);

struct ls_fk_counts {
    uint64_t full_readings; /* of InnoDB's whole list */
    uint64_t unknown_links; /* answers in which a foreign key, or all of them, were unknown */
};

/* Returns the counts since the start, on any thread. */
struct ls_fk_counts ls_foreign_keys_counts(void);

constexpr size_t LS_FK_CHECK_SIZE = 256;

/* Begins to compare the list with a full reading, which replaces it if they differ. It does not
 * wait, because no session can begin while the server sets a provider's option. */
void ls_foreign_keys_begin_check(void);
/* Gives the value of lockstep_foreign_key_check. */
void ls_foreign_keys_check_result(char out[LS_FK_CHECK_SIZE]);

#endif
