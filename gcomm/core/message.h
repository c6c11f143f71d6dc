/* The messages between cores, as values. gcomm/wire encodes them.
 *
 * APPEND and ENTRIES carry entries. In an outgoing message the core names only a range, and the
 * host takes the entries from its log, after it has performed the step's appends. For an incoming
 * one the host decodes them into an array that lives until the step returns. */
#ifndef LS_CORE_MESSAGE_H
#define LS_CORE_MESSAGE_H

#include "gcomm/core/config.h"
#include "gcomm/core/entry.h"
#include "gcomm/core/writer_rule.h"

enum ls_msg_type {
    LS_MSG_APPEND = 1,   /* leader: entries after `prev`, or a heartbeat when none */
    LS_MSG_ACK = 2,      /* the sender holds this term's log up to `pos` */
    LS_MSG_NACK = 3,     /* the entries do not fit: send from pos.index + 1 */
    LS_MSG_VOTE_REQ = 4, /* a candidate asks for a vote, or with `pre` for a pre-vote */
    LS_MSG_VOTE_RESP = 5,
    /* An elected candidate asks for the entries after `pos` (rule 12, election). */
    LS_MSG_FETCH = 6,
    LS_MSG_ENTRIES = 7,   /* the answer to FETCH: the next batch of entries */
    LS_MSG_SUBMIT = 8,    /* origin to leader: order this */
    LS_MSG_HELD = 9,      /* the sender holds this large payload; see bulk.c */
    LS_MSG_READ_REQ = 10, /* rule 25 (causal reads) */
    LS_MSG_READ_RESP = 11,
    LS_MSG_JOIN = 12,     /* asks for admission */
    LS_MSG_WELCOME = 13,  /* admits a node, and says where its log continues */
    LS_MSG_REFUSE = 14,   /* refuses a node, and says why */
    LS_MSG_LEAVE = 15,    /* asks for the sender's removal */
    LS_MSG_CAMPAIGN = 16, /* leadership transfer: campaign now (Raft's TimeoutNow) */
    LS_MSG_EPOCH = 17,    /* the sender's cluster state UUID and epoch (rule 17, epochs) */
    LS_MSG_CHANGE = 18,   /* a member's request; see enum ls_reconfig_kind */
    LS_MSG_SPARE = 19,    /* leader to an arbitrator: how far it may purge its log */
    /* Where the sender's log starts (rule 30, a leader that can serve the IST). */
    LS_MSG_REACH = 20,
    /* How well the sender serves writes (rule 63, the writer). */
    LS_MSG_WRITE_ABILITY = 21,
    LS_MSG_PROMISE = 22, /* rule 64 (the writer's lease) */
};

enum ls_write_ability_flag {
    LS_WRITE_ABILITY_CHECKED = 1,   /* a proxy checks the sender */
    LS_WRITE_ABILITY_LIMITED = 128, /* see ls_core_params */
};
/* The other bits are the sender's ls_sync_grade(). */
#define LS_WRITE_ABILITY_GRADE_SHIFT 1

enum ls_promise_kind {
    LS_PROMISE_ASK = 1,
    LS_PROMISE_GRANT = 2,
    LS_PROMISE_RELEASE = 3,
};

enum ls_vote_flag {
    LS_VOTE_FORCE = 1, /* VOTE_REQ: to force a primary component (rule 17) */
};

enum ls_join_flag {
    /* The sender crashed during a TOI statement (rule 22, interrupted DDL). */
    LS_JOIN_INTERRUPTED_DDL = 1,
    LS_JOIN_AHEAD = 0x20,   /* `lineage.ahead` is set too */
    LS_JOIN_COMMIT = 0x40,  /* `last_commit` is set */
    LS_JOIN_LINEAGE = 0x80, /* `lineage` is set */
};

enum ls_leave_flag {
    LS_LEAVE_INCONSISTENT = 1, /* the sender's data differ */
};

enum ls_welcome_flag {
    LS_WELCOME_DIVERGED = 1, /* the joiner has committed entries that the cluster lacks */
    LS_WELCOME_VOTER = 2,    /* no admission: resets a voter's log, so that it can acknowledge */
    LS_WELCOME_LACKS_COMMIT = 0x40, /* the cluster has another entry in place of `last_commit` */
    LS_WELCOME_LINEAGE = 0x80,      /* `lineage` is set: the answer to LS_JOIN_LINEAGE */
};

/* The node's files when a start first found its database beyond its log (rule 56, a database beyond
 * its log). */
struct ls_ahead {
    uint64_t term; /* of the identity file; 0: there is no such database */
    struct ls_uuid epoch_id;
    struct ls_log_pos last; /* the end of the log */
};

/* What a database without a write-set log records of its history (rule 31, a database without a
 * log). */
struct ls_lineage {
    struct ls_gtid position; /* the storage engine's; zero UUID: there is no such database */
    int64_t view;            /* the last view that the server stored */
    int64_t view_seqno;
    uint32_t count;                   /* 0: that view is unknown */
    uint32_t members[LS_MAX_MEMBERS]; /* hashes of their ids */
    struct ls_ahead ahead;            /* in place of the view */
};

/* Whether the lineage has a view or a term by which a cluster can check the database. */
static inline bool ls_lineage_has_evidence(const struct ls_lineage *l)
{
    return l->count > 0 || l->ahead.term != 0;
}

/* Adds a member of the database's last view. Returns false if there are too many. */
bool ls_lineage_add_member(struct ls_lineage *l, const struct ls_uuid *id);

enum [[nodiscard]] ls_lineage_result {
    LS_LINEAGE_PROVEN = 1,   /* the database continues after the WELCOME's base */
    LS_LINEAGE_AHEAD = 2,    /* the cluster has not reached its seqno */
    LS_LINEAGE_DIVERGED = 3, /* the cluster had another view or term there */
    LS_LINEAGE_BEHIND = 4,   /* it lacks write-sets from before the first log */
    LS_LINEAGE_PURGED = 5,   /* the leader's log starts later */
    LS_LINEAGE_UNRECORDED =
        6, /* the view at its seqno is from before format 3, or its term proves nothing */
    LS_LINEAGE_SKIPPED = 7, /* its seqno is in a gap (rule 58, fillers) */
};

enum ls_reach_flag {
    LS_REACH_OFFERED = 1, /* as the leader, the sender would serve an IST from its log */
};

enum ls_reconfig_kind {
    LS_RECONFIG_WEIGHT = 1,     /* `value` is the weight of `id` from now on */
    LS_RECONFIG_EVICT = 2,      /* evict `id`; zero: lift all evictions */
    LS_RECONFIG_FORMAT = 3,     /* raise the cluster to the format `value` */
    LS_RECONFIG_FORGET = 4,     /* stop expecting the missing node `id` */
    LS_RECONFIG_ROLE = 5,       /* `id` is to be a replica (`value` 1) or a voter */
    LS_RECONFIG_KEY = 12,       /* `key` is the sender's from now on */
    LS_RECONFIG_REMOVE = 13,    /* remove `id` for good, and revoke `key` */
    LS_RECONFIG_SITE = 8,       /* move the votes to the site of the member `id` */
    LS_RECONFIG_SUPERSEDED = 9, /* the epoch `id` was taken over by the generation `value` */
    /* With the version of the plan as `value` (rule 54, the operator's plan): */
    LS_RECONFIG_WRITER = 16,    /* `id` is the preferred writer; zero: none is */
    LS_RECONFIG_TAKE_TURN = 17, /* `id`, the sender, takes the turn to restart if that is free */
    LS_RECONFIG_END_TURN = 18,
    /* The same; `id` is the sender (rule 65, the switch): */
    LS_RECONFIG_TRANSPARENT_ON = 19,
    LS_RECONFIG_TRANSPARENT_OFF = 20,
    /* The same, in the order of enum ls_engine_policy: */
    LS_RECONFIG_ENGINES_CONVERT = 21,
    LS_RECONFIG_ENGINES_REFUSE = 22,
    LS_RECONFIG_ENGINES_KEEP = 23,
};

/* Returns the value of cluster.other_engines that a change asks for; 0: it is another change. */
static inline uint8_t ls_reconfig_other_engines(uint8_t kind)
{
    return kind >= LS_RECONFIG_ENGINES_CONVERT && kind <= LS_RECONFIG_ENGINES_KEEP
               ? (uint8_t)(kind - LS_RECONFIG_ENGINES_CONVERT + 1)
               : 0;
}

struct ls_plan_request {
    uint8_t kind; /* enum ls_reconfig_kind */
    struct ls_uuid id;
    uint32_t version;
};

/* Whether a CHANGE of this kind ends with a key. */
static inline bool ls_reconfig_has_key(uint8_t kind)
{
    return kind == LS_RECONFIG_KEY || kind == LS_RECONFIG_REMOVE;
}

enum ls_append_flag {
    LS_APPEND_META_ONLY = 1, /* the only entry is large, and the receiver holds its payload */
    LS_APPEND_VERDICTS = 2,  /* to learners: the entries carry their certification results */
    LS_APPEND_LEASED = 4,    /* other nodes hold read leases, and all have what leader_held says */
    LS_APPEND_READING = 8,   /* ENTRIES without any: the answer is being read */
};

enum ls_read_flag {
    LS_READ_GRANTED = 1, /* READ_RESP: the leader grants a read lease */
};

enum ls_refuse_reason {
    LS_REFUSE_FULL = 1,      /* LS_MAX_MEMBERS reached */
    LS_REFUSE_DUPLICATE = 2, /* a live member has this uuid */
    LS_REFUSE_HISTORY = 3,   /* the leader's log cannot serve the node: it needs an SST */
    LS_REFUSE_VERSION = 4,
    LS_REFUSE_REMOVED = 5, /* the receiver is no member, and must ask for admission */
    LS_REFUSE_EVICTED = 6, /* the receiver was evicted (evs.evict) */
};

struct ls_msg {
    uint8_t type;  /* enum ls_msg_type */
    uint8_t flags; /* enum ls_append_flag; ACK: ls_ack_flag; VOTE_REQ: ls_vote_flag; JOIN:
                      ls_join_flag; WELCOME: ls_welcome_flag; EPOCH: ls_epoch_flag */
    uint64_t term;
    union {
        struct {
            struct ls_log_pos prev; /* entry before the first one sent */
            uint64_t first;         /* out only: range first..last, empty when last < first */
            uint64_t last;
            uint64_t leader_held; /* what the leader acknowledges itself (P6) */
            uint64_t commit;
            const struct ls_entry *entries; /* in only */
            uint32_t count;                 /* in only */
        } append;                           /* APPEND, ENTRIES */
        struct {
            struct ls_log_pos pos;
            int64_t applied; /* see LS_EV_APPLIED; the commit cut is computed from it */
            uint64_t commit; /* what the sender knows to be committed */
            uint64_t delivered;
        } ack; /* ACK, NACK */
        struct {
            uint8_t pre;
            uint8_t granted;  /* RESP */
            uint8_t transfer; /* REQ: a leadership transfer, so vote although the leader is alive */
            struct ls_log_pos pos; /* the sender's last entry */
            uint64_t commit;
        } vote; /* VOTE_REQ, VOTE_RESP */
        struct {
            struct ls_log_pos pos;
        } fetch;
        struct {
            struct ls_sub_id sub;
            uint64_t low; /* all ids below are settled for the origin */
            uint8_t entry_type;
            uint8_t entry_flags;
            uint32_t size;
            uint64_t payload_hash;
            const void *payload; /* in only, NULL with LS_EF_BIG; out: the host adds it by sub.id */
        } submit;                /* SUBMIT, HELD */
        struct {
            uint64_t round;
            uint64_t index; /* RESP: highest index acknowledged */
        } read;
        struct {
            struct ls_member me;
            struct ls_log_pos pos; /* the sender can continue after it; index 0: no log */
            uint64_t epoch;        /* highest epoch seen */
            uint8_t need_state;    /* it needs an SST whatever its log says */
            struct ls_lineage lineage;
            struct ls_log_pos last_commit; /* its newest committed write-set, or its log's base */
        } join;
        struct {
            uint8_t from_log; /* 1: continue the joiner's log; 0: start a new log after `base` */
            struct ls_log_pos base;
            int64_t base_cut;      /* commit cut in force at base */
            uint64_t joined_index; /* the admitting view; joined_pos has its seqno */
            struct ls_log_pos joined_pos;
            /* As of joined_index; in: lives until the step returns. */
            const struct ls_config *config;
            uint8_t lineage; /* enum ls_lineage_result */
        } welcome;
        struct {
            uint8_t reason; /* enum ls_refuse_reason */
            char text[200];
        } refuse;
        struct {
            struct ls_uuid id;
            uint64_t incarnation;
        } leave;
        struct {
            struct ls_uuid group; /* cluster state UUID */
            uint64_t epoch;
            struct ls_uuid epoch_id;
            uint8_t primary; /* the sender belongs to a primary component */
        } epoch;
        struct {
            uint8_t kind; /* enum ls_reconfig_kind */
            struct ls_uuid id;
            uint32_t value;
            struct ls_key_id key; /* only if ls_reconfig_has_key() */
        } change;
        struct {
            uint64_t index; /* every voter with data holds it, on disk where log.sync says so */
        } spare;
        struct {
            uint64_t index; /* of the position before its oldest entry, */
            int64_t seqno;
            uint32_t age_s; /* and how long ago the log was there */
        } reach;
        uint8_t write_ability; /* enum ls_write_ability */
        struct {
            uint8_t kind;     /* enum ls_promise_kind */
            int64_t asked_us; /* by the writer's clock; GRANT repeats it */
            uint64_t config;  /* the index of the sender's latest configuration */
        } promise;
    } u;
};

enum ls_ack_flag {
    LS_ACK_NONPRIMARY = 1,   /* the sender is non-primary, and needs a new view */
    LS_ACK_NEED_PAYLOAD = 2, /* NACK: send the large entry after `pos` with its payload */
    LS_ACK_UNWILLING = 4,    /* the sender prefers not to lead; see ls_core_params */
    LS_ACK_LOW_ON_SPACE = 8, /* the sender is low on space; see ls_core_params */
    /* The sender has requested an SST, and could vote meanwhile (rule 36, a log without a
     * database). */
    LS_ACK_IN_SST = 16,
    /* The sender wants to be a reader (rule 32, read leases). */
    LS_ACK_READER = 32,
    /* No acknowledgement: `pos` is written, but not synced (rule 57, early commit). */
    LS_ACK_WRITTEN = 64,
    LS_ACK_STALLED = 128, /* see ls_core_params */
};

#endif
