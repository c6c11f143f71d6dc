/* A cluster that executes TOI statements, above a log that is taken for granted: ls-sim proves
 * that. The nodes run the provider's step function and its other rules (plugin/provider/ddl/rules,
 * order/ballot.c, apply/failure_rule.c). Every entry has a seqno here, which is its index. */
#ifndef LS_TEST_SIM_DDL_MODEL_H
#define LS_TEST_SIM_DDL_MODEL_H

#include "plugin/provider/ddl/rules/outcomes.h"
#include "plugin/provider/ddl/rules/replacement.h"
#include "plugin/provider/order/ballot.h"
#include "plugin/provider/order/streams.h"
#include "plugin/records/step.h"

#define NODES_MAX 4
#define ENTRIES_MAX 512
#define TICK_US INT64_C(50000)
#define ERROR_REFUSED 1142
#define ERROR_LOCAL 1060
#define ERROR_SHORT 1114
#define SHORT_ATTEMPTS 2 /* of one process, before a shortage ends */

enum plant {
    PLANT_NONE,
    PLANT_GUESS,           /* an applier without quorum executes */
    PLANT_TRUST_ERROR,     /* a refusal counts as proof that nothing has changed */
    PLANT_TRUST_SEQNO,     /* a position at the statement counts as proof that it has ended well */
    PLANT_REPEAT,          /* the recovery source executes anything again */
    PLANT_UNSYNCED,        /* the mark goes before the position is synced */
    PLANT_SILENT_SOURCE,   /* RECOVERED is ignored */
    PLANT_KEEP_STREAM,     /* a stream survives a statement that was skipped on its node */
    PLANT_IMPATIENT,       /* a wait ends by executing, in spite of confirmations */
    PLANT_NO_VOTE,         /* the origin's error is hidden like any other */
    PLANT_NO_REPORT,       /* a hidden error is not ordered */
    PLANT_UNMARKED_DROP,   /* a replacement drops its table without the mark */
    PLANT_LOCAL_DROP,      /* a failed replacement orders nothing */
    PLANT_FORGET_MISMATCH, /* a restart forgets the mismatches */
    PLANT_HASTY,           /* the other nodes skip a statement after a second of silence */
    PLANT_EARLY_ANSWER,    /* a long statement's client is answered before "finish" is ordered */
    PLANT_NEVER_LONG,      /* the origin does not say "long" */
    PLANT_HASTY_FINISH,    /* the other nodes finish a build before its origin has */
    PLANT_LATE_CANCEL,     /* the origin finishes a build that the log has cancelled */
    PLANT_ORPHAN_BUILD,    /* no other node cancels the build of an origin that is gone */
    PLANT_STALE_POSITION,  /* a builder that gives up stores its first seqno */
    PLANT_SHORTAGE_VOTES,  /* a shortage counts against a success */
    PLANT_ORIGIN_ASSUMED,  /* an origin that is gone counts as having failed */
    PLANTS,
};

/* What the server does with a statement. The refusals happen on its origin only. */
enum behaviour {
    SUCCEEDS,
    FAILS_HALF_WAY,     /* on every node */
    FAILS_ON_ONE,       /* on the node `victim`, which hides that */
    REFUSES,            /* having changed nothing */
    REFUSES_AFTER_LOCK, /* the same, but it has rolled back the stream on its table */
    REFUSES_AFTER_DROP,
    REFUSES_HALF_WAY,
    BEHAVIOURS,
    FAILS_IF_BUILT, /* on a row that was written during its build, and is gone again */
};

/* What a database has of a statement, or of a stream's commit. */
enum effect { ABSENT, HALF, DROPPED, WHOLE, TWICE };

enum entry_type {
    E_STATEMENT,
    E_CLEARANCE,
    E_OUTCOME,
    E_VOTE,
    E_RESULT,
    E_VIEW,
    E_COMMIT,
    E_TABLE
};

/* The one table that CREATE OR REPLACE TABLE ... SELECT works on is the seqno that has made it, or:
 */
#define TABLE_ABSENT (-1)

/* Where a local replacement is. */
enum replacing { NOT_REPLACING, SELECTING, ORDERING, ABANDONED };

struct entry {
    enum entry_type type;
    int origin;
    uint64_t incarnation;
    struct ls_clearance clearance;
    struct ls_outcome outcome;
    int64_t about;  /* VOTE, RESULT, COMMIT: a statement */
    uint64_t value; /* VOTE, RESULT */
    bool drops;     /* TABLE: else it replaces */
    bool asks;      /* VOTE: its node has the error, and needs a result */
    /* STATEMENT */
    enum behaviour behaviour;
    enum ls_ddl_repeat repeat;
    bool held;
    int victim, stream_owner; /* -1: none */
    unsigned short_nodes; /* one bit for each node on which it fails at first, without a trace */
    int ticks;            /* of one execution */
    bool ran_long;        /* its origin said "execute" before it had ended */
    bool acknowledged;
    bool may_build;
    bool cancelled; /* a client or an operator was told so */
    int64_t first;  /* the build that it finishes; 0: none */
    bool runaway;   /* it does not end, and an operator kills all nodes */
    int64_t sent_us;
    struct ls_ballot ballot;
    int64_t asked_us; /* first */
    int64_t asked_at; /* last: the seqno before that vote */
    int64_t result;   /* the seqno of the RESULT; 0: none yet */
};

/* What survives a crash. */
struct disk {
    uint8_t effect[ENTRIES_MAX];
    bool stream_gone[ENTRIES_MAX]; /* by the statement's seqno */
    int64_t position, synced;      /* a power cut takes the position back to `synced` */
    int64_t known;                 /* delivered by some process */
    int64_t table;
    int marks;
    int64_t marked;
    uint64_t fingerprint;
    bool corrupt;
};

/* Where the statement behind `position` is. */
enum step { IDLE, MARKING, DECIDING, RUNNING, ABSTAINING, ENDING, VOTING, UNMARKING };

/* A table that a node builds outside the order. */
struct build {
    bool lives, own, sent; /* sent: the second statement is on its way, or has its turn */
    int ticks;
};

/* What a crash takes. */
struct process {
    bool up, left, needs_sst, interrupted, synced;
    int64_t started_us, admitted_us, view, delivered, passed, inherited, known, excused;
    int by; /* this node, or its donor */
    int unconfirmed;
    enum step step;
    int ticks;
    bool own; /* the statement is its client's */
    enum ls_ddl_next next;
    struct ls_ddl_ending ending;
    enum replacing replacing;
    int64_t replaced; /* the table before */
    bool superseded;
    uint64_t vote[ENTRIES_MAX];
    uint8_t attempts[ENTRIES_MAX];
    bool voting[ENTRIES_MAX], judged[ENTRIES_MAX], recovery[ENTRIES_MAX];
    struct build builds[ENTRIES_MAX]; /* by the first seqno */
    struct ls_ddls ddls;
    struct ls_outcomes outcomes;
    struct ls_streams streams;
};

struct node {
    int index;
    uint64_t incarnation;
    bool cut, admitted;
    int64_t stalled_until_us; /* its appliers and clients */
    int64_t frozen_until_us;  /* the whole process */
    int64_t away_since_us;
    struct ls_mismatches saved; /* on its disk, but no SST copies them */
    int64_t reported; /* for the oracle: the last mismatch of its own that it has delivered */
    struct disk disk;
    struct process p;
};

struct world {
    uint64_t seed, random;
    enum plant plant;
    const char *failed; /* the oracle that has found something */
    bool verbose, confirms, builds, recovered, faulted;
    bool hiccups;   /* the only faults are short freezes */
    uint32_t flags; /* for DDL, of the cluster format */
    int64_t now_us;
    int count;
    struct node nodes[NODES_MAX];
    struct ls_config members;
    struct entry log[ENTRIES_MAX];
    int64_t last;
    struct entry flying[ENTRIES_MAX]; /* submitted, not yet ordered */
    int flying_count;
};

/* world.c */
uint32_t draw(struct world *w, uint32_t below);
struct ls_uuid id_of(int node);
bool is_primary(const struct world *w, const struct node *n);
void submit(struct world *w, const struct node *n, struct entry e);
void world_run(struct world *w);

/* node.c */
void node_start(struct world *w, struct node *n);
void node_crash(struct node *n, bool power);
void node_take_sst(struct world *w, struct node *n, const struct node *donor);
void node_tick(struct world *w, struct node *n);

void node_leave(struct world *w, struct node *n, int64_t seqno);

enum ls_ddl_next node_drive(struct world *w, struct node *n, int64_t seqno, struct ls_ddl_event ev);

/* build.c */
void build_begin(struct world *w, struct node *n, int64_t seqno);
void build_tick(struct world *w, struct node *n);
void build_end(struct world *w, struct node *n, int64_t first);
bool build_any_lives(const struct world *w, const struct node *n);

/* replace.c */
void replace_begin(struct world *w, struct node *n);
void replace_tick(struct world *w, struct node *n);
void replace_apply(struct world *w, struct node *n, int64_t seqno);
void replace_admitted(struct world *w, struct node *n);

/* server.c */
void server_half_way(struct node *n, const struct entry *e, int64_t seqno);
unsigned server_finish(struct node *n, const struct entry *e, int64_t seqno, bool own);
bool server_has_changed_nothing(const struct entry *e);

/* oracle.c */
void oracle_fail(struct world *w, const char *oracle, const char *what, int64_t seqno);
void oracle_acts(struct world *w, const struct node *n, int64_t seqno, enum ls_ddl_next as);
void oracle_step(struct world *w);
void oracle_end(struct world *w);

#endif
