/* The state of the core. Nothing here is seen outside of gcomm/core; each file's functions are
 * declared in its own header. "Rule N" refers to docs/internals/protocol.md. */
#ifndef LS_CORE_INTERNAL_H
#define LS_CORE_INTERNAL_H

#include "gcomm/core/core.h"
#include "gcomm/core/states.h"
#include "gcomm/core/writer_state.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/prng.h"

/* A cluster state UUID and an epoch of it. Epochs of one UUID are ordered by number, then by id. */
struct epoch {
    struct ls_uuid group;
    uint64_t number;
    struct ls_uuid id;
};

/* ack.level=all: whether a voter's acknowledgements keep pace. */
struct pace {
    uint64_t acked;   /* at the last check */
    int64_t moved_us; /* when it last advanced, or had the whole log */
    bool lost;        /* stalled: not waited for until it reaches the commit index */
};

/* An origin that waits until we acknowledge this entry. */
struct waiter {
    struct ls_uuid origin;
    uint64_t index;
};

/* Leader only, for the current term: what the peer holds and was sent (Raft's nextIndex and
 * matchIndex). */
struct peer_progress {
    uint64_t next;   /* first index not yet sent */
    uint64_t match;  /* it holds everything up to here */
    int64_t near_us; /* since when `match` has kept up with commit_then; 0: it has not */

    /* The index after which sending last started; see core_leader_track(). The leader assumes that
     * the peer has the log up to there, and `match` may still be lower. The entries in flight are
     * those after the higher of the two, and before `next`. */
    uint64_t floor;

    struct ls_log_pos sent; /* of entry next - 1, if it has that index */
    uint64_t inflight_bytes;
    /* `match` moves here once the log is read (rule 43, reading the log for other nodes); 0:
     * nowhere. */
    uint64_t ack_waits;
    struct pace pace;
    uint64_t commit_sent;
    uint64_t held_sent;
    uint64_t ack_sent; /* the leader's last ACK to it */
    uint64_t own_sent; /* the last write-set sent to it of which it is the origin */
    int64_t sent_us;

    /* When the leader began to probe whether the peer's log reaches the leader's base; 0: it does
     * not probe. A NACK may name only the peer's commit index, so a NACK below the base does not
     * yet prove that the peer needs an SST. See resume_at() in leader.c. */
    int64_t probed_us;

    uint64_t delivered;
    int64_t applied; /* -1: not reported in this term */
    bool nonprimary; /* its server was shown a non-primary view */
    bool unwilling;  /* it prefers not to lead */
    bool low_on_space;
    bool stalled;              /* LS_ACK_STALLED */
    bool in_sst;               /* LS_ACK_IN_SST */
    bool reader_known, reader; /* it has sent an ACK; LS_ACK_READER of the last */
};

/* The peer's request to join. Only the leader keeps it, except for the `heard` fields: every node
 * notes there what the last JOIN said, to choose a recovery source (rule 22, interrupted DDL). */
struct peer_join {
    bool wanted;
    int64_t wanted_us;   /* since when `wanted` is set */
    int64_t welcomed_us; /* when WELCOME went out on this connection; 0: not */
    int64_t rebased_us;  /* the same, for LS_WELCOME_VOTER */
    bool need_state;
    struct ls_log_pos pos;
    struct ls_member member;
    struct ls_lineage lineage;     /* count 0: it offered none */
    struct ls_log_pos last_commit; /* index 0: it named none */
    bool awaits_cut;               /* see core_prefetch_holds_cut() */
    bool heard;
    bool heard_need_state;      /* it needs an SST, so it is no recovery source, */
    bool heard_ddl_interrupted; /* unless all nodes crashed during DDL */
};

/* Its part in the election in progress. */
struct peer_vote {
    bool asked;
    bool answered;
    bool granted;
    struct ls_log_pos pos;
};

/* Leader only: its writes and round trips, for rule 7 (leader placement). */
struct peer_placement {
    uint64_t wrote;       /* write-sets that it originated in this sample */
    uint64_t timed_index; /* the entry whose round trip is being timed; 0: none */
    int64_t timed_us;
    int64_t rtt_us;        /* shortest round trip of an entry in the last sample; 0: unknown */
    int64_t rtt_sample_us; /* the same in the current sample */
    int64_t asked_us;      /* since when it owes an answer to a lease round; 0: it does not */
    uint64_t asked_round;
    int64_t lease_rtt_us;     /* shortest round trip of a lease round; 0: unknown */
    int64_t late_us;          /* for how long its answers were late; decays */
    int64_t retransmitted_us; /* the last retransmission on its connection */
    bool late;
};

/* How much later than a quorum a reader acknowledges, by one entry at a time (read_grant.c). */
struct reader_pace {
    uint64_t index; /* that entry; 0: none */
    int64_t ordered_us;
    int64_t held_us;  /* when a quorum had it; 0: not yet */
    int64_t late_us;  /* the recent mean */
    uint32_t strikes; /* rises with each entry that it has delayed much, and falls with any other */
    int64_t sampled_us;
};

/* The term and the configurations under which a read lease is valid. */
struct read_view {
    uint64_t term;
    uint64_t config;  /* config_index */
    uint64_t pending; /* pending_index */
};

/* A submission for which this node's leased reads wait (read_pledge.c). */
struct pledge {
    uint64_t id;    /* 0: none */
    uint64_t index; /* of its entry; 0: the log lacks it */
    struct read_view view;
    uint64_t serial; /* among this node's pledges */
    int64_t since_us;
};

/* Rule 32 (read leases). */
struct peer_read_lease {
    uint64_t round;          /* holder: the last of ours that it answered */
    int64_t until_us;        /* leader: its lease is honoured until then */
    struct reader_pace pace; /* leader */
    uint64_t pledged;        /* its leased reads wait for this index of this term, synced or not */
    uint64_t answered;       /* our last submission that it has pledged */
    struct pledge pledge;    /* ours, for a submission of its own */
    struct ls_sub_id appended; /* its highest small write-set in our log */
};

/* Where a node's log starts (rule 30, a leader that can serve the IST). */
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
    bool declined;    /* leader: its log is reset although ours could continue it */
    uint64_t deferred_term;
    int64_t deferred_us; /* leader: since when it waits for a transfer, in that term */
    int64_t logged_us;
};

/* A FETCH that waits for the log to be read (rule 43). */
struct peer_fetch {
    uint64_t term; /* 0: none does */
    struct ls_log_pos pos;
    int64_t told_us;
};

/* early_commit.c */
struct peer_early {
    uint64_t term, written; /* of its last LS_ACK_WRITTEN */
    bool waits;             /* for ours */
};

/* Another node that we have a connection to, or that is a member. */
struct peer {
    struct ls_uuid id;
    uint64_t incarnation; /* of its process, from PEER_UP */
    bool up;
    bool unreachable; /* its connection broke and a reconnect was refused */
    int64_t unreachable_us;
    int64_t heard_us; /* its last message, or when this record was made */
    int64_t met_us;   /* when that process first connected */

    int64_t refused_us; /* last REFUSE sent to it */

    struct peer_progress progress;
    struct peer_join join;
    struct peer_vote vote;
    struct peer_placement placement;
    struct peer_read_lease read_lease;
    struct peer_reach reach;
    struct peer_fetch fetch;
    struct peer_early early;
    struct peer_writer writer;
    uint64_t site_round; /* leader: the last one of a switchover that it answered */

    /* leader only: its other requests */
    bool wants_leave, leaves_inconsistent;
    int64_t leave_us; /* since when */
    uint64_t leave_incarnation;
    int64_t newcomer_us; /* when it was admitted in no missing node's place; 0: it was not */
    uint16_t format;     /* the newest that it supports; 0: unknown */
    bool wants_weight;   /* another quorum weight */
    uint8_t weight;

    /* It has named its key on this connection (rule 52, removed nodes and revoked keys). */
    bool key_known;
    struct ls_key_id key;

    /* from its last EPOCH message (rule 17, epochs) */
    bool epoch_known;
    bool primary; /* it is in a primary component */
    bool twin;    /* since then it has led, although this node's leader was alive */
    struct epoch epoch;
    uint64_t contradicted; /* its incarnation when it sent entries that contradict committed ones */
    /* Leader: since when it is in another primary component; 0: it is not. */
    int64_t split_brain_us;
    bool split_brain_logged;

    /* Leader only: the submission ids accepted from it in this term, as one bitmap for small and
     * one for large write-sets (rule 4, at most once). Each is a ring that starts at `low`, the
     * origin's lowest unsettled id, which comes with every SUBMIT. A highest id would not do,
     * because ids can arrive out of order. */
    uint64_t low[2];
    uint64_t seen[2 * LS_CORE_MAX_PENDING / 64];
    uint64_t seen_big[2 * LS_CORE_MAX_BIG / 64];

    /* Every node counts acknowledgements (rule 2, commit). `ack` and `ack_term` are the highest one
     * received, which may be ahead of this node's log. `acked` is the index that counts in this
     * term: it follows `ack` only once this log has the same chain hash there. For a follower's
     * leader, `acked` comes from APPEND's leader_held instead. */
    struct ls_log_pos ack;
    uint64_t ack_term;
    uint64_t acked;

    /* its answer to the current read round (rule 25, causal reads) */
    uint64_t read_round;
    uint64_t read_index;

    uint64_t lease_round; /* leader: the last one answered */
    bool reached;         /* within ls_core_is_minority() */

    uint8_t refusal_logged; /* the reason of its last refusal that was logged; 0: none */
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

/* A node to which a local large payload is sent. */
struct recipient {
    struct ls_uuid to;
    int64_t sent_us;
    uint32_t times; /* on this connection */
    bool held;      /* it has reported HELD in this term */
};

/* A submission of this node that is not yet committed. */
struct submission {
    uint64_t id; /* 0: settled */
    uint8_t type;
    bool cancelled;
    bool early; /* see LS_EV_SUBMIT */
    uint32_t size;
    uint64_t hash;
    uint64_t sent_term;           /* 0: not sent */
    uint64_t index;               /* its entry in our log; 0: none */
    struct recipient *recipients; /* large: an array of LS_MAX_MEMBERS; else NULL */
    uint32_t recipient_count;
    void *state; /* STATE: a copy of the payload, which we decode if we lead */
};

/* The local submissions in flight of one kind, small or large. */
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

/* A large payload that is buffered on this node, or that the leader knows another node to hold. */
struct bulk_payload {
    struct ls_sub_id sub;
    uint32_t size;
    uint64_t hash;
    bool here;      /* complete on this node */
    bool submitted; /* leader: the origin has submitted it in this term */
    uint64_t index; /* its entry in our log; 0: none */
    int64_t ordered_us;

    /* While this is false, the leader withholds the entry from a peer that has not reported HELD,
     * because the origin's copy is probably about to arrive there. Once it is true, such a peer
     * gets the payload with the entry. It is set after the transit time, and whenever a copy may
     * have been lost. */
    bool late;

    int64_t since_us;
    int64_t asked_us; /* leader: when it last asked the origin about it */
    uint32_t holder_count;
    struct ls_uuid holders[LS_MAX_MEMBERS];
};

/* A large submission whose entry is in our log, so that its payload need not be buffered again. */
struct big_done {
    struct ls_sub_id sub;
    uint64_t index;
};

/* A local submission that is in our log and not yet committed. */
struct own_in_log {
    uint64_t index;
    uint64_t id;
    bool early;
};

/* A causal read that waits. */
struct read_waiter {
    uint64_t token;
    uint64_t round;
    uint64_t index; /* it began under a lease, and waits for this entry's commit; 0: for a round */
    uint64_t pledges; /* with `index`: and for the entries of the pledges up to this serial */
    struct read_view view;
};

/* follower.c: what we know of the current leader, and what we acknowledged to it. */
struct follower_state {
    /* The last position at which our log is known to equal the current leader's. A follower
     * acknowledges only up to here, never a longer tail from an older term. Term 0 means unknown,
     * as after every change of term, so an empty log that matches gets term 1. */
    struct ls_log_pos matched;

    uint64_t behind_index; /* a commit index of the leader that our log lacks; 0: none */
    int64_t behind_since_us;
    bool ack_due;
    uint64_t highest_ack; /* in this term, to any node */
    uint64_t unleased;    /* no read lease keeps the entries up to here from committing */
    bool leased;          /* LS_APPEND_LEASED of the last APPEND */
    uint64_t ack_index;   /* of the last acknowledgement; 0: none yet */
    struct waiter ack_to[LS_MAX_MEMBERS];
    uint32_t ack_to_count;
    int64_t applied_sent;
    int64_t ack_sent_us;
    uint64_t nack_index; /* last NACK of this term, not repeated at once */
    bool nack_payload;   /* it asked for a payload */
    int64_t nack_us;
    int64_t leader_heard_us;
    int64_t leader_jitter_us; /* recent lateness of its heartbeats; decays */
    int64_t jitter_us;        /* when that was last changed */
    uint64_t heard_term;      /* of its last message */
    bool leader_suspected;    /* its connection broke */
    uint64_t spare;           /* arbitrator: every voter with data holds the log up to here */
};

/* election.c */
struct candidate_state {
    bool pre_vote;
    bool transfer;
    bool abstains;         /* see LS_EV_ABSTAIN */
    int64_t tie_logged_us; /* met_us of the tiebreaker whose wait was logged */
    uint32_t attempts;     /* campaigns since a leader was last heard */
    int64_t asked_us;      /* when the votes of this attempt were asked for */
    int64_t round_trip_us; /* of a vote: the longest recent one */
    struct ls_uuid catchup_from;
    struct ls_log_pos catchup_pos;
    int64_t due_us;
};

/* leader.c: valid while this node leads, but for append_due and led_term. */
struct leader_state {
    bool append_due;   /* leader: something to send */
    uint64_t relayed;  /* the last write-set of another node */
    uint64_t released; /* no other node has a later entry: those wait for a flush, or a beat */
    int64_t since_us;
    uint64_t led_term;     /* the last term that this node led */
    struct pace own_pace;  /* the leader's own log, as for a peer */
    bool restates;         /* the configuration is to be ordered once more; see tiebreaker.c */
    bool needs_tiebreaker; /* the members do not commit by themselves */

    /* The commit index of at least one election timeout ago; UINT64_MAX until there is one. A
     * learner that holds this much keeps pace. commit_sample is its next value. */
    uint64_t commit_then;

    uint64_t commit_sample;
    int64_t commit_sample_us;
    int64_t cut_us;

    /* When `applied` was last sampled. lag_now is that sample, and lag_then the one before, which
     * is between one and two params.lag_us old. While any member is low on space, lag_floor is
     * lag_then, and a member that has applied less does not hold back the commit cut. */
    int64_t lag_us;

    int64_t lag_now;   /* -1: none */
    int64_t lag_then;  /* -1: none */
    int64_t lag_floor; /* -1: not in effect */
};

/* lease.c: whether the leader still leads. Every voter keeps asked_us and backed_us. */
struct lease_state {
    uint64_t round;
    bool open;
    int64_t sent_us;
    int64_t confirmed_us;   /* start of the last round that a quorum answered; 0: none */
    int64_t sure_until_us;  /* no other leader is elected before; 0: not certain */
    int64_t transferred_us; /* when CAMPAIGN was last sent; 0: never */
    int64_t asked_us;       /* follower: the leader's last lease round */
    int64_t backed_us;      /* when a quorum was last known to follow our leader */
};

/* placement.c (rule 7) */
struct placement_state {
    uint64_t own;
    uint32_t streak;
    int64_t unfit_us; /* since when we lead as a donor, desynced or read-only; 0: we do not */
    int64_t tick_us;
    int64_t declined_us; /* when we gave up leadership for a lossy link; 0: never */
    int64_t gap_us;      /* when a leader's heartbeat was last late since then */
    /* Our last transfer to the preferred writer, the plan's version then, and the wait after it. */
    int64_t preferred_us, preferred_wait_us;
    uint32_t preferred_version;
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
    struct epoch announced; /* in our last EPOCH to all peers */
    bool announced_primary;
    int64_t entered_us; /* when this node first announced that epoch */

    /* The node that got our vote in this term to force a primary component; zero: none. Its entries
     * are accepted although their epoch is later than that of our primary component. */
    struct ls_uuid forced_by;

    /* The number of the latest epoch that an operator has overridden with pc.bootstrap. The forced
     * epoch gets a higher number, so that the overridden nodes join it when they return. */
    uint64_t overridden;

    /* The highest epoch that any peer announced while this node had no primary component; a zero
     * UUID: none. It outlasts that peer's connection, so that this node does not revive an epoch
     * which it knows to be superseded. Becoming primary or pc.bootstrap clears it. */
    struct epoch highest;

    bool forcing;              /* the current campaign forces a primary component, */
    struct ls_uuid fetch_from; /* and needs this arbitrator's log; zero: none */
    struct ls_uuid awaited;    /* the arbitrator that was heard at pc.bootstrap; zero: none */
    bool force_failed;         /* the last attempt was refused, or has timed out */
    int64_t answers_due_us;
    int64_t force_until_us; /* forced campaigns are repeated until then; 0: none is wanted */

    /* Until then pc.ignore_quorum and pc.ignore_sb start no forced campaign, because another node
     * campaigns or has newer data. */
    int64_t force_hold_us;
};

/* site.c (rules 49 and 50) */
struct site_withdrawal {
    bool open;
    uint64_t count;
    uint64_t term, index; /* the leader's answer; term 0: none yet */
    int64_t sent_us;
};

struct site_state {
    char switch_to[LS_SITE_SIZE]; /* the site that was asked for; on the leader, */
    uint64_t switch_term;         /* in this term */
    int64_t switch_until_us;
    uint64_t round; /* leader: its question to that site, */
    bool answered;  /* which a node with data has answered */
    struct site_withdrawal withdrawal;
    bool take_over;         /* the forced campaign or the bootstrap in progress is a takeover */
    int64_t start_seqno;    /* the database's */
    uint64_t superseded_by; /* durable; see ls_core_start */
};

/* ddl_recovery.c: this node crashed during a TOI statement (rule 22). */
struct ddl_state {
    bool interrupted;
    bool chosen; /* it is the recovery source, since no node is better */
    int64_t since_us;
};

/* roles.c, on the leader: the change of role that was asked for (rule 48, replicas). */
struct roles_state {
    struct ls_uuid id;
    bool replica;
    uint64_t term;
    int64_t until_us;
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
    int64_t reader_until_us; /* see ls_core_params.reader_idle_us */
    int64_t own_until_us;    /* leader: its followers honour its own lease until then */
    uint64_t round;
    bool open;
    int64_t asked_us;
    struct read_view view;       /* of that round, and of the lease */
    uint64_t granted;            /* the leader's last sent entry; 0: no grant yet */
    uint64_t floor;              /* the same, of the lease that is held */
    int64_t until_us;            /* 0: none is */
    int64_t granted_until_us;    /* leader: when the last lease of a peer ends */
    struct reader_pace own_pace; /* leader */
    int64_t compared_us;         /* leader: the round trip of the peer that asks */
    int64_t leader_rtt_us;       /* follower: its own round trip, as the leader has measured it */
    struct pledge pledge;        /* for this node's own submission */
    uint64_t pledges;            /* the last serial */
};

/* early_commit.c (rule 57, early commit) */
struct early_state {
    uint64_t index;   /* the database may have the entries up to here, committed or not */
    bool running;     /* this process has handed them over, and not an earlier one */
    uint64_t filled;  /* gap.c: no later entry is a filler */
    uint64_t counted; /* the entry whose writers are being counted */
};

/* submit.c: this node's submissions. */
struct submit_state {
    struct window windows[2]; /* small, large */
    uint32_t cancelled;       /* how many of them are cancelled */
    struct own_in_log *own;   /* FIFO ring of OWN_MAX */
    uint32_t own_head;
    uint32_t own_count;
    int64_t bulk_check_us; /* last check for members that lack our large payloads */
    uint64_t sent_term;    /* submissions were (re)sent in this term */
};

/* bulk.c: large payloads (rule 1, replication). */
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

    /* The entry at the database's seqno when this core started; 0: none, or truncated since. After
     * a power cut it can be above `commit`. JOIN then names it, so that the leader checks
     * everything that the database has against its own log. */
    uint64_t data_index;

    uint64_t commit_reported; /* the index of the last LS_ACT_COMMIT */
    uint64_t unwritten;       /* the first entry that a crash of the process may lose; 0: none */
    uint64_t log_held;        /* durable up to here, with sync_majority */
    int64_t applied;          /* see LS_EV_APPLIED */
    uint64_t delivered;       /* certified here */

    /* The first index of the current term in our log; 0: none yet. Counting acknowledgements
     * commits nothing below it (rule 2), and a leader changes no configuration until it is
     * committed (rule 8, one change at a time). */
    uint64_t term_first;

    int64_t cut; /* last one in the log */
    int64_t cut_committed;
    bool awaits_read; /* something waits for the host to read the log (rule 43) */

    /* Three configurations. `committed` is the one at the commit index, and `latest` the one at the
     * end of the log. `old` is the one whose quorum is always needed. It is usually `committed`,
     * but is ahead of it in two cases: a second configuration entry proves that the first is
     * committed (rule 8), and the first configuration of an epoch needs no earlier quorum (rule
     * 17). */
    struct ls_config committed;
    struct ls_config old;
    struct ls_config latest; /* as of `last`, states included */

    /* The last uncommitted configuration entry; 0: none. That entry and all later ones need a
     * quorum of `latest` as well as of `old`. */
    uint64_t pending_index;

    /* Control entries up to here are contained in `committed`, and are skipped when they are
     * appended. It can be ahead of the log, because WELCOME brings the admitting configuration
     * before the entries that lead to it. */
    uint64_t config_index;

    /* The entry that admitted this node with a new log. Its certification index is incomplete up to
     * there, so those write-sets must arrive with their certification results. */
    uint64_t verdicts_upto;

    /* The term of the entry that last admitted this node with a new log, or a higher one. With
     * config_index it stands in for the discarded log in elections, until the new log has caught
     * up; see core_election_on_vote_req(). */
    uint64_t joined_term;

    struct control *controls;
    size_t control_count;
    size_t control_cap;
    bool controls_moved; /* in this step: any of the above changed */

    /* role */
    enum ls_core_role role;
    struct ls_uuid leader_id; /* zero: none known */
    int64_t stepped_us;
    int64_t resumed_us; /* when this process last resumed from a long stall; 0: never */
    int64_t quorum_seen_us;
    struct states states;

    /* Admitted with a new log, or has requested an SST as a learner, and has not submitted a state
     * with complete data yet. It may vote meanwhile (rule 36, a log without a database), but never
     * campaigns. */
    bool awaits_data;

    bool requested_sst;           /* this process has submitted an SST request */
    uint64_t first_term;          /* see ls_core_start */
    struct ls_uuid keep;          /* cluster state UUID of our data; see ls_core_start */
    struct ls_uuid refused_group; /* the last cluster refused for that, as logged */
    bool stores_views;
    struct ls_lineage lineage; /* of the database at the start, until this node is admitted */
    enum ls_data_fate fate;    /* while a WELCOME is handled */
    int64_t leave_us;          /* leaving since then */
    int64_t leave_due_us;
    bool leaves_inconsistent;
    int64_t asked_us; /* last JOIN or LEAVE sent */
    int64_t change_asked_us;
    uint16_t raise_to; /* leader: the format that was asked for, until raise_until_us */
    int64_t raise_until_us;
    struct ls_uuid forget; /* leader: the missing node to forget, until forget_until_us */
    int64_t forget_until_us;
    struct {
        struct ls_key_id own; /* zero without TLS */
        int64_t sent_us;
        struct ls_node_key removal; /* leader: asked for, until removal_until_us */
        int64_t removal_until_us;
    } keys;
    struct ls_plan_request plan_request; /* leader: until plan_until_us */
    int64_t plan_until_us;
    struct ls_uuid evicted[LS_CORE_MAX_EVICTED]; /* not admitted again */
    bool evicted_gone[LS_CORE_MAX_EVICTED]; /* and seen outside the committed configuration since */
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
    struct site_state site;
    struct ddl_state ddl;
    struct roles_state roles;
    struct reads_state reads;
    struct read_lease_state read_lease;
    struct submit_state submit;
    struct bulk_state bulk;
    struct early_state early;
    struct writer_state writer;
    struct writer_lease writer_lease;

    /* actions of this step */
    struct ls_action *actions;
    size_t action_count;
    size_t action_cap;
    struct ls_msg unsent; /* takes the messages of an isolated node; see core_send() */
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

/* Whether this node has been non-primary since its last view. */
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
