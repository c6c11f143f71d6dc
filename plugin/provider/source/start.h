/* Starts the threads of an asynchronous replica in the server's place, once the node is Synced.
 * The server would start them from a position that lacks what the write-set log has yet to bring
 * back (position.h). A connection whose position is in doubt stays stopped. */
#ifndef LS_PROVIDER_SOURCE_START_H
#define LS_PROVIDER_SOURCE_START_H

struct ls_provider;

/* Keeps the server from starting the threads, after a crash or on a node that has been a
 * replica. */
void ls_source_start_open(struct ls_provider *p);
/* Ends the background work, and forgets all state. */
void ls_source_start_close(void);

/* Keeps the server from starting the threads after an SST, which has brought the donor's
 * position. */
void ls_source_start_copied(void);
/* Has the server read its position, before the first write-set is applied. */
void ls_source_start_storage_up(void);
/* Starts the held threads in the background. Only the first call does anything. */
void ls_source_start_synced(void);
/* Ends that background work, and waits for it. Call it before the server ends. */
void ls_source_start_halt(void);

#endif
