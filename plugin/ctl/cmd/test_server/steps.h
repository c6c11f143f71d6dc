/* What a check is made of. Each function does nothing once the check has its verdict.
 *
 * A statement that only prepares the check leaves it untested if it goes wrong. One with a `why`
 * is the subject of the check, which then fails for that reason. */
#ifndef LS_CTL_CMD_TEST_SERVER_STEPS_H
#define LS_CTL_CMD_TEST_SERVER_STEPS_H

#include "plugin/ctl/cmd/test_server/lab.h"

struct ls_lab_session;

/* In the database d, once the node has applied all commits so far. It lasts as long as the check.
 */
struct ls_lab_session *ls_lab_open(struct ls_lab *l, int node);
/* Kills the cluster first unless the check holds, so that no statement is left waiting. */
void ls_lab_close_sessions(struct ls_lab *l);

/* Statements that prepare, separated by newlines. Returns the first value of the last one's result
 * ("" if it has none), which is valid until the session's next statement. */
const char *ls_lab_do(struct ls_lab_session *s, const char *fmt, ...) LS_CTL_PRINTF(2, 3);
/* Repeats a query until it gives something other than 0. */
void ls_lab_await(struct ls_lab_session *s, const char *query);
#define LS_LAB_LOCK_WAITERS                                                                        \
    "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE LIKE 'Waiting%metadata lock'"
/* How many rows of the last result have this text in some column. */
int ls_lab_rows_with(struct ls_lab_session *s, const char *text);

/* Resets the connection, as a pool does. */
void ls_lab_reset(struct ls_lab_session *s);
/* Sends statements that have no result, and end at once, as one query. */
void ls_lab_do_together(struct ls_lab_session *s, const char *statements);

/* In the background. */
void ls_lab_begin(struct ls_lab_session *s, const char *statement);
/* The same again and again, until ls_lab_finish() or an error other than 1213. */
void ls_lab_repeat(struct ls_lab_session *s, const char *statement);
/* Waits for that statement, which must end with this error, or with 0 for none. */
#define LS_LAB_ANY_ERROR 1U
void ls_lab_finish(struct ls_lab_session *s, unsigned error, const char *why);
/* Both in one. */
void ls_lab_expect(struct ls_lab_session *s, const char *statement, unsigned error,
                   const char *why);

/* The query gives this value on every node, once that has applied all commits so far. */
void ls_lab_all_have(struct ls_lab *l, const char *query, const char *value, const char *why);

/* Keeps node 1 from applying a transaction of node 2, which also runs `statement`, and thereby from
 * committing any later one. UNLOCK TABLES in the returned session ends that. */
struct ls_lab_session *ls_lab_hold_back(struct ls_lab *l, const char *statement);

#endif
