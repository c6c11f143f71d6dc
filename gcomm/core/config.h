/* Members of the cluster as the log knows them, and the codecs of the payloads of control entries.
 *
 * Every payload starts with a version byte. Decoders take bytes from peers and disks: they check
 * every count and never assert. */
#ifndef LS_CORE_CONFIG_H
#define LS_CORE_CONFIG_H

#include "wsrep/base/cursor.h"
#include "wsrep/base/error.h"
#include "wsrep/base/key_id.h"
#include "wsrep/base/uuid.h"

#include <stdint.h>

/* The cluster formats that this release writes (rule 27, versions): its own, and that of the
 * release before. Older ones are only decoded. Read docs/internals/formats.md before you add one.
 */
#define LS_RECORD_FORMAT 11
#define LS_RECORD_FORMAT_LOWEST 10
/* The gate of all that format 11 adds. The release that introduces 12 deletes it. */
#define LS_FORMAT_11 11
/* The first with ls_cluster_plan.transparent_since. Only decoders need it, of the log and of an
 * archive. */
#define LS_FORMAT_TRANSPARENT 8

#define LS_MAX_MEMBERS 32
#define LS_MAX_REMOVED 128
#define LS_NAME_SIZE 65      /* node name and NUL: Linux has no longer host names */
#define LS_NAME_CUT_MIN 61   /* a longer one was cut to this or more, between two characters */
#define LS_INCOMING_SIZE 256 /* client address and NUL */
#define LS_ADDR_SIZE 264     /* replication address "host:port" and NUL; DNS names have up to 253 */
#define LS_SITE_SIZE 33      /* name of a site and NUL */
#define LS_SITE_DEFAULT "default" /* how the site "" is shown and named */

enum ls_member_role {
    LS_MEMBER_LEARNER = 0, /* in the server's view, but counts for no quorum (rule 9, learners) */
    LS_MEMBER_VOTER = 1,
};

/* The numbers are those of the wsrep API's member status. */
enum ls_node_state {
    /* Not met since a total outage; if it runs, it reports its state again. */
    LS_NODE_UNDEFINED = 0,
    LS_NODE_JOINER = 1,
    LS_NODE_DONOR = 2, /* donating or desynced */
    LS_NODE_JOINED = 3,
    LS_NODE_SYNCED = 4,
    LS_NODE_ERROR = 5,
};

/* Whether a member in this state has complete data, as far as the cluster knows. */
static inline bool ls_node_is_full(uint8_t state)
{
    return state >= LS_NODE_DONOR && state <= LS_NODE_SYNCED;
}

/* Whether a member's state report takes effect. SYNCED does so only from JOINED: the member may
 * have become a donor or desynced before its report was ordered. */
static inline bool ls_node_state_counts(uint8_t now, uint8_t reported)
{
    return reported != LS_NODE_SYNCED || now == LS_NODE_JOINED;
}

struct ls_member {
    struct ls_uuid id;
    uint64_t incarnation;
    uint8_t role;      /* enum ls_member_role */
    uint8_t state;     /* enum ls_node_state */
    uint8_t weight;    /* quorum weight, pc.weight, 0 to 255 */
    uint8_t segment;   /* gmcast.segment */
    uint8_t no_data;   /* 1: an arbitrator */
    uint8_t stateless; /* 1: never a donor, gcs.stateless */
    uint8_t reader;    /* 1: may hold a read lease (rule 32, read leases) */
    /* 1: a voter that is still receiving its SST (rule 36, a log without a database). */
    uint8_t early_vote;
    /* 1: it is missing when it is no member any more (rule 40, expected and missing nodes). */
    uint8_t expected;
    uint8_t replica;       /* 1: it stays a learner, and takes no writes (rule 48) */
    uint8_t stays_replica; /* 1: a replica also while its site is the primary one */
    uint8_t asks_replica;  /* 1: node.role=replica, whatever its role is */
    uint8_t stalled;       /* 1: its applying or its commits are stalled (rule 14) */
    uint8_t proto_app;     /* highest application protocol of its server */
    uint64_t joined_index; /* log index of the configuration entry that (re)admitted it */
    char name[LS_NAME_SIZE];
    char incoming[LS_INCOMING_SIZE];
    char addr[LS_ADDR_SIZE];
    char site[LS_SITE_SIZE]; /* node.site; "": the default site */
};

/* Whether the member votes, and has a database unless its process has lost it since. */
static inline bool ls_member_votes_with_data(const struct ls_member *m)
{
    return m->role == LS_MEMBER_VOTER && !m->no_data &&
           (!m->early_vote || ls_node_is_full(m->state));
}

/* Identifies a view, so that it can be compared with the one that a database has stored (rule 31, a
 * database without a log). */
struct ls_view_link {
    int64_t view;
    int64_t seqno;
    uint32_t count;   /* of its members; 0: the view is unknown */
    uint32_t witness; /* the hash of one member's id */
    uint64_t sum;     /* of all those hashes */
    uint8_t imported; /* it is in no log: the bootstrap node's database had it */
};

enum ls_absence {
    LS_ABSENCE_NONE = 0,    /* it is not missing: another member has taken its place */
    LS_ABSENCE_STOPPED = 1, /* it asked to leave */
    LS_ABSENCE_FAILED = 2,  /* it crashed, or became unreachable */
    LS_ABSENCE_EVICTED = 3,
    LS_ABSENCE_OUTAGE = 4,       /* it has not returned since the cluster was restarted */
    LS_ABSENCE_INCONSISTENT = 5, /* it asked to leave, because its data differ */
};

/* A node that the cluster expects, and that is no member (rule 40), as it was last. */
struct ls_missing {
    struct ls_uuid id;
    uint8_t absence; /* enum ls_absence */
    uint8_t votes;   /* 1: it failed as a voter of this epoch, and may be the tiebreaker */
    uint8_t weight;
    uint8_t no_data;
    uint8_t replica;
    uint8_t stays_replica;
    uint8_t asks_replica;
    char name[LS_NAME_SIZE];
    char addr[LS_ADDR_SIZE];
    char site[LS_SITE_SIZE];
};

struct ls_node_key {
    struct ls_uuid id;
    struct ls_key_id key;
};

/* Rule 52 (removed nodes and revoked keys); see trust.h. */
struct ls_trust {
    uint32_t count, removed_count;
    struct ls_node_key nodes[LS_MAX_MEMBERS];   /* of members and missing nodes that use TLS */
    struct ls_node_key removed[LS_MAX_REMOVED]; /* the oldest first; either half may be zero */
};

/* What the operator has asked for (rule 54, the operator's plan). */
struct ls_cluster_plan {
    uint32_t version; /* rises with each change; 0: there has been none */
    /* The preferred writer; "": none. A name, so that it holds for a rebuilt node too. */
    char writer[LS_NAME_SIZE];
    struct ls_uuid turn;       /* the node that may restart now; zero: none */
    uint64_t turn_incarnation; /* its incarnation when it took the turn */
    /* The seqno of the view that turned cluster.transparent on (rule 65, the switch); 0: it is
     * off. */
    int64_t transparent_since;
    uint8_t other_engines; /* enum ls_engine_policy (rule 65) */
};

/* Why the writer has moved. The numbers are in the log. */
enum ls_move_reason {
    LS_MOVE_NONE = 0,
    LS_MOVE_FIRST = 1,  /* of this epoch */
    LS_MOVE_RAISED = 2, /* it led when an earlier release raised the cluster to format 8 */
    LS_MOVE_FAILED = 3,
    LS_MOVE_STOPPED = 4,
    LS_MOVE_REFUSED = 5,
    LS_MOVE_DRAINED = 6,
    LS_MOVE_STALLED = 7,
    LS_MOVE_PREFERRED = 8,
    LS_MOVE_UNCHECKED = 9,
    LS_MOVE_LIMITED = 10,
};
#define LS_MOVE_MAX LS_MOVE_LIMITED

/* The writer, and its last move (rule 63, the writer). It stays named after a failure, until it has
 * a successor. */
struct ls_appointment {
    uint64_t number;   /* rises with each move; 0: there has been none */
    struct ls_uuid id; /* zero: none in this epoch */
    uint64_t incarnation;
    uint8_t reason; /* enum ls_move_reason */
    char name[LS_NAME_SIZE];
    char former[LS_NAME_SIZE];
};

/* Whether this process of the member is the appointed writer. */
static inline bool ls_appointment_names(const struct ls_appointment *a, const struct ls_member *m)
{
    return ls_uuid_equal(&a->id, &m->id) && a->incarnation == m->incarnation;
}

/* A takeover (rule 50, takeover) raises the epoch to the next multiple of this. The quotient is the
 * epoch's *generation*. */
#define LS_EPOCH_LEAP 1000000
/* An epoch that continues a log begins its id with as many bytes of the one
 * before. A bootstrap without a log counts epochs from 1 again, so generations are compared only
 * within such a family. */
#define LS_EPOCH_FAMILY_BYTES 4

/* Returns an epoch's family and generation in one number, with the generation in the lower half. */
uint64_t ls_epoch_rank(uint64_t epoch, const struct ls_uuid *epoch_id);
/* Whether `a` is of a takeover that `b` lacks. */
bool ls_rank_supersedes(uint64_t a, uint64_t b);

struct ls_takeover {
    int64_t seqno; /* the last one that it kept, */
    uint32_t from; /* of this generation */
};

/* Returns the last seqno that the takeover is known to have kept of a history with this rank, or
 * 0. */
static inline int64_t ls_takeover_kept(const struct ls_takeover *t, uint64_t rank)
{
    return t->from == (uint32_t)rank ? t->seqno : 0;
}

/* The members of the cluster, from the log entry that holds this configuration on. */
struct ls_config {
    struct ls_uuid group; /* the cluster state UUID */
    uint64_t epoch;       /* rises with each bootstrap of the history (rule 17, epochs) */
    struct ls_uuid epoch_id;
    int64_t view;         /* number of the last server view; 1 is the first of a history */
    uint8_t is_view;      /* this entry is a view that the server sees (and takes a seqno) */
    uint8_t is_bootstrap; /* first of its epoch */
    uint16_t format;      /* the cluster format (rule 27) */
    int64_t view_seqno;   /* of the last server view; 0: not recorded, as before format 3 */
    struct ls_view_link previous; /* the view before that; only with view_seqno */
    /* ls_site_name() of the site to which the votes were last moved. A node that is new in another
     * site is admitted as a replica. "": they never were. */
    char primary_site[LS_SITE_SIZE];
    struct ls_takeover takeover; /* the last one; only with primary_site */
    struct ls_cluster_plan plan;
    struct ls_appointment writer;
    uint32_t count;
    struct ls_member members[LS_MAX_MEMBERS];  /* sorted by id */
    uint32_t missing_count;                    /* with count, at most LS_MAX_MEMBERS */
    struct ls_missing missing[LS_MAX_MEMBERS]; /* the oldest first */
    struct ls_trust trust;
};

/* Whether an earlier release has stored this configuration, in a format that is only decoded. */
static inline bool ls_config_is_outdated(const struct ls_config *c)
{
    return c->count > 0 && c->format < LS_RECORD_FORMAT_LOWEST;
}

struct ls_member_state {
    struct ls_uuid id;
    uint64_t incarnation;
    uint8_t state; /* enum ls_node_state */
    /* With DONOR, 1: desynced by the user, without an SST. With JOINED, 1: the desync has ended,
     * but an SST is still in progress. */
    uint8_t desynced;
    int64_t seqno; /* position the member reports */
};

/* Largest encoding of a configuration. A missing node takes less than a member. */
#define LS_CONFIG_MAX_BYTES                                                                        \
    (180 + LS_NAME_SIZE + sizeof(struct ls_appointment) + sizeof(struct ls_trust) + LS_SITE_SIZE + \
     LS_MAX_MEMBERS * (64 + LS_NAME_SIZE + LS_INCOMING_SIZE + LS_ADDR_SIZE + LS_SITE_SIZE))

/* Encodes a configuration. Like the other encoders here, it returns false if the writer is too
 * small. */
bool ls_config_encode(const struct ls_config *c, struct ls_writer *w);
enum ls_rc ls_config_decode(const void *data, size_t size, struct ls_config *out,
                            struct ls_error *err);
bool ls_member_state_encode(const struct ls_member_state *s, struct ls_writer *w);
enum ls_rc ls_member_state_decode(const void *data, size_t size, struct ls_member_state *out,
                                  struct ls_error *err);
bool ls_cut_encode(int64_t cut, struct ls_writer *w);
enum ls_rc ls_cut_decode(const void *data, size_t size, int64_t *out, struct ls_error *err);

/* Encodes one member, for a configuration or a message. */
bool ls_member_encode(const struct ls_member *m, struct ls_writer *w);
bool ls_member_decode(struct ls_reader *r, struct ls_member *out);

/* Returns the member with this id, or NULL. */
const struct ls_member *ls_config_find(const struct ls_config *c, const struct ls_uuid *id);
/* Returns that member's place in `members`, or -1. */
int ls_config_index_of(const struct ls_config *c, const struct ls_uuid *id);

/* Adds a member, and keeps the order. Returns false if it is there already, or the configuration is
 * full. */
bool ls_config_add(struct ls_config *c, const struct ls_member *m);
/* Removes a member. Returns false if it was not there. */
bool ls_config_remove(struct ls_config *c, const struct ls_uuid *id);

/* Whether this member or missing node is a replica. */
bool ls_config_is_replica(const struct ls_config *c, const struct ls_uuid *id);
/* Whether any member or missing node with this name is a replica. */
bool ls_config_names_replica(const struct ls_config *c, const char *name);
/* Counts the members that are no replicas. */
uint32_t ls_config_count_without_replicas(const struct ls_config *c);
/* Counts the members and missing nodes that are neither arbitrators nor replicas. */
uint32_t ls_config_databases(const struct ls_config *c);
/* Returns the sum of the voters' weights. */
uint32_t ls_config_weight(const struct ls_config *c);
/* Returns the votes that count for a quorum: the weights, or one for each voter if all weights are
 * zero. A cluster whose weights were all set to zero by mistake thus still has quorum. */
uint32_t ls_config_votes(const struct ls_config *c);
/* Returns one member's share of those votes. `weight` is ls_config_weight(). */
uint32_t ls_member_votes(const struct ls_member *m, uint32_t weight);
/* Returns the missing node that decides a tie of those votes (rule 71, the tiebreaker), or NULL.
 * Its one vote is not among them: half of them and that one are more than half. */
const struct ls_missing *ls_config_tiebreaker(const struct ls_config *c);
bool ls_config_is_tiebreaker(const struct ls_config *c, const struct ls_uuid *id);

/* Reads the name of a site as a user writes it: letters, digits, '.', '_' and '-', in any case. The
 * result is in lower case, and empty for the default site. False: it is no such name. */
bool ls_site_parse(const char *text, char site[LS_SITE_SIZE]);
/* Returns the site's name for display, which is LS_SITE_DEFAULT for "". */
const char *ls_site_name(const char *site);

/* Returns the state's name as wsrep_local_state_comment has it, such as "Donor/Desynced". */
const char *ls_node_state_text(uint8_t state);
/* Returns the state's name in capitals, such as "DONOR". */
const char *ls_node_state_name(enum ls_node_state s);

#endif
