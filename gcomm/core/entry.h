/* One entry of the replicated log, and its chain hash.
 *
 * The log index counts everything; the wsrep seqno counts only what the server sees (rule 3).
 * Each entry stores the seqno in force after it, and LS_EF_SEQNO records whether it took that
 * number itself. */
#ifndef LS_CORE_ENTRY_H
#define LS_CORE_ENTRY_H

#include "wsrep/base/hash.h"
#include "wsrep/base/uuid.h"

#include <stdint.h>

enum ls_entry_type {
    LS_ENTRY_NOOP = 1,        /* opens a leader's term; payload: none, origin = leader */
    LS_ENTRY_WRITESET = 2,    /* transaction, fragment or TOI; payload: wsrep/writeset bytes */
    LS_ENTRY_CONFIG = 3,      /* members changed; payload: struct ls_config */
    LS_ENTRY_STATE = 4,       /* a member's state changed; payload: struct ls_member_state */
    LS_ENTRY_SST_REQUEST = 5, /* a joiner requests an SST; payload: opaque to the core */
    LS_ENTRY_CUT = 6,         /* commit cut; payload: i64 seqno */
    LS_ENTRY_RECORD = 7,      /* what a node tells all nodes; payload: see the next enum */
};

/* The first payload byte of an LS_ENTRY_RECORD. The numbers are in the log. The rest of the payload
 * is opaque to the core; plugin/records/entry.h decodes it. */
enum ls_record_kind {
    LS_RECORD_KIND_VOTE = 1,      /* rule 26 (votes on errors) */
    LS_RECORD_KIND_CLEARANCE = 2, /* rule 29 (held statements) */
    LS_RECORD_KIND_OUTCOME = 3,   /* rule 33 (outcomes of DDL) */
    LS_RECORD_KIND_DIGESTS = 4,   /* rule 47 (comparison of definitions) */
    LS_RECORD_KIND_SURVEY = 5,    /* the nodes compare a table before an ALTER TABLE */
    LS_RECORD_KIND_BUILD = 6,     /* rule 62 (long DDL is built ahead) */
    LS_RECORD_KIND_LOCK = 7,      /* rule 66 (named locks) */
    LS_RECORD_KIND_SEQUENCE = 8,  /* rule 67 (sequences) */
};

enum ls_entry_flag {
    LS_EF_SEQNO = 1, /* this entry consumed its seqno */
    LS_EF_BIG = 2,   /* a large write-set, whose payload travelled apart (rule 1) */
};

enum ls_verdict {
    LS_VERDICT_UNKNOWN = 0,
    LS_VERDICT_PASS = 1,
    LS_VERDICT_FAIL = 2,
};

/* Which submission an entry came from (rule 4). Entries the leader makes itself have id 0. */
struct ls_sub_id {
    struct ls_uuid origin;
    uint64_t incarnation; /* of the origin's process or membership, never reused */
    uint64_t id;          /* rises per incarnation, from 1 */
};

struct ls_entry {
    uint64_t index; /* from 1 */
    uint64_t term;
    int64_t seqno; /* in force after this entry; its own when LS_EF_SEQNO */
    struct ls_sub_id sub;
    uint8_t type;    /* enum ls_entry_type */
    uint8_t flags;   /* enum ls_entry_flag */
    uint8_t verdict; /* enum ls_verdict: a local annotation, not part of the chain */
    uint32_t size;   /* payload bytes */
    uint64_t payload_hash;
    struct ls_hash128 chain; /* of this and, through its predecessor's, of all before */
    const void *payload;     /* borrowed; the source of the entry states its lifetime */
};

/* It only takes a seqno, which no server sees (rule 58). */
static inline bool ls_entry_is_filler(const struct ls_entry *e)
{
    return e->type == LS_ENTRY_NOOP && (e->flags & LS_EF_SEQNO) != 0;
}

/* A position in a log. It is all that a log which starts after it must know of earlier entries. */
struct ls_log_pos {
    uint64_t index;
    uint64_t term;
    int64_t seqno;
    struct ls_hash128 chain;
};

/* Whether log `a` is more up to date than `b`: it ends in a later term, or at a higher index of the
 * same term (Raft section 3.6.1). */
bool ls_log_pos_is_higher(const struct ls_log_pos *a, const struct ls_log_pos *b);

/* The chain hash of e after the predecessor's. Uses all fields but verdict, chain and payload. */
struct ls_hash128 ls_entry_chain(struct ls_hash128 previous, const struct ls_entry *e);

bool ls_sub_id_equal(const struct ls_sub_id *a, const struct ls_sub_id *b);

struct ls_log_pos ls_entry_pos(const struct ls_entry *e);

#endif
