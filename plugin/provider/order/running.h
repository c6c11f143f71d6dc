/* Which of the server's connections executes which seqno, so that other threads can see what it
 * waits for.
 *
 * An applier registers once, and then pays one store for each write-set. */
#ifndef LS_PROVIDER_ORDER_RUNNING_H
#define LS_PROVIDER_ORDER_RUNNING_H

#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdint.h>

struct ls_runner {
    struct ls_runner *next;
    void *connection;
    unsigned long connection_id;
    _Atomic int64_t seqno;       /* the last one that it began; 0: none yet */
    _Atomic int64_t fragment_us; /* since when it applies the rows of a fragment; 0: it does not */
};

struct ls_running {
    ls_mutex lock; /* taken inside no other lock; it keeps the runners' connections alive */
    struct ls_runner *runners;
    /* A local TOI statement or a replay. Both wait for all earlier seqnos, so there is only one. */
    struct ls_runner local;
};

void ls_running_init(struct ls_running *r);
void ls_running_destroy(struct ls_running *r);

/* This thread is an applier from join to leave, and `me` lives as long. */
void ls_running_join(struct ls_running *r, struct ls_runner *me);
void ls_running_leave(struct ls_running *r, struct ls_runner *me);
/* This applier begins a write-set. */
void ls_running_apply(int64_t seqno);
/* It begins a group (group_rule.h). That counts as its first seqno, for which all later ones wait,
 * although the server knows it by its last. */
void ls_running_apply_group(int64_t first, int64_t last);
/* Returns the first seqno of this thread's group if that ends with this one; else this one. */
int64_t ls_running_first_of(int64_t seqno);

/* This applier begins the rows of a fragment, or has finished them. The server applies those on a
 * connection that the provider never sees, so their lock waits cannot be read. A fragment that
 * takes ten seconds is assumed to wait for whichever LOCK TABLES session asks. */
void ls_running_fragment(bool on);

/* This thread's connection executes a local TOI statement, or replays a transaction. */
void ls_running_local_begin(struct ls_running *r, int64_t seqno);
void ls_running_local_end(struct ls_running *r);

/* Whether this thread executes a TOI statement, as its origin or as an applier. */
void ls_running_set_statement(bool on);
bool ls_running_is_statement(void);
/* The seqno of that statement; 0: there is none. */
int64_t ls_running_statement(struct ls_running *r);

/* Whether a connection of the server has begun this seqno, and no later one. */
bool ls_running_has_begun(struct ls_running *r, int64_t seqno);
/* Whether the connection with this CONNECTION_ID() has. */
bool ls_running_is_on(struct ls_running *r, int64_t seqno, unsigned long connection_id);
/* Whether a seqno below `before` waits for a metadata lock of this thread's connection; it is then
 * in *seqno. */
bool ls_running_waits_for_me(struct ls_running *r, int64_t before, int64_t *seqno);
/* Whether it waits for the connection with this CONNECTION_ID() itself, and not through another
 * one. client/deadlocks.c ends the longer chains. */
bool ls_running_is_blocked_by(struct ls_running *r, unsigned long holder_id, int64_t before,
                              int64_t *seqno);
/* Whether this seqno waits for a metadata lock; *holder_id as in mariadb/server/locks/lock_waits.h.
 */
bool ls_running_waits_for_lock(struct ls_running *r, int64_t seqno, unsigned long *holder_id);

#endif
