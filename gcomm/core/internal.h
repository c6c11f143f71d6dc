/* The state of the core. Nothing here is seen outside of gcomm/core; each file's functions are
 * declared in its own header. "Rule N" refers to docs/internals/protocol.md. */
#ifndef LS_CORE_INTERNAL_H
#define LS_CORE_INTERNAL_H

#include "gcomm/core/core.h"
#include "gcomm/core/states.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/prng.h"

/* A history and its epoch. Epochs of one history are ordered by number, then by id. */
struct epoch {
    struct ls_uuid group;
    uint64_t number;
    struct ls_uuid id;
};

/* ack.level=all: whether a voter's acknowledgements keep pace. */
struct pace {
    uint64_t acked;   /* when last looked at */
    int64_t moved_us; /* when they last moved, or lacked nothing */
    bool lost;        /* they stood still: not waited for until they have come up */
};

/* An origin that waits until we acknowledge this entry. */
struct waiter {
    struct ls_uuid origin;
    uint64_t index;
};

/* Leader only, of the current term: what the peer holds and was sent. */
struct peer_progress {
    uint64_t next;   /* first index not yet sent */
    uint64_t match;  /* it holds everything up to here */
    int64_t near_us; /* since when that is what was committed a moment ago; 0: it is not */
    uint64_t floor;  /* sending began behind this index: lower bound of what is in flight */
    uint64_t inflight_bytes;
    struct pace pace;
    uint64_t commit_sent;
    uint64_t held_sent;
    uint64_t own_sent; /* the last entry sent to it that is a write-set of its own */
    int64_t sent_us;
    int64_t probed_us; /* since when we ask if its log reaches our oldest entry; 0: we do not */
    uint64_t delivered;
    int64_t applied; /* -1: not reported in this term */
    bool nonprimary; /* its server was shown a non-primary view */
    bool unwilling;  /* it would not lead */
    bool low_on_space;
    bool in_sst; /* LS_ACK_IN_SST */
};

/* Leader only: the peer's request to join. `heard*`: on every node, what its last JOIN said
 * (rule 22). */
struct peer_join {
    bool wanted;
    int64_t welcomed_us; /* when WELCOME went out on this connection; 0: not */
    int64_t rebased_us;  /* the same, of a log that begins anew */
    bool need_state;
    struct ls_log_pos pos;
    struct ls_member member;
    struct ls_lineage lineage;     /* count 0: it offered none */
    struct ls_log_pos last_commit; /* index 0: it named none */
    bool heard;
    bool heard_need_state;      /* it cannot be the origin of the data */
    bool heard_ddl_interrupted; /* unless nobody can */
};

/* Its part in the election in progress. */
struct peer_vote {
    bool asked;
    bool answered;
    bool granted;
    struct ls_log_pos pos;
};

/* Leader only: its writes and round trips, for leader placement (rule 7). */
struct peer_placement {
    uint64_t wrote;       /* write-sets of the sample */
    uint64_t timed_index; /* an entry on its way there and back; 0: none */
    int64_t timed_us;
    int64_t rtt_us;        /* shortest way of the last sample, 0: not known */
    int64_t rtt_sample_us; /* of the one under way */
    int64_t asked_us;      /* since when it owes an answer to the lease; 0: none */
    uint64_t asked_round;
    int64_t lease_rtt_us;     /* the shortest way there and back, 0: not known */
    int64_t late_us;          /* for how long they were late lately */
    int64_t retransmitted_us; /* its link has lost something */
    bool late;
};

/* Read leases (rule 32). `round` on the holder, the rest on the leader. */
struct peer_read_lease {
    uint64_t round;   /* the last of ours that it answered */
    int64_t until_us; /* its lease is honoured until then */
    uint64_t owed;    /* a quorum has acknowledged this entry, and it has not; 0: none */
    int64_t owed_us;
    int64_t late_us; /* recent mean of how long that took */
    int64_t sampled_us;
};

/* Where a node's log starts (rule 30). */
struct reach {
    bool known;
    bool offered;
    uint64_t index;
    int64_t seqno;
    uint32_t age_s;
};

/* The position after which a node needs the log. */
struct want {
    bool known;
    uint64_t index; /* 0: it has no log, only a database at this seqno */
    int64_t seqno;
};

/* reach.c, since the peer connected. */
struct peer_reach {
    struct reach log;
    struct want want;
    int64_t asked_us; /* its last JOIN */
    bool declined;    /* leader: its log starts again although ours could continue it */
    uint64_t deferred_term;
    int64_t deferred_us; /* leader: since when it waits for a transfer, in that term */
    int64_t logged_us;
};

/* Another node that we have a connection to, or that is a member. */
struct peer {
    struct ls_uuid id;
    uint64_t incarnation; /* of its process, from PEER_UP */
    bool up;
    bool unreachable; /* its connection broke and a reconnect was refused */
    int64_t unreachable_us;
    int64_t heard_us; /* last message, or when we began to care */

    int64_t refused_us; /* last REFUSE sent to it */

    struct peer_progress progress;
    struct peer_join join;
    struct peer_vote vote;
    struct peer_placement placement;
    struct peer_read_lease read_lease;
    struct peer_reach reach;

    /* leader only: its other requests */
    bool wants_leave;
    int64_t leave_us; /* since when */
    uint64_t leave_incarnation;
    int64_t newcomer_us; /* when it was admitted in no missing node's place; 0: it was not */
    uint16_t format;     /* the newest that it supports; 0: not told */
    bool wants_weight;   /* another quorum weight */
    uint8_t weight;

    /* what it last said of its epoch (rule 17) */
    bool epoch_known;
    bool primary;    /* and of its component */
    bool from_empty; /* and of its history */
    struct epoch epoch;
    int64_t
        split_brain_us; /* leader: it is in a primary component that is not ours; 0: it is not */
    bool split_brain_logged;

    /* leader only: ids accepted in this term, of small ones and big ones: a window above `low`,
     * which it says with each (rule 4) */
    uint64_t low[2];
    uint64_t seen[2 * LS_CORE_MAX_PENDING / 64];
    uint64_t seen_big[2 * LS_CORE_MAX_BIG / 64];

    /* every node: last acknowledgement got, and what of it counts in this term (rule 2) */
    struct ls_log_pos ack;
    uint64_t ack_term;
    uint64_t acked;

    /* read round under way (rule 25) */
    uint64_t read_round;
    uint64_t read_index;

    uint64_t lease_round; /* leader: the last one answered */
    bool reached;         /* within ls_core_is_minority() */

    uint8_t refusal_logged; /* what it refused us, as the log has it; 0: nothing yet */
    int64_t refusal_logged_us;
};

/* A control entry in the log that is not yet known to be committed. */
struct control {
    uint64_t index;
    uint8_t type;
    union {
        struct ls_config *config;
        struct ls_member_state state;
        int64_t cut;
    } u;
};

/* Where a big payload of ours went. */
struct recipient {
    struct ls_uuid to;
    int64_t sent_us;
    uint32_t times; /* on this connection */
    bool held;      /* it said so, in this term */
};

/* A submission of this node that is not yet committed. */
struct submission {
    uint64_t id; /* 0: settled */
    uint8_t type;
    bool cancelled;
    uint32_t size;
    uint64_t hash;
    uint64_t sent_term;           /* 0: not sent */
    uint64_t index;               /* in our log here; 0: not */
    struct recipient *recipients; /* big: LS_MAX_MEMBERS of them, else NULL */
    uint32_t recipient_count;
    void *state; /* STATE: a copy of the payload, since we read it when we lead */
};

/* Those of one kind under way. */
struct window {
    struct submission *ring; /* by id */
    uint64_t size;           /* of the ring */
    uint64_t low;            /* lowest id not settled */
    uint64_t next;           /* next id expected */
};

static inline bool core_is_big_id(uint64_t id)
{
    return id >= LS_CORE_BIG_ID;
}

/* A big payload of another origin that is staged here, or, at the leader, held by somebody. */
struct bulk_payload {
    struct ls_sub_id sub;
    uint32_t size;
    uint64_t hash;
    bool here;      /* complete on this node */
    bool submitted; /* leader: the origin asked for it in this term */
    uint64_t index; /* appended to our log here; 0: not */
    int64_t ordered_us;
    bool late; /* since then: who does not hold it gets it with its entry */
    int64_t since_us;
    int64_t asked_us; /* leader: the origin was asked what became of it */
    uint32_t holder_count;
    struct ls_uuid holders[LS_MAX_MEMBERS];
};

/* A big submission whose entry is in our log: its payload needs no staging any more. */
struct big_done {
    struct ls_sub_id sub;
    uint64_t index;
};

struct own_in_log {
    uint64_t index;
    uint64_t id;
};

struct read_view {
    uint64_t term;
    uint64_t config;  /* config_index */
    uint64_t pending; /* pending_index */
};

struct read_waiter {
    uint64_t token;
    uint64_t round;
    uint64_t index; /* it began under a lease, and waits for this entry's commit; 0: for a round */
    struct read_view view;
};

/* follower.c: what we know of the current leader, and what we acknowledged to it. */
struct follower_state {
    struct ls_log_pos matched; /* our log equals the leader's up to here; term 0: unknown */
    uint64_t behind_index; /* the leader had committed this much, and it is not here; 0: it is */
    int64_t behind_since_us;
    bool ack_due;
    uint64_t highest_ack; /* in this term, to any node */
    uint64_t unleased;    /* no read lease keeps the entries up to here from committing */
    uint64_t ack_index;   /* of the last one; 0: none yet */
    struct waiter ack_to[LS_MAX_MEMBERS];
    uint32_t ack_to_count;
    int64_t applied_sent;
    int64_t ack_sent_us;
    uint64_t nack_index; /* last NACK of this term, not repeated at once */
    bool nack_payload;   /* it asked for a payload */
    int64_t nack_us;
    int64_t leader_heard_us;
    int64_t leader_jitter_us; /* how much later than its interval its messages came of late */
    int64_t jitter_us;        /* when that was last changed */
    uint64_t heard_term;      /* of its last message */
    bool leader_suspected;    /* its connection broke */
    uint64_t spare; /* arbitrator: who leads says that every voter with data holds these */
};

/* election.c */
struct candidate_state {
    bool pre_vote;
    bool transfer;
    uint32_t attempts;     /* to stand, since there was a leader */
    int64_t asked_us;      /* when the votes of this attempt were asked for */
    int64_t round_trip_us; /* of a vote, the longest lately seen */
    struct ls_uuid catchup_from;
    struct ls_log_pos catchup_pos;
    int64_t due_us;
};

/* leader.c: valid while this node leads, but for append_due and led_term. */
struct leader_state {
    bool append_due; /* leader: something to send */
    int64_t since_us;
    uint64_t led_term;    /* the last that was ours to lead */
    struct pace own_pace; /* leader's, as a peer's */
    uint64_t commit_then; /* leader: commit at least an election time-out ago */
    uint64_t commit_sample;
    int64_t commit_sample_us;
    int64_t cut_us;
    int64_t lag_us;    /* last sample of what is applied here */
    int64_t lag_now;   /* that sample, */
    int64_t lag_then;  /* and the one before it; -1: none */
    int64_t lag_floor; /* who has not applied so much holds up no cut; -1: nobody */
};

/* lease.c: whether the leader still leads. Every voter keeps asked_us and backed_us. */
struct lease_state {
    uint64_t round;
    bool open;
    int64_t sent_us;
    int64_t confirmed_us;   /* when the last round began that a majority answered; 0: none */
    int64_t sure_until_us;  /* nobody else leads before; 0: there is doubt */
    int64_t transferred_us; /* when a follower was told to start an election; 0: never */
    int64_t asked_us;       /* by our leader, the last time */
    int64_t backed_us;      /* when a majority was last known to follow who leads here */
};

/* placement.c (rule 7) */
struct placement_state {
    uint64_t own;
    uint32_t streak;
    int64_t unfit_us; /* since when we lead and had better not; 0: well */
    int64_t tick_us;
    int64_t declined_us; /* since when leadership is not for us, 0: it is */
    int64_t gap_us;      /* when the leader was heard late last since then */
    struct ls_uuid to;
    int64_t due_us;
};

/* reach.c (rule 30) */
struct reach_state {
    struct reach own; /* without its position, which is the core's base */
    uint64_t archived;
    struct want want; /* of our last JOIN */
};

/* epoch.c (rule 17) */
struct epoch_state {
    struct epoch announced; /* what our peers were told */
    bool announced_primary;
    struct ls_uuid forced_by;  /* who may form an epoch by our vote in this term; zero: nobody */
    uint64_t overridden;       /* number of the latest that a person has gone on without */
    struct epoch highest;      /* of any peer, while we had no component; group zero: none */
    bool forcing;              /* standing for a new epoch */
    struct ls_uuid fetch_from; /* and not without this arbitrator's log; zero: none */
    int64_t answers_due_us;
    int64_t force_until_us; /* while it is wanted; 0: it is not */
    int64_t force_hold_us;  /* nobody asks for one by himself before: another one stands */
};

/* ddl_recovery.c: this node crashed during a TOI statement (rule 22). */
struct ddl_state {
    bool interrupted;
    bool chosen; /* it is the origin all the same: nobody else can be */
    int64_t since_us;
};

/* read_index.c (rule 25) */
struct reads_state {
    struct read_waiter *waiters;
    size_t count;
    size_t cap;
    uint64_t round; /* last round started */
    bool running;
    uint64_t term;
    uint64_t config; /* config_index at its start */
    int64_t sent_us;
    uint64_t target; /* found by the round; 0: not yet */
};

/* read_lease.c, read_grant.c (rule 32) */
struct read_lease_state {
    int64_t wanted_until_us;
    uint64_t round;
    bool open;
    int64_t asked_us;
    struct read_view view;    /* of that round, and of the lease */
    uint64_t granted;         /* the leader's last entry, by its answer; 0: no grant yet */
    uint64_t floor;           /* the same, of the lease that is held */
    int64_t until_us;         /* 0: none is */
    int64_t granted_until_us; /* leader: when the last lease of a peer ends */
    int64_t compared_us;      /* leader: the round trip of the peer that asks */
};

/* submit.c: this node's submissions. */
struct submit_state {
    struct window windows[2]; /* small ones, big ones */
    uint32_t cancelled;       /* of them, whose origin waits no more */
    struct own_in_log *own;   /* FIFO ring of OWN_MAX */
    uint32_t own_head;
    uint32_t own_count;
    int64_t bulk_check_us; /* last look at who lacks our big payloads */
    uint64_t sent_term;    /* submissions were (re)sent in this term */
};

/* bulk.c: large payloads (rule 1). */
struct bulk_state {
    struct bulk_payload *payloads;
    size_t count;
    size_t cap;
    struct big_done *done; /* ring of BIG_DONE, the latest ones */
    uint32_t done_next;
};

struct ls_core {
    struct ls_member me;
    struct ls_core_params params;
    struct ls_core_log log;
    struct ls_prng prng;
    int64_t now_us;

    /* durable */
    uint64_t term;
    struct ls_uuid vote;

    /* the log */
    struct ls_log_pos base;
    struct ls_log_pos last;
    uint64_t commit;
    uint64_t data_index;      /* the entry that the database stood at when we started; 0: none */
    uint64_t commit_reported; /* the host was told to deliver up to here */
    uint64_t unwritten;       /* the first entry that a crash of the process may lose; 0: none */
    uint64_t log_held;        /* durable up to here, with sync_majority */
    int64_t applied;          /* see LS_EV_APPLIED */
    uint64_t delivered;       /* certified here */
    uint64_t term_first;      /* first index of the current term in our log; 0: none yet */
    int64_t cut;              /* last one in the log */
    int64_t cut_committed;

    /* configurations: committed at `commit`; quorum ones: old, and pending when pending_index */
    struct ls_config committed;
    struct ls_config old;
    struct ls_config latest; /* as of `last`, states included */
    uint64_t pending_index;  /* entry that made `latest` differ from `old` in quorum; 0: none */
    uint64_t config_index;   /* control entries up to here are contained in `committed` */
    uint64_t verdicts_upto;  /* up to here our index needs the verdicts that come with entries */
    uint64_t joined_term;    /* of the entry that let us in last, or a higher one */
    struct control *controls;
    size_t control_count;
    size_t control_cap;
    bool controls_moved; /* in this step: any of the above changed */

    /* role */
    enum ls_core_role role;
    struct ls_uuid leader_id; /* zero: none known */
    int64_t stepped_us;
    int64_t resumed_us; /* last end of a long standstill of ours, 0: none */
    int64_t quorum_seen_us;
    struct states states;
    bool awaits_data;             /* admitted with a new log, and it has not reported JOINED yet */
    bool requested_sst;           /* this process has */
    uint64_t first_term;          /* see ls_core_start */
    struct ls_uuid keep;          /* history of the data here, zero: none */
    struct ls_uuid refused_group; /* the one that was last told not to get them */
    bool stores_views;
    struct ls_lineage lineage; /* of the database at the start, until this node is admitted */
    enum ls_data_fate fate;    /* while a WELCOME is handled */
    int64_t leave_us;          /* leaving since then */
    int64_t leave_due_us;
    int64_t asked_us; /* last JOIN or LEAVE sent */
    int64_t change_asked_us;
    uint16_t raise_to; /* leader: the format that was asked for, until raise_until_us */
    int64_t raise_until_us;
    struct ls_uuid forget; /* leader: the missing node to forget, until forget_until_us */
    int64_t forget_until_us;
    struct ls_uuid evicted[LS_CORE_MAX_EVICTED]; /* not let in again */
    bool evicted_gone[LS_CORE_MAX_EVICTED];      /* and they have been out of the group since */
    uint32_t evicted_count;

    /* peers */
    struct peer *peers; /* PEERS_MAX */
    uint32_t peer_count;

    struct follower_state follower;
    struct candidate_state candidate;
    struct leader_state leader;
    struct lease_state lease;
    struct placement_state placement;
    struct reach_state reach;
    struct epoch_state epoch;
    struct ddl_state ddl;
    struct reads_state reads;
    struct read_lease_state read_lease;
    struct submit_state submit;
    struct bulk_state bulk;

    /* actions of this step */
    struct ls_action *actions;
    size_t action_count;
    size_t action_cap;
    struct ls_msg unsent; /* what would go out now; see core_send() */
    void **scratch;       /* memory that actions point to, freed by actions_done */
    size_t scratch_count;
    size_t scratch_cap;
};

/* The questions that the code asks of the states; see states.h. */

static inline bool core_is_joining(const struct ls_core *c)
{
    return c->states.join != JOIN_NONE;
}

static inline bool core_needs_sst(const struct ls_core *c)
{
    return c->states.join == JOIN_NEEDS_SST || c->states.join == JOIN_DIVERGED;
}

static inline bool core_has_diverged(const struct ls_core *c)
{
    return c->states.join == JOIN_DIVERGED || c->states.join == JOIN_DIVERGED_SOURCE;
}

static inline bool core_is_primary(const struct ls_core *c)
{
    return c->states.view == VIEW_PRIMARY;
}

static inline bool core_needs_view(const struct ls_core *c)
{
    return c->states.view == VIEW_NONPRIMARY;
}

static inline bool core_is_leaving(const struct ls_core *c)
{
    return c->states.leave != LEAVE_NONE;
}

static inline bool core_is_removed(const struct ls_core *c)
{
    return c->states.leave == LEAVE_REMOVED;
}

#endif
