/* Keeps a wrong OK from a client with public functions alone, on a node without the guarantee
 * `answers`. hooks/statement_end.h describes the server's faults.
 *
 * The server takes an error back in a bulk statement, and after a replay in a stored program. Only
 * a private field prevents that, so the client loses its connection instead. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_PLAIN_ANSWERS_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_PLAIN_ANSWERS_H

#include "plugin/sql/head.h"

/* Remembers which statement commits this thread's transaction. Call it before certification. */
void ls_plain_answers_note_commit(void);

/* Ends the query of a transaction that has lost a conflict. Call it when the server releases it. */
void ls_plain_answers_lost(void);
/* Ends the query if a replay has left its statement unfinished. Call it when the server releases a
 * transaction that it has replayed, and so holds the connection's lock. */
void ls_plain_answers_replayed(void);

/* ---- a replayed statement ---- */

/* Says what a statement has left undone if the server had to replay its commit. */

#define LS_REPLAYED_NOT_RUN                                                                        \
    "The open transaction was committed, but a conflict has kept the rest of this statement from " \
    "running. Repeat only this statement"
#define LS_REPLAYED_NO_RESULT                                                                      \
    "The statement was committed, but its result set was lost because of a conflict with another " \
    "node. Do not repeat it"

/* Whether the statement at this verb does nothing after the commit of its session's transaction.
 * `chains`: completion_type is CHAIN. */
static inline bool ls_replayed_only_commits(struct ls_lexer s, bool chains)
{
    struct ls_lexer again = s;

    return ls_lexer_is(&s, "COMMIT") &&
           (ls_lexer_seek(&s, "NO CHAIN") || (!ls_lexer_seek(&again, "CHAIN") && !chains));
}

/* Whether the autocommit statement at this verb returns rows. `selects`: it is a SELECT. */
static inline bool ls_replayed_returns_rows(struct ls_lexer s, bool selects)
{
    struct ls_lexer again = s;

    return ls_lexer_is(&s, "ANALYZE") || ls_lexer_seek(&s, "RETURNING") ||
           (selects && !ls_lexer_seek(&again, "INTO"));
}

#endif
