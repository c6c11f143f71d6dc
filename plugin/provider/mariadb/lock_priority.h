/* Keeps the server from choosing a TOI statement as the victim of a deadlock of metadata locks.
 *
 * Such a statement aborts most sessions in its way, but not one whose LOCK TABLES is still waiting.
 * The server weighs the two alike, and would fail the statement on this node alone. */
#ifndef LS_PROVIDER_MARIADB_LOCK_PRIORITY_H
#define LS_PROVIDER_MARIADB_LOCK_PRIORITY_H

/* At init. Does nothing on a server that lacks the symbols. */
void ls_lock_priority_start(void);
/* This connection wins its deadlocks from now on; NULL: none does. TOI statements run one at a
 * time. */
void ls_lock_priority_give(void *connection);

#endif
