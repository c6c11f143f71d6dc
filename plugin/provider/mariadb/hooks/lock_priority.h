/* Keeps the server from choosing a TOI statement, an applier or a replay as the victim of a
 * deadlock of metadata locks.
 *
 * These abort most sessions in their way, but not one whose LOCK TABLES is still waiting. The
 * server gives them no more weight than that session, and would fail them on this node alone. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_LOCK_PRIORITY_H
#define LS_PROVIDER_MARIADB_HOOKS_LOCK_PRIORITY_H

/* For hooks.c. */
bool ls_hook_lock_priority(void);
/* This connection wins its deadlocks from now on; NULL: none does. TOI statements run one at a
 * time. */
void ls_lock_priority_give(void *connection);

#endif
