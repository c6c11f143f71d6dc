/* Decides what a node does with an event, for rule 68 (scheduled events). Pure functions. Times are
 * seconds since 1970.
 *
 *   shared      The cluster's table (share.h) has a row for the event.
 *   occurrence  One run of an event, named by its scheduled time.
 *   claim       A committed change of that row, which lets one worker run one occurrence.
 *   align       To give the event in this node's mysql.event the status that its row has. */
#ifndef LS_PROVIDER_TRANSPARENT_EVENTS_RULE_H
#define LS_PROVIDER_TRANSPARENT_EVENTS_RULE_H

#include "plugin/sql/event_clauses.h"
#include "plugin/sql/statement.h"

#include <stdint.h>

/* A new writer runs a recurring event's last occurrence if that is no older than this. */
#define LS_EVENT_GRACE_S 60

/* An event on this node, at some time. */
struct ls_event_facts {
    struct ls_table_name name;

    /* From mysql.event. */
    enum ls_event_status local;
    bool is_aligned; /* its originator is 0: no statement has changed it since it was aligned */
    bool is_one_time;
    bool was_over_when_changed;
    int64_t modified, last_executed;
    int64_t due;  /* the scheduled time of its latest occurrence; 0: the first is yet to come */
    bool is_last; /* no other follows that one */

    /* From the cluster's table. */
    enum ls_event_status shared; /* none: it has no row, and is not shared */
    int64_t changed_seqno;
    int64_t claimed; /* no occurrence up to this time may begin any more */
    uint64_t token;  /* of the last claim */
};

struct ls_event_node {
    int64_t now;
    bool is_transparent;
    bool is_writer;
    bool has_missed;        /* it has skipped occurrences that it may have to run now */
    bool has_loaded;        /* mysql.event has rows that the scheduler may not have read */
    int64_t disabled_seqno; /* a statement whose DISABLE may be missing from the table; 0: none */
};

enum ls_event_decision {
    LS_EVENT_SKIP,
    LS_EVENT_RUN_UNSHARED,
    LS_EVENT_SHARE_FIRST,
    LS_EVENT_CLAIM,
};

/* Decides whether an occurrence that this node's scheduler has begun is skipped, runs at once, or
 * must first be shared or claimed. */
enum ls_event_decision ls_event_decide(const struct ls_event_facts *e,
                                       const struct ls_event_node *n);

/* Returns the time up to which an event counts as claimed when it becomes shared. That covers the
 * occurrences that have run without a claim. */
int64_t ls_event_first_claim(const struct ls_event_facts *e, int64_t now);

struct ls_event_step {
    bool shares;                 /* the node puts its own status into the table */
    enum ls_event_status status; /* the server gets this one; none: it keeps its own */
    int64_t as_of;               /* and schedules the event as it would have at this time */
    bool aligns;                 /* the event is aligned afterwards */
};

/* Decides what the aligner does with an event now. All zero: nothing. */
struct ls_event_step ls_event_align(const struct ls_event_facts *e, const struct ls_event_node *n);

#endif
