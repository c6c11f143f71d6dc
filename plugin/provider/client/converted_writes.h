/* Keeps the rows of a client that has autocommit off and never commits, because it takes its
 * converted tables (cluster.other_engines) for MyISAM, Aria or MEMORY.
 *
 * Another client takes them for InnoDB, and may still roll back. So the rows are committed only
 * when the session ends, and only if it has shown no habit (mariadb/server/session/habits.h) and
 * the transaction has written no other table. Any rollback that the client may not have meant is
 * counted, logged and shown. */
#ifndef LS_PROVIDER_CLIENT_CONVERTED_WRITES_H
#define LS_PROVIDER_CLIENT_CONVERTED_WRITES_H

#include "wsrep/base/hash.h"

#include <stddef.h>
#include <stdint.h>

struct ls_provider;
struct ls_trx;

/* Acts for this provider. NULL ends that; the server has ended its connections. */
void ls_converted_writes_serve(struct ls_provider *p);

/* Notes a table that this thread's transaction writes. name: its schema and its own. */
void ls_converted_writes_note(struct ls_trx *trx, const struct ls_piece name[2], bool is_converted);
/* Notes the same for a session without unique_checks. Once InnoDB fills one of its tables in bulk,
 * the server passes no keys for its inserts into any other. */
void ls_converted_writes_note_unchecked(const struct ls_piece name[2]);
/* Commits the transaction of this thread's session, which is ending, if the rule allows it. */
void ls_converted_writes_end_session(void);
/* Counts and logs the end of this thread's transaction, if that matters. */
void ls_converted_writes_release(const struct ls_trx *trx, bool committed);

/* ---- for the status variables ---- */

constexpr size_t LS_CONVERTED_TEXT_SIZE = 512;

/* Return how many transactions were committed for a session, and how many were rolled back. */
uint64_t ls_converted_writes_commits(void);
uint64_t ls_converted_writes_rollbacks(void);
/* Writes the table and the connection with the oldest rows that wait for their session's end. */
void ls_converted_writes_open(char out[LS_CONVERTED_TEXT_SIZE]);
/* Write the table that has last lost rows within an hour; and the one whose rows were last rolled
 * back within a day, perhaps on purpose. Both leave out a table that has lost its label since. */
void ls_converted_writes_lost(char out[LS_CONVERTED_TEXT_SIZE]);
void ls_converted_writes_undone(char out[LS_CONVERTED_TEXT_SIZE]);

#endif
