/* Makes a comparison give way to applications. A query or a snapshot holds its table's metadata
 * lock, behind which LOCK TABLES, FLUSH TABLES and the writers of a MyISAM table wait.
 *
 * When a reader has been at work for some tenths of a second, a thread looks at its node's process
 * list, and kills the reader if any statement waits for a table. The server does not say for whom a
 * statement waits, so any waiter counts. Without the PROCESS privilege none is seen. */
#ifndef LS_CTL_COMPARE_WAITERS_H
#define LS_CTL_COMPARE_WAITERS_H

#include "plugin/ctl/compare/peers.h"

struct ls_verify_watch;

/* Lets the threads find this reader, by a named lock: an id could be another session's by then. */
void ls_verify_watch_mark(const struct ls_verify *v, struct ls_ctl_node *reader);

struct ls_verify_watch *ls_verify_watch_start(const struct ls_verify *v);
/* Says whether the readers may hold a lock from now on. */
void ls_verify_watch_set(struct ls_verify_watch *w, bool holding);
/* A reader has been killed since the last call. */
bool ls_verify_watch_gave_way(struct ls_verify_watch *w);
/* After an interruption it also kills the readers, whose queries would run on. */
void ls_verify_watch_stop(struct ls_verify_watch *w);

#endif
