/* Takes and lists the server's metadata locks on tables. */
#ifndef LS_PROVIDER_MARIADB_SERVER_LOCKS_TABLE_LOCKS_H
#define LS_PROVIDER_MARIADB_SERVER_LOCKS_TABLE_LOCKS_H

#include "plugin/provider/mariadb/server/abi/own_connection.h"

#include <stdint.h>

enum ls_table_lock_type {
    LS_TABLE_LOCK_OTHER,
    LS_TABLE_LOCK_WRITE,
    LS_TABLE_LOCK_NO_WRITE,
    LS_TABLE_LOCK_EXCLUSIVE,
    LS_TABLE_LOCK_READ_ONLY, /* keeps writers out, and lets ALTER TABLE copy the rows */
};

struct ls_table_lock {
    void *connection;
    unsigned long connection_id; /* 0: a thread of the server or the provider */
    const char *db, *table;      /* NULL: the lock is not a table's */
    enum ls_table_lock_type type;
    bool granted; /* or else awaited */
};

/* Whether this server has the symbols. Nothing below may be called otherwise. */
bool ls_table_locks_known(void);

/* Attaches the connection. False: the server's locks cannot be read. Detach it in either case. */
bool ls_table_locks_attach(struct ls_own_connection *c);

/* A lock of a TOI statement, or of an attached thread, which waits for less than a second. */
bool ls_table_locks_take(const char *db, const char *table, enum ls_table_lock_type type,
                         int64_t timeout_us);
/* Takes a lock for a TOI statement, which the server releases together with the statement's own,
 * however that ends. */
bool ls_table_locks_take_for_statement(const char *db, const char *table,
                                       enum ls_table_lock_type type, int64_t timeout_us);
/* Does nothing if this thread has no such lock. */
void ls_table_locks_release(const char *db, const char *table, enum ls_table_lock_type type);

/* On an attached thread. The lock and its connection stay as they are during the call of fn. */
void ls_table_locks_each(void (*fn)(void *ctx, const struct ls_table_lock *lock), void *ctx);
/* Only from that fn. Whether its transaction is aborted, and has not ended yet. */
bool ls_table_locks_is_aborted(const struct ls_table_lock *lock);

/* Calls fn for each table on which the connection has a lock; a routine counts as mysql.proc. Call
 * it on a client's thread, on any server. Returns false where the locks cannot be read. */
bool ls_table_locks_each_of(void *connection,
                            void (*fn)(void *ctx, const char *db, const char *table), void *ctx);
/* As ls_table_locks_each(), on a client's thread and on any server. */
void ls_table_locks_each_as_client(void (*fn)(void *ctx, const struct ls_table_lock *lock),
                                   void *ctx);

/* Call it on an applier before its first write-set, on any server. */
void ls_table_locks_find_owners(void);
/* After that, on any thread: the connection of this MDL_ticket. NULL: it cannot be read. */
void *ls_table_locks_owner(void *const *ticket);

/* These three may be called on any server. The first turns the other two on. */
void ls_table_locks_watch_writes(void);
/* When InnoDB commits a statement. */
void ls_table_locks_note_write(void);
/* At the release of a client's transaction: whether that has opened a table for writing. True
 * where the locks cannot be read. */
bool ls_table_locks_may_have_written(void);

/* ---- LOCK TABLES on InnoDB ---- */

/* Tells whether a session holds LOCK TABLES on a table of InnoDB, without reading the server's
 * locks. The answer can miss a lock, so only speed may depend on it. */

/* Call these when this thread has locked one of InnoDB's handlers, and when it unlocks one. */
void ls_locked_handlers_add(const void *handler);
void ls_locked_handlers_remove(const void *handler);

bool ls_locked_handlers_exist(void);

#endif
