/* The parts of the core's state that writer.c and writer_lease.c own. */
#ifndef LS_CORE_WRITER_STATE_H
#define LS_CORE_WRITER_STATE_H

#include "gcomm/core/writer_rule.h"

/* What a node has said of itself. */
struct self_report {
    bool known;
    enum ls_write_ability value;
    bool checked, limited;
    uint8_t sync_grade;
    int64_t since_us, checked_since_us; /* when each last changed */
};

struct peer_writer {
    struct self_report reported;
    int64_t told_us;    /* our write ability, on this connection; 0: not yet */
    int64_t asked_us;   /* when it last asked for our promise; 0: never */
    int64_t up_us;      /* when this connection began */
    int64_t granted_us; /* when we sent the last request that it has granted; 0: none */
};

struct writer_state {
    struct self_report own;
    int64_t connected_us; /* when this node last had connections to a quorum */
    uint64_t number;      /* of the committed appointment, */
    int64_t since_us;     /* and when this node learned of it */
    int64_t heard_us;     /* the writer's last message, as of the last tick */
    int64_t late_us;      /* recent lateness of its messages; decays */
    int64_t decayed_us;

    struct ls_uuid id, former; /* the writer of that appointment, and the one before */
    uint64_t incarnation;      /* of `id` */
    bool witnessed;            /* this node was a member when it was made */
    enum ls_move_cause cause;
    struct ls_writer_history history;
    char preferred[LS_NAME_SIZE];        /* in the plan, as of the last tick */
    int64_t primary_since_us;            /* 0: this node is in no primary component */
    int64_t slow_since_us, slow_seen_us; /* leader: when it first and last found the writer slow */
};

struct writer_lease {
    /* As a voter. */
    struct ls_uuid promised; /* zero: an unknown node */
    int64_t promised_until_us;

    /* As the writer. */
    int64_t wanted_us; /* the first request since its appointment; 0: it does not ask */
    int64_t asked_us;  /* the last one */
    int64_t own_granted_us;
    int64_t counted_us; /* the request whose grants are being counted */
    int64_t until_us;
    int64_t changed_until_us;  /* a lease under other votes may last until then, */
    int64_t disjoint_until_us; /* and one whose quorum may share no voter with ours */
};

#endif
