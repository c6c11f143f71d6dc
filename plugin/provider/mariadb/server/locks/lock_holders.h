/* Reads the state of another thread's connection, and aborts its stream. The connection must not
 * end meanwhile, so call these from a callback of table_locks.h or lock_waits.h. */
#ifndef LS_PROVIDER_MARIADB_SERVER_LOCKS_LOCK_HOLDERS_H
#define LS_PROVIDER_MARIADB_SERVER_LOCKS_LOCK_HOLDERS_H

#include <stdint.h>

/* Whether this server has the symbols. Nothing below may be called otherwise. */
bool ls_lock_holders_known(void);

uint64_t ls_lock_holder_transaction(const void *connection);
/* Whether it keeps its metadata locks when replication asks for them: it holds LOCK TABLES, or has
 * wsrep_on=OFF. */
bool ls_lock_holder_outlasts_abort(const void *connection);
bool ls_lock_holder_is_killed(const void *connection);
/* Whether it is an applier, a replay, a TOI statement, or a stream of another node. */
bool ls_lock_holder_has_priority(const void *connection);
/* Whether it is a stream of another node that has not begun its commit or rollback. */
bool ls_lock_holder_is_remote_stream(const void *connection);
/* Whether it keeps its locks until its turn in the commit order. */
bool ls_lock_holder_awaits_order(const void *connection);

/* BF-aborts a local stream. That ends LOCK TABLES unnoticed, so such a connection is closed too. */
void ls_lock_holder_abort_stream(void *connection);

/* Does to the connection with this id what KILL does. Returns false if that must wait, because the
 * connection is in a commit, an abort or a TOI statement. Any thread may call it, outside those
 * callbacks. */
bool ls_lock_holder_kill(unsigned long id);

/* On a client's thread, outside those callbacks, and on any server: whether a connection with
 * priority waits for a metadata lock of this one. That includes the connection of a fragment, which
 * no list shows. */
bool ls_lock_holder_blocks_replication(void);

#endif
