/* Takes a running statement out of the order and back, and starts an applier for one. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_ISOLATION_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_ISOLATION_H

#include <stdatomic.h>

/* Looks up what this file needs. Call it once, when the storage engines are up. If it returns
 * false, this server lacks something, and only ls_isolation_reword_error() and
 * ls_isolation_times_out() may be called, and ls_isolation_fail() with the symbols of `kill`. */
bool ls_isolation_find(void);

/* These make the server call to_execute_end and to_execute_start for this thread's client. The
 * second returns whether the statement is in the order again. */
void ls_isolation_leave(void);
bool ls_isolation_enter(const char *db);
/* Locks the table exclusively until the statement has ended, and aborts the transactions in its
 * way. The statement must be in the order. Returns false, and sets no error, after a second or
 * after KILL. */
bool ls_isolation_try_table(const char *db, const char *table);

/* Gives error 1317 of this thread this text, and *code unless that is 0, whenever *is_due is true.
 * All three must live until a call with NULL. */
void ls_isolation_explain(const atomic_bool *is_due, const unsigned *code, const char *text);
/* Makes that replacement, for the error hook. */
void ls_isolation_reword_error(unsigned *code, const char **text);
/* Gives this thread's statement error 1317, or 1969 if its time has run out, unless it has an
 * error. */
void ls_isolation_fail(void);

/* Returns the session's lock_wait_timeout, or that variable's maximum if it cannot be read. */
unsigned long ls_isolation_lock_wait(void);
/* Sets the session's lock_wait_timeout, and returns its earlier value. */
unsigned long ls_isolation_swap_lock_wait(unsigned long seconds);

/* If a wait of this length exceeds that timeout, gives the statement error 1205 and returns true.
 */
bool ls_isolation_times_out(unsigned long waited_s);

/* Starts a thread that will call recv. Returns false if it cannot. */
bool ls_isolation_start_applier(void);
/* Returns wsrep_slave_threads. */
long ls_isolation_wanted_appliers(void);

#endif
