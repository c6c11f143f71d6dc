/* Checks the DML that a transaction's write-set has as text, which each node executes too. The
 * server logs it so under binlog_format=STATEMENT or MIXED, and for a table that is versioned by
 * transaction ids. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CHECKS_LOGGED_STATEMENTS_H
#define LS_PROVIDER_MARIADB_SERVER_CHECKS_LOGGED_STATEMENTS_H

#include "wsrep/base/hash.h"

struct ls_logged_transaction {
    void *session; /* its connection, which still has its locks */
    struct ls_piece events;
    /* Whether it has written the table with this hash of a name (struct ls_table_traits). */
    bool (*has_written)(void *ctx, uint64_t table);
    /* Gets each table whose other rows decide the result of a statement. No concurrent write to it
     * may commit. */
    void (*depends_on)(void *ctx, const char *db, const char *table);
    void *ctx;
};

/* Returns what could give a statement another result on an applier, as a static text such as "UUID"
 * or "a trigger". NULL: there is no such statement. */
const char *ls_logged_statements_find_hazard(const struct ls_logged_transaction *t);

#endif
