/* Keeps a wrong OK from a client with public functions alone, on a node without the guarantee
 * `answers`. hooks/statement_end.h describes the server's faults.
 *
 * The server takes an error back in a bulk statement, and after a replay in a stored program. Only
 * a private field prevents that, so the client loses its connection instead. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_PLAIN_ANSWERS_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_PLAIN_ANSWERS_H

/* Remembers which statement commits this thread's transaction. Call it before certification. */
void ls_plain_answers_note_commit(void);

/* Ends the query of a transaction that has lost a conflict. Call it when the server releases it. */
void ls_plain_answers_lost(void);
/* Ends the query if a replay has left its statement unfinished. Call it when the server releases a
 * transaction that it has replayed, and so holds the connection's lock. */
void ls_plain_answers_replayed(void);

#endif
