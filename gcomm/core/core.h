/* The ordering core: one pure step function, events in, actions out.
 *
 * A leader replicates a log to a quorum. The normal case is Raft (Ongaro, "Consensus: Bridging
 * Theory and Practice", 2014). The change of leader is Viewstamped Replication Revisited (Liskov,
 * Cowling, 2012, section 4.2): a candidate needs a quorum, not the best log, and adopts the best
 * log among its voters. The code cites the rules of docs/internals/protocol.md by number.
 *
 * The core has no I/O, clock, thread or global. Time is the field `now_us` of an event and never
 * goes back. Randomness comes from the seeded generator. The same events give the same actions.
 *
 * The *host* is the caller: the replication engine, or the simulator. Its duties:
 * - After each ls_core_step(), perform the actions in order and call ls_core_actions_done(), before
 *   the next step. APPEND, TRUNCATE, RESET and PERSIST are performed (PERSIST durably) before any
 *   later SEND leaves the node.
 * - Give the core read access to the log through struct ls_core_log. It shows exactly the appends
 *   performed so far.
 * - Deliver a connection's messages in order or not at all. Report PEER_DOWN when it breaks and
 *   PEER_UP when there is a new one. Only the last messages of a connection may be lost.
 * - Send TICK at least every 20 ms, and FLUSH as the last event of each loop turn. A FLUSH never
 *   appends, so every range that it sends is in the log already.
 * - Make the entries of LS_ACT_EARLY durable before a PERSIST (rule 57, early commit).
 * - Give local submissions the ids that ls_core_next_id() returns. */
#ifndef LS_CORE_CORE_H
#define LS_CORE_CORE_H

#include "gcomm/core/message.h"
#include "gcomm/core/need.h"
#include "gcomm/core/writer_rule.h"

#include <stddef.h>

struct ls_core;

/* How many submissions one origin may have in flight, counted from its oldest. This bounds the
 * leader's window of ids (rule 4, at most once). Large write-sets (rule 1, replication) may take
 * minutes to reach a quorum, so they have a window of their own, with ids from LS_CORE_BIG_ID on,
 * and delay no small one. */
#define LS_CORE_MAX_PENDING 32768
#define LS_CORE_MAX_BIG 2048
#define LS_CORE_BIG_BYTES 65536 /* big_bytes, except in tests */
#define LS_CORE_BIG_ID (UINT64_C(1) << 62)

#define LS_CORE_MAX_EARLY 64 /* the early_window of every node */
/* The least time between two writers. The first one's last answer may be repeated for
 * LS_HEALTH_WRITER_FRESH_US (plugin/health/sampler.h), and it learns of a closed connection late.
 */
constexpr int64_t LS_CORE_HOLD_US = 250'000;
#define LS_CORE_MAX_EVICTED 32
constexpr int64_t LS_CORE_SUSPECT_US = 5'000'000; /* the default of suspect_us, which is Galera's */

/* What follows any advice to force a primary component (rule 17, epochs). */
#define LS_ADVICE_MISSING_NODES                                                                    \
    "Start a missing node only while it can reach the new primary component, or rebuild it "       \
    "first: with their old data, missing nodes can form a second one"

/* Read access to the host's log.
 *
 * entry_get() fills `out`, whose payload is valid until the next action on the log is performed. A
 * write-set's payload may be NULL. It returns false if the log lacks the index, and also if the
 * entry is unreadable. The host then moves the base past that entry or leaves the cluster; until
 * then, a peer that needs the entry waits. */
struct ls_core_log {
    /* The position before the oldest entry. */
    struct ls_log_pos (*base)(void *ctx);
    bool (*entry_get)(void *ctx, uint64_t index, struct ls_entry *out);
    /* The position of the last entry whose seqno is at or below the given one. False: the log does
     * not reach back so far. */
    bool (*find_seqno)(void *ctx, int64_t seqno, struct ls_log_pos *out);
    /* Rule 43 (reading the log for other nodes). True: in this step that read does not wait for the
     * disk. False: the host has begun it, and LOG_READ follows. NULL: no read ever waits. */
    bool (*prepare)(void *ctx, const struct ls_need *need);
    /* find_seqno() without a read, for a purge: the base of that segment. NULL: find_seqno(). */
    bool (*find_segment)(void *ctx, int64_t seqno, struct ls_log_pos *out);
    void *ctx;
};

struct ls_core_params {
    int64_t heartbeat_us; /* leader's idle interval, default 100 ms */
    /* Election timeout: how long the leader may be silent before a follower campaigns. It grows
     * when the leader's messages have been late (rule 13, failure detection). Default 500 ms. */
    int64_t election_min_us;
    int64_t election_max_us; /* upper end of its random part, default 900 ms */
    /* A peer that is silent for longer does not count for the leader's quorum. Default 1.5 s. */
    int64_t quiet_us;
    int64_t suspect_us;  /* evs.suspect_timeout: silence until a view turns non-primary */
    int64_t inactive_us; /* evs.inactive_timeout: only an upper bound of suspect_us */
    uint64_t big_bytes;  /* larger write-sets travel apart (rule 1), default 64 KiB */
    /* A larger entry counts as held only once LOG_WRITTEN covers it (rule 19, sync before
     * acknowledging). Default 0: every entry is written within its step. */
    uint64_t background_bytes;
    uint64_t window_bytes;   /* entries in flight to one peer, default 8 MiB */
    uint32_t window_entries; /* default 8192 */
    uint32_t fetch_entries;  /* of a log that a candidate adopts, in one message; default 512 */
    int64_t cut_interval;    /* seqnos between commit cuts, default 128 */

    /* A member that has applied this many seqnos fewer than the leader does not hold back the
     * commit cut, since its write-sets would fail certification in any case. Default 16384. */
    int64_t lag_limit;

    /* While any member is low on space, the same holds for a member that has not applied what the
     * leader had applied this long ago. Default 5 s. */
    int64_t lag_us;

    /* read.mode=auto: this node is a reader until it has had no use for a lease for this long (rule
     * 32, read leases). Default 0: me.reader stays as it is. */
    int64_t reader_idle_us;

    /* How far any node's database may be ahead of the commit index (rule 58, fillers). It must be
     * equal on all nodes, whatever commit_early is. Default 0: no node commits early. */
    uint32_t early_window;

    /* writer.stall_timeout (rule 63, the writer); the leader's value counts. */
    int64_t writer_stall_us;

    /* pc.tiebreaker_wait: for how long a member that has just started does without the tiebreaker's
     * vote (rule 71). Default 30 s. */
    int64_t tiebreaker_wait_us;

    uint8_t managed;       /* 1: cluster.managed (rule 59, commits under a cluster manager) */
    uint8_t commit_early;  /* 1: commit.early (rule 57) */
    uint8_t sync_majority; /* 1: acknowledge only what LOG_HELD covers (rule 19) */
    /* 1: ack.level=all (rule 24, log.sync and ack.level); the leader's value counts. */
    uint8_t ack_all;
    uint8_t ignore_quorum; /* pc.ignore_quorum: continue with the reachable nodes */
    uint8_t ignore_sb;     /* pc.ignore_sb: continue with exactly half of the weight */
    uint8_t low_on_space;  /* this node is low on memory, or on disk space for the log */
    uint8_t may_differ;    /* a DDL mismatch puts its database in doubt (rules 22 and 33) */
    uint8_t stalled;       /* the leader is to record ls_member.stalled for this node */
    uint8_t unwilling;     /* takes no writes (read_only), so prefers not to lead */
    uint8_t write_ability; /* enum ls_write_ability (rule 63) */
    uint8_t proxy_checked; /* a proxy checks whether this node is the writer */
    uint8_t limited;       /* its server lacks a part of cluster.transparent (rule 63) */
    uint8_t sync_grade;    /* ls_sync_grade() of the log's disk */
    /* cluster.transparent, for a bootstrap without a log (rule 65, the switch). */
    uint8_t transparent;
    uint8_t other_engines; /* cluster.other_engines, likewise */

    /* gmcast.isolate: the core sends and receives nothing. It turns non-primary without the usual
     * timeout, because nothing that it accepted meanwhile could commit. */
    uint8_t isolated;
};

void ls_core_params_default(struct ls_core_params *p);

/* What a core starts from: identity and durable state (rule 16, identity). */
struct ls_core_start {
    struct ls_member me;    /* id, incarnation, weight, name, addresses, site, asks_replica */
    uint64_t term;          /* durable */
    struct ls_uuid vote;    /* durable, zero: none in this term */
    uint64_t superseded_by; /* durable: the last LS_ACT_SUPERSEDED; 0: none */
    /* The lowest term to campaign in after a total outage, derived from the time of day; see
     * next_term() in election.c. 0: any. */
    uint64_t first_term;
    /* Where the core starts to read: the log's base, or a later committed position. */
    struct ls_log_pos base;
    struct ls_log_pos last; /* newest entry, = base when empty */
    /* Entries up to here are known to be committed, for instance because the database has them.
     * base.index if nothing more is known. */
    uint64_t commit;
    /* The database's seqno; -1: unknown. After a power cut it may be ahead of `commit`. */
    int64_t position;
    bool was_early;            /* the database may have entries that are not committed (rule 57) */
    int64_t unlogged_position; /* of a database that the log does not continue; 0: there is none */
    /* This node joins no cluster with another state UUID (rule 35). Zero: it may join any. */
    struct ls_uuid keep;
    /* The database stores its last view, so views are linked (rule 31, a database without a
     * log). */
    bool stores_views;
    struct ls_lineage lineage; /* of a database that the log does not continue */
    const void *context;       /* from ls_core_context_encode() at `base` */
    size_t context_size;       /* 0 when base.index is 0 */
    uint64_t seed;
    struct ls_core_params params;
    struct ls_core_log log;
};

enum ls_core_role {
    LS_ROLE_IDLE = 0,  /* created, neither bootstrapped nor joining */
    LS_ROLE_JOINER,    /* asks for admission, and follows no leader yet */
    LS_ROLE_FOLLOWER,  /* voter or learner of a configuration */
    LS_ROLE_CANDIDATE, /* pre-vote or vote running */
    LS_ROLE_CATCHUP,   /* has a quorum of votes, and fetches the best log */
    LS_ROLE_LEADER,
    LS_ROLE_LEFT, /* has left, was refused or has failed; final */
};

enum ls_event_type {
    LS_EV_TICK = 1,
    LS_EV_BOOTSTRAP, /* start a new epoch with this node as its only member */
    LS_EV_JOIN,      /* look for a component: as a member of the stored configuration, or by JOIN */
    LS_EV_LEAVE,     /* leave the cluster; ends in LS_ACT_LEFT */
    LS_EV_MESSAGE,
    LS_EV_PEER_UP,
    LS_EV_PEER_DOWN,
    LS_EV_ARRIVING,      /* more bytes of a long, still incomplete message have arrived */
    LS_EV_RETRANSMITTED, /* TCP has retransmitted to or from the peer */
    LS_EV_SUBMIT,        /* order this payload (payload borrowed for the step) */
    LS_EV_CANCEL,        /* cancel a local submission; if sent, it may still be ordered */
    LS_EV_PAYLOAD_HELD,  /* a large payload of another origin is complete here */
    LS_EV_LOG_HELD,      /* the log is durable up to index (only with sync_majority) */
    LS_EV_DELIVERED,     /* certified up to index: the results are known */
    LS_EV_APPLIED,       /* min(applied seqno, last_seen of unfinished local submissions) */
    LS_EV_READ,          /* rule 25 (causal reads): answer with LS_ACT_READ_READY */
    LS_EV_PARAMS,        /* options changed */
    LS_EV_FORCE_PRIMARY, /* pc.bootstrap: force a primary component (rule 17) */
    LS_EV_WEIGHT,        /* pc.weight: the quorum weight of this node from now on */
    LS_EV_EVICT,         /* evict this member; zero: lift all evictions */
    /* A leader sends no entry from index on (rule 69, beats); 0: it sends all. */
    LS_EV_FLUSH,
    /* Rule 27 (versions); nothing happens unless every member supports it now. */
    LS_EV_RAISE_FORMAT,
    /* About once a second; without it the node takes no part in rule 30 (a leader that can serve
     * the IST). */
    LS_EV_REACH,
    /* The log is written up to index. Reported from an entry above background_bytes on, until it
     * covers the last entry. */
    LS_EV_LOG_WRITTEN,
    LS_EV_FORGET,   /* stop expecting this missing node (rule 40, expected and missing nodes) */
    LS_EV_LOG_READ, /* a read that prepare() began has ended (rule 43) */
    /* node.key is this node's from now on (rule 52, removed nodes and revoked keys). */
    LS_EV_KEY,
    LS_EV_REMOVE, /* see ls_trust_remove() */
    /* Make a member a replica or a voter, if that is possible now (rule 48, replicas). */
    LS_EV_ROLE,
    /* Prefer a writer, or take or end this node's turn to restart (rule 54, the operator's
     * plan). */
    LS_EV_PLAN,

    /* Move the votes to this member's site (rule 49, switchover); zero: withdraw that. */
    LS_EV_SWITCH_SITE,
    LS_EV_TAKE_OVER, /* force a primary component in place of a lost site (rule 50, takeover) */
    /* Whether this node stays out of elections from now on (rule 74, one cluster of a name). */
    LS_EV_ABSTAIN,
    /* An arbitrator has refused this peer's admission, to keep its commits (rule 35). */
    LS_EV_DECLINED,
};

struct ls_event {
    uint8_t type; /* enum ls_event_type */
    int64_t now_us;
    union {
        struct {
            struct ls_uuid group; /* cluster state UUID: new, or the database's */
            int64_t seqno;        /* continue after it; 0 with a new UUID */
            uint16_t format;      /* unless the log has this cluster's; 0: the newest */
            uint8_t take_over;    /* in place of a lost site (rule 50) */
            /* Or NULL. The last configuration of a joiner that has lost its log (rule 55, restart
             * after lost logs). */
            const struct ls_config *former;
        } bootstrap;
        struct {
            uint8_t need_state; /* ask for an SST whatever the log says */
            /* It may become the recovery source (rule 22, interrupted DDL). */
            uint8_t interrupted_ddl;
            /* Not zero: this arbitrator has newer commits than a node that was to bootstrap. The
             * node forces a primary component with them, or leaves (rule 36, a log without a
             * database). */
            struct ls_uuid fetch_from;
            uint8_t take_over; /* with fetch_from: as for a bootstrap */
        } join;
        struct {
            struct ls_uuid from;
            const struct ls_msg *msg;
            /* APPEND of a large entry without its payload: the host has that, buffered or as a
             * local submission. */
            bool payload_here;
            bool unvetted; /* JOIN: the allow list has not passed this connection yet */
        } message;
        struct {
            struct ls_uuid from;
            uint8_t type; /* enum ls_msg_type */
        } arriving;
        struct {
            struct ls_uuid peer;
            uint64_t incarnation;
            uint8_t unreachable; /* PEER_DOWN: reconnecting failed as well (rule 13) */
            uint16_t format;     /* PEER_UP: the newest that it supports; 0: unknown */
        } peer;
        struct {
            uint64_t id; /* rises by one each time */
            uint8_t entry_type;
            bool early; /* the server can commit it early */
            uint32_t size;
            uint64_t payload_hash;
            const void *payload;
        } submit; /* also CANCEL, which uses only the id */
        struct {
            struct ls_sub_id sub;
            uint32_t size;
            uint64_t payload_hash;
        } held;
        struct {
            uint64_t archived; /* entries up to here are kept only for other nodes' IST */
            uint32_t age_s;    /* of the log's base */
        } reach;
        struct {
            struct ls_uuid id;
            bool replica;
        } role;
        uint64_t index; /* LOG_HELD, DELIVERED */
        int64_t seqno;  /* APPLIED */
        uint64_t token; /* READ */
        struct ls_plan_request plan;
        struct ls_core_params params;
        struct ls_node_key node; /* KEY, REMOVE */
        uint8_t weight;          /* WEIGHT */
        uint16_t format;         /* RAISE_FORMAT */
        bool abstains;           /* ABSTAIN */
        bool inconsistent;       /* LEAVE: that is why */
        struct ls_uuid id;       /* EVICT, FORGET, RETRANSMITTED, SWITCH_SITE, DECLINED */
    } u;
};

enum ls_action_type {
    LS_ACT_APPEND = 1, /* write this entry at the end of the log */
    LS_ACT_TRUNCATE,   /* drop entries from index on */
    LS_ACT_RESET,      /* discard the whole log, and start after `base` with this context */
    LS_ACT_PERSIST,    /* make term and vote durable, now */
    LS_ACT_SEND,
    LS_ACT_SEND_PAYLOAD, /* send a local large payload on the bulk connection */
    LS_ACT_COMMIT,       /* everything up to index is committed: deliver it */
    /* This node is admitted; says whether its log continues or starts again. It precedes every
     * COMMIT of this membership. */
    LS_ACT_WELCOME,
    /* Quorum is lost: show a view of the reachable members. The outcome of the submissions in
     * flight is unknown (rule 5, unknown is not failed). */
    LS_ACT_NONPRIMARY,
    LS_ACT_PRIMARY,      /* information: primary again; the view follows in the log */
    LS_ACT_READ_READY,   /* wait until index is delivered and applied */
    LS_ACT_READ_FAILED,  /* not primary */
    LS_ACT_REJECTED,     /* this submission will never be ordered (not primary, or cancelled) */
    LS_ACT_DROP_PAYLOAD, /* a buffered large payload is no longer needed: free it */
    /* This node is out of the cluster; the text says why. Level ERROR: this process has failed. */
    LS_ACT_LEFT,
    LS_ACT_ROLE, /* information: role, term, leader changed */
    LS_ACT_LOG,  /* a line for the error log */
    /* Make durable, now, that a takeover of this ls_epoch_rank() has left this node behind. */
    LS_ACT_SUPERSEDED,
    /* Rule 57: certify and apply up to index. Until COMMIT covers an entry, do not store its
     * certification result, report it as delivered, or tell a client that it has succeeded. */
    LS_ACT_EARLY,
    /* The database has entries that the following TRUNCATE or RESET drops: invalidate it durably.
     */
    LS_ACT_INVALIDATE,
};

/* What becomes of the database when the log is reset (rule 31). */
enum ls_data_fate {
    LS_DATA_UNDECIDED = 0, /* the host decides by its position */
    LS_DATA_CONTINUED,     /* it lacks no write-set up to the base, even if its seqno is lower */
    LS_DATA_REPLACED, /* its seqno fits the new log, but proves nothing: the host must invalidate it
                         durably before the reset, and receive an SST */
};

struct ls_action {
    uint8_t type; /* enum ls_action_type */
    union {
        struct {
            /* Without entry.payload, the host takes the buffered large payload of entry.sub, or
             * that of the local submission entry.sub.id. */
            struct ls_entry entry;
        } append;
        uint64_t index; /* TRUNCATE, COMMIT, EARLY */
        struct {
            struct ls_log_pos base;
            const void *context; /* owned by the core until actions_done */
            size_t context_size;
            /* The database has commits that the cluster lacks, so it is no part of the new history,
             * whatever its seqno. */
            uint8_t diverged;
            uint8_t fate; /* enum ls_data_fate */
        } reset;
        struct {
            uint64_t term;
            struct ls_uuid vote;
        } persist;
        struct {
            struct ls_uuid to;
            struct ls_msg msg;
        } send;
        struct {
            struct ls_uuid to;
            uint64_t id;
        } send_payload;
        struct {
            uint8_t from_log;
            uint8_t fate; /* enum ls_data_fate */
            struct ls_log_pos base;
            int64_t base_cut;
            struct ls_log_pos joined;
            const struct ls_config *config; /* owned by the core until actions_done */
        } welcome;
        struct {
            const struct ls_config *config; /* reachable members; until actions_done */
        } nonprimary;
        struct {
            uint64_t token;
            uint64_t index;
            bool leased; /* READY: no other node was asked */
        } read;
        uint64_t id;          /* REJECTED */
        uint64_t rank;        /* SUPERSEDED */
        struct ls_sub_id sub; /* DROP_PAYLOAD */
        struct {
            uint8_t role;
            uint64_t term;
            struct ls_uuid leader; /* zero: none known */
        } role;
        struct {
            uint8_t level; /* enum ls_logger_level */
            char text[400];
        } log; /* LOG, LEFT */
    } u;
};

/* Creates a core. Returns NULL if `start` is inconsistent or memory runs out; err says which. */
struct ls_core *ls_core_create(const struct ls_core_start *start, struct ls_error *err);
void ls_core_destroy(struct ls_core *core);

/* Handles one event. It never blocks and never fails: a problem becomes a LOG action. */
void ls_core_step(struct ls_core *core, const struct ls_event *event);
/* Returns the id of the next SUBMIT with such a payload, or 0 if too many of its kind are in
 * flight. */
uint64_t ls_core_next_id(const struct ls_core *core, uint8_t entry_type, uint64_t size);

/* Returns the actions of the last step, valid until ls_core_actions_done(). */
const struct ls_action *ls_core_actions(const struct ls_core *core, size_t *count);
/* Discards the actions of the last step, once the caller has performed them. */
void ls_core_actions_done(struct ls_core *core);

/* Encodes the *context*: the configurations and the commit cut after the last appended entry. The
 * log stores it at the head of a segment, so that a core can start from there.
 *
 * Returns its size, or 0 if buf is too small (LS_CORE_CONTEXT_MAX is always enough). It also
 * returns 0 until the actions of a step that changed the context are done; the log then postpones
 * the new segment. */
#define LS_CORE_CONTEXT_MAX (64 + 2 * LS_CONFIG_MAX_BYTES)
size_t ls_core_context_encode(const struct ls_core *core, void *buf, size_t size);

/* Returns the commit cut in force where the log of this context starts; 0 for an empty or unknown
 * one. */
int64_t ls_core_context_cut(const void *context, size_t size);
/* Returns the cluster state UUID of a context; zero for an empty or unknown one. */
struct ls_uuid ls_core_context_group(const void *context, size_t size);
/* Gets the latest configuration of a context. Returns false for an empty or unknown one. */
bool ls_core_context_config(const void *context, size_t size, struct ls_config *out);
/* Writes a context with only this encoded configuration, for a copy of the log that begins inside a
 * segment. No node can start from it. Returns its size, or 0 if buf is too small. */
size_t ls_core_context_for_readers(const void *config, size_t config_size, void *buf, size_t size);

/* For status, tests and oracles; cheap, no copies. */
struct ls_core_status {
    uint8_t role;
    uint64_t term;
    struct ls_uuid leader;
    struct ls_log_pos last;
    uint64_t commit;
    bool primary;                /* as last reported to the server */
    bool replica;                /* by its log, or else by its option */
    bool forcing;                /* an attempt to force a primary component is running */
    bool may_force;              /* it could force one */
    bool force_failed;           /* the last one was refused or has timed out, as logged */
    bool majority;               /* a quorum was heard within quiet_us, or the leader was */
    bool in_touch;               /* the same within two and a half heartbeats */
    int64_t unbacked_us;         /* time since a quorum was known to follow our leader */
    int64_t cut;                 /* in the log up to last */
    uint32_t pending;            /* own submissions not yet committed */
    size_t buffered;             /* large payloads that this node tracks */
    bool read_lease;             /* this node holds one (rule 32) */
    bool split_brain;            /* another primary component has this cluster's name */
    bool superseded;             /* it knows of a takeover that its log lacks (rule 50) */
    const char *switching_to;    /* of a switchover whose entry or withdrawal is open; or "" */
    uint64_t switch_withdrawals; /* how many this node has begun (rule 49) */
    int64_t database_seqno;      /* as far as the core knows; it may be beyond the log */
    int64_t leader_since_us;     /* leader: when it was elected */
    int64_t sure_until_us;       /* leader: no other is elected before; 0: not certain */
    int64_t writer_until_us; /* no other node answers as the writer before; 0: this one may not */
    const struct ls_appointment *writer; /* as committed */
    struct ls_writer_moves moves;
    int64_t behind_us;              /* for how long this log has lacked committed entries */
    const struct ls_config *config; /* in force, uncommitted included */
    const struct ls_config *old;    /* its quorum is needed too, until `config` is committed */
    const struct ls_uuid *evicted;  /* nodes that are not admitted (evs.evict) */
    uint32_t evicted_count;         /* at most LS_CORE_MAX_EVICTED */
};
void ls_core_get_status(const struct ls_core *core, struct ls_core_status *out);

/* Returns the first broken invariant as source text, or NULL. Tests call it between steps. */
const char *ls_core_check_invariants(const struct ls_core *core);

/* Gets the committed configuration without the members that have been silent for suspect_us: the
 * members of a non-primary view. */
void ls_core_get_seen(struct ls_core *core, struct ls_config *out);

/* Whether the node is connected, and was heard within suspect_us. */
bool ls_core_sees(struct ls_core *core, const struct ls_uuid *id);

/* Whether this peer's JOIN would count only once the allow list has passed its connection. */
bool ls_core_needs_vetting(const struct ls_core *core, const struct ls_uuid *id);

/* Whether this peer's answer is about to be late. Only then is LS_EV_RETRANSMITTED urgent. */
bool ls_core_awaits_answer(struct ls_core *core, const struct ls_uuid *id);

/* Whether this node and the connected peers that the host reaches are no quorum, and no option lets
 * them continue without one. */
bool ls_core_is_minority(struct ls_core *core, bool (*reaches)(void *ctx, const struct ls_uuid *id),
                         void *ctx);

/* Returns a member that keeps the cluster from being raised to this format, or NULL. It is valid
 * until the next step. *supports is its newest format, or 0 if it is not connected. */
const struct ls_member *ls_core_format_obstacle(struct ls_core *core, uint16_t format,
                                                uint16_t *supports);

/* Returns how long ago a node may have left, and still rejoin by IST now (rule 30). */
uint32_t ls_core_ist_window_s(const struct ls_core *core);

/* Whether this node knows if a proxy checks that member (rule 63), which takes a few seconds after
 * its start. id NULL: this node. */
bool ls_core_is_proxy_checked(const struct ls_core *core, const struct ls_uuid *id, bool *checked);

/* Returns the seqno that a member has reported as applied, or -1 if that is unknown. Only the
 * leader knows it. */
int64_t ls_core_member_applied(const struct ls_core *core, const struct ls_uuid *id);

/* Returns the lowest index that other nodes may still need from this log, and that must not be
 * purged.
 *
 * A host that is low on disk space passes `min_match`: a member that has acknowledged less is not
 * counted, unless the quorum needs it. The cluster would otherwise soon wait for that member (P4),
 * which can receive an SST instead. 0: all members count. */
uint64_t ls_core_needed_index(const struct ls_core *core, uint64_t min_match);

/* Rule 32, for readers on other threads: the index with which LS_EV_READ would be answered at once.
 * That holds until the time `until_us`, and until an action of the next step is performed. */
struct ls_leased_read {
    uint64_t index;
    int64_t until_us; /* 0: a read needs the event */
};
struct ls_leased_read ls_core_leased_read(const struct ls_core *core);

/* Returns the last index that may reach the database now, even if later ones are committed (rule
 * 60, a returning quorum can lead). Returns UINT64_MAX if there is no such limit. */
uint64_t ls_core_delivery_limit(const struct ls_core *core);

/* Returns the committed index that every node which a cluster manager could bootstrap has on disk
 * (rule 59). It can fall: it is 0 while such a node is missing or has no complete data. */
uint64_t ls_core_held_everywhere(const struct ls_core *core);

#endif
