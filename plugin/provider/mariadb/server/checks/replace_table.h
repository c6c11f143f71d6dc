/* Notices CREATE OR REPLACE TABLE before the server drops the old table.
 *
 * With a SELECT the statement is a transaction, and the server first calls the provider after the
 * drop. But it syncs its DDL log before, and reports each sync to a callback. That callback
 * also has a partitioned CREATE TABLE ... SELECT replicated, which the server would not do. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CHECKS_REPLACE_TABLE_H
#define LS_PROVIDER_MARIADB_SERVER_CHECKS_REPLACE_TABLE_H

#include "plugin/sql/statement.h"

#include <stddef.h>

/* Both are called on the statement's thread. */
struct ls_replace_watcher {
    /* At each sync of such a statement before its end, inside of a lock of the server. table: NULL
     * unless the session is proven to hold the lock on that name. ordered: the statement is
     * applied, replayed or TOI. Not for a session that does not replicate. */
    void (*syncs)(void *ctx, const struct ls_table_name *table, bool ordered);
    /* A CREATE TABLE fails before its transaction has begun, so the provider hears no more of it.
     * The session still holds its locks. */
    void (*fails_early)(void *ctx);
};

/* w NULL: ends the calls, and waits for those in progress. */
void ls_replace_watch(const struct ls_replace_watcher *w, void *ctx);
/* Before the server syncs a file on this thread. */
void ls_replace_note_sync(void);
/* After the server has raised an error on this thread. */
void ls_replace_note_error(void);

#endif
