/* Finds the events of a local write-set that the other nodes would apply wrongly. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CHECKS_EVENT_FAULTS_H
#define LS_PROVIDER_MARIADB_SERVER_CHECKS_EVENT_FAULTS_H

#include "certification/traits/traits.h"
#include "plugin/binlog/table_writes.h"
#include "wsrep/base/hash.h"

/* ---- row events ---- */

/* Recognizes the row events that the servers' appliers get wrong, so that their origin refuses
 * them. Otherwise all other nodes would fail, and their vote would discard acknowledged commits. */

/* Returns the client's error if the other nodes would fail to apply the event, or would corrupt an
 * index. The text is static. NULL: no such fault is known. */
const char *ls_applier_fault(const struct ls_table_traits *table, const struct ls_row_event *e);

/* Returns why the other nodes would apply the event and get other rows, and what to do instead. The
 * text is static. NULL: no such fault is known. */
const char *ls_applier_difference(const struct ls_table_traits *table,
                                  const struct ls_row_event *e);

/* ---- DML as text ---- */

/* Checks the DML that a transaction's write-set has as text, which each node executes too. The
 * server logs it so under binlog_format=STATEMENT or MIXED, and for a table that is versioned by
 * transaction ids. */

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
