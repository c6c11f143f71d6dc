/* Keeps replicated statements on events apart from the thread that changes the events' status on
 * this node alone (rule 68). That thread would otherwise write back what it has read before. */
#ifndef LS_PROVIDER_NODE_EVENT_FENCE_H
#define LS_PROVIDER_NODE_EVENT_FENCE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define LS_EVENT_TABLE "lockstep_events" /* in the schema mysql */

/* Around the execution of any TOI statement, on one thread. */
void ls_event_fence_begin_statement(int64_t seqno, const void *events, size_t size);
void ls_event_fence_end_statement(void);

struct ls_event_news {
    uint64_t changes;       /* counts the statements on events, and on their table */
    int64_t disabled_seqno; /* the last one that has disabled an event; 0: none */
    int64_t disabled_us;
};

/* It never waits. */
struct ls_event_news ls_event_fence_news(void);

/* Around that thread's queries, which must not wait for an applier. */
void ls_event_fence_enter(void);
void ls_event_fence_leave(void);
/* Waits for those queries, before the server ends. */
void ls_event_fence_drain(void);

#endif
