/* Refuses what a client could change on one node only: the rows of other storage engines than
 * InnoDB, and DDL under wsrep_OSU_method=RSU without the SUPER privilege. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_LOCAL_WRITES_H
#define LS_PROVIDER_MARIADB_HOOKS_LOCAL_WRITES_H

#include "plugin/sql/statement.h"

bool ls_hook_local_writes(void);

/* Sets the function that says whether the cluster refuses such rows now. Any thread calls it. */
void ls_local_writes_follow(bool (*refuses)(void));

/* Follows any thread's writes to the permanent tables of those storage engines. */
struct ls_local_writes_follower {
    /* A statement locks the table for writing. was_locked: LOCK TABLES or an outer statement has
     * done so already. Returns false, with the client's error set, if the statement must fail. */
    bool (*will_write)(const struct ls_table_name *n, const char *engine, bool was_locked);
    /* It may have changed a row. */
    void (*has_changed)(void);
};

void ls_local_writes_report_to(const struct ls_local_writes_follower *to);

#endif
