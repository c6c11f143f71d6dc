/* Tells a thread when its ALTER TABLE begins and ends its long work in InnoDB, and lets it fail the
 * statement before the table has changed (docs/internals/ddl.md, "A table that is built ahead"). */
#ifndef LS_PROVIDER_MARIADB_HOOKS_TABLE_BUILD_H
#define LS_PROVIDER_MARIADB_HOOKS_TABLE_BUILD_H

#include "plugin/provider/mariadb/hooks/handler_slots.h"

#include <stdint.h>

enum ls_build_way {
    LS_BUILD_EXCLUSIVE, /* the server keeps even readers out, as for an instant change */
    LS_BUILD_IN_PLACE,
    LS_BUILD_COPY,
};

/* They are called in this order, on the statement's thread. */
struct ls_table_build_calls {
    /* Returns NULL if the work is not done outside the order, or else a counter for the rows of a
     * copy. wsrep_on is then turned off, and the other calls follow. */
    _Atomic uint64_t *(*begin)(enum ls_build_way way);
    /* The server has lowered its lock as far as it will. */
    void (*leave)(bool stops_writers);
    /* After an online copy. Returns how many rows, at least, were written to the table meanwhile.
     */
    uint64_t (*backlog)(void);
    /* Returns whether the statement may take effect; only if `built`. It turns wsrep_on on again.
     */
    bool (*finish)(bool built);
    bool only_ahead; /* the statement fails if `begin` returns NULL */
};

/* For hooks.c. */
bool ls_hook_table_build(void);
bool ls_table_build_is_hooked(void);

/* For handler.c. The first two call that inplace_alter_table(), and InnoDB's extra(). */
bool ls_table_build_alter(ls_handler_alter *usual, void *handler, void *table, void *change);
int ls_table_build_extra(void *handler, int what);
/* Returns the number that the server's DDL log keeps for a change of a partitioned table. */
uint64_t ls_table_build_version_of_partitions(const void *handler);
/* Counts a row that is about to change. False: it is one of a copy, which must fail. */
bool ls_table_build_admits_row(const void *handler);

/* Watches this thread's statement on that table until `finish` or the next call. The names must
 * live as long. */
void ls_table_build_watch(const struct ls_table_build_calls *calls, const char *db,
                          const char *table);
void ls_table_build_unwatch(void);

#endif
