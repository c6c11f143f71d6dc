/* What statements on scheduled events need of a node: a mutex, and a filter for its binary log. */
#ifndef LS_PROVIDER_TRANSPARENT_EVENT_STATEMENTS_H
#define LS_PROVIDER_TRANSPARENT_EVENT_STATEMENTS_H

#include "wsrep/writeset/writeset.h"

#include <stddef.h>
#include <stdint.h>

/* ---- the mutex ---- */

/* The mutex between replicated statements on events and the aligner (transparent/events/aligner.h),
 * which changes the events' status on this node alone; see rule 68 (scheduled events). Without it
 * the aligner could write back a status that a statement has changed since it was read. */

#define LS_EVENT_TABLE "lockstep_events" /* in the schema mysql */

/* Takes the mutex if this TOI statement concerns events or their table, and notes a DISABLE. Call
 * it before any TOI statement is executed. */
void ls_event_mutex_begin_statement(int64_t seqno, const void *events, size_t size);
/* Counts the change and releases the mutex, if this thread's statement has taken it. */
void ls_event_mutex_end_statement(void);

struct ls_event_news {
    uint64_t changes;       /* counts the statements on events, and on their table */
    uint64_t loads;         /* counts those that insert rows into mysql.event, as a dump's do */
    int64_t disabled_seqno; /* the last one that has disabled an event; 0: none */
    int64_t disabled_us;
};

/* Returns what such statements have done so far. It never waits. */
struct ls_event_news ls_event_read_news(void);

/* Takes the mutex for the aligner's queries, which must not wait for an applier. */
void ls_event_mutex_lock(void);
/* Releases the mutex after those queries. */
void ls_event_mutex_unlock(void);
/* Waits until the aligner's running query has ended. Call it before the server ends. */
void ls_event_mutex_drain(void);

/* ---- the binary log ---- */

/* Keeps the changes of mysql.lockstep_events out of the binary log; see rule 68 (scheduled events).
 * An asynchronous replica that was seeded from the application's databases lacks that table, and
 * would stop. */

/* Whether a write-set with these flags and events changes that table, and nothing else. */
bool ls_event_records_are_only_change(uint32_t flags, struct ls_piece events);
/* Whether the database may have such changes. They take GTIDs, so its binary log can then end with
 * an earlier GTID than InnoDB has. */
bool ls_event_records_may_exist(void);

#endif
