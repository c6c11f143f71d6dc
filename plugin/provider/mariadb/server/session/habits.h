/* A session's *habit* is what it has shown of transactions since it began or was reset. A node with
 * patches reads that from the session's counters, and one without follows its statements. All
 * functions but the last are about this thread's client. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_HABITS_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_HABITS_H

#include <stddef.h>

enum ls_habit {
    LS_HABIT_NONE,       /* it is known to have sent none of the statements below */
    LS_HABIT_ROLLS_BACK, /* ROLLBACK alone, which a pool also sends for its program */
    LS_HABIT_COMMITS,    /* BEGIN, COMMIT or SAVEPOINT; or its habit is unknown */
};

enum ls_habit ls_habit_of_session(void);

/* Commits the transaction of a session that is ending, and tells its client nothing. */
void ls_habit_commit_for_session(void);

/* ---- without patches ---- */

/* Notes a statement that begins or has ended. */
void ls_habit_note_statement(const char *text, size_t len);
/* Prepares for that commit, before a statement. It may run a query on the connection. */
void ls_habit_prepare(void);
/* Forgets a connection that has ended or was reset. For any thread. */
void ls_habit_forget(unsigned long connection_id);

#endif
