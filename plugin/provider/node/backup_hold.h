/* Keeps DDL out of the last stages of a donor's backup (rule 37).
 *
 * mariabackup copies table definitions under BACKUP STAGE BLOCK_DDL, and takes its position later.
 * The server lets replicated statements pass that lock, and on a donor it does not pause the
 * provider either. So each thread that runs DDL on a donor waits for the backup here, and holds the
 * lock until the statement's position is stored. A node without patches cannot see that lock, so
 * its DDL waits for the whole SST. */
#ifndef LS_PROVIDER_NODE_BACKUP_HOLD_H
#define LS_PROVIDER_NODE_BACKUP_HOLD_H

#include <stdint.h>

struct ls_provider;

/* This node was chosen as a donor, when it had delivered this seqno. */
void ls_backup_hold_note_donation(int64_t seqno);
/* While the server accepts no connection, its backup cannot have begun, and waits for whatever
 * holds the clients. A node without patches holds no DDL for that time. */
void ls_backup_hold_suspend(bool suspends);
/* Whether DDL that has passed meanwhile is still running. */
bool ls_backup_hold_was_passed(struct ls_provider *p);
/* Whether this node is a donor whose DDL has to be held. */
bool ls_backup_hold_applies(struct ls_provider *p);
/* Whether this thread's client must not wait, because the backup could be waiting for its locks. */
bool ls_backup_hold_may_deadlock(struct ls_provider *p);
/* A client waits before its statement is ordered, so no other node waits with it. False: the client
 * was killed meanwhile. */
bool ls_backup_hold_unordered(struct ls_provider *p);
/* This thread is about to execute DDL that has been ordered. */
void ls_backup_hold_ordered(struct ls_provider *p, int64_t seqno);
/* After either, whether or not it took the lock. */
void ls_backup_hold_end(void);

#endif
