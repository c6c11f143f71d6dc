/* Lets a client's simple autocommit write begin without its causal wait, under the rule of
 * certification/order/unwaited.h. Such an attempt ends in one of these ways:
 *
 * - It commits, and certification has proved its result.
 * - It needs a call that is not listed before it has touched a row, and waits there.
 * - It ends without a write-set, or needs such a call later. It then waits, and its result stands
 *   if no other node's write-set has arrived since it began.
 * - Otherwise, and after a conflict, it is rolled back. The server repeats it with the wait, and
 *   that does not count against wsrep_retry_autocommit. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_UNWAITED_WRITE_H
#define LS_PROVIDER_MARIADB_HOOKS_UNWAITED_WRITE_H

#include <stdint.h>

/* ---- for the wrappers of InnoDB's handler; an int is 0 or the handler's error ---- */

/* Returns whether the statement that is taking this table to write it goes without its wait. */
bool ls_unwaited_write_begin(void *connection, const void *handler);
/* Notes the index in which the next rows are sought. */
void ls_unwaited_write_note_index(unsigned index);
/* Call one of these before InnoDB takes a table, or reads or writes a row. `parts` has a bit
 * for each column of the index that the key gives. */
int ls_unwaited_write_before_find(const void *handler, unsigned long parts, int how);
int ls_unwaited_write_before_change(const void *handler);
int ls_unwaited_write_before_insert(const void *handler, const uint8_t *row);
int ls_unwaited_write_before_other(void);
/* Call it with InnoDB's result after one of the first three. Returns that result. */
int ls_unwaited_write_after(int error);

/* ---- for the end of the statement ---- */

/* Whether this thread's transaction is such an attempt. */
bool ls_unwaited_write_is_running(void);
/* Whether it is one whose result certification would not prove. */
bool ls_unwaited_write_is_doubtful(void);
/* Ends the attempt when the server releases its transaction, which may have sent a write-set.
 * Returns whether the statement is to be repeated. */
bool ls_unwaited_write_release(bool has_sent);
/* Has a prepared statement repeated if that is due. Call it after each execution. */
void ls_unwaited_write_end_execution(void);

struct ls_unwaited_counts {
    uint64_t committed, repeated;
};

/* Any thread may call it. */
struct ls_unwaited_counts ls_unwaited_write_counts(void);

#endif
