/* The way of a TOI statement on one node, as a function of its record and an event, without clock
 * or lock. Origin, applier, test/sim/ddl and lockstepctl all call it; docs/internals/ddl.md tells
 * the whole way. A timer only makes a node say a word, and no node acts on a word that is not in
 * the log. */
#ifndef LS_RECORDS_STEP_H
#define LS_RECORDS_STEP_H

#include "gcomm/core/config.h"
#include "plugin/records/clearances.h"
#include "plugin/records/facts.h"

constexpr int64_t LS_DDL_REPEAT_US = 200'000;  /* a word can be lost with its leader */
constexpr int64_t LS_DDL_STALL_US = 500'000;   /* between two ticks: this node was stalled itself */
constexpr int64_t LS_DDL_RUNNING_US = 800'000; /* then the origin says "execute", and goes on */
constexpr int64_t LS_DDL_LATE_US = 1'000'000; /* a held statement that has not begun is withdrawn */
constexpr int64_t LS_DDL_LONG_US = 2'000'000; /* then the origin says "long" */
constexpr int64_t LS_DDL_PREPARING_US =
    5'000'000; /* in place of RUNNING_US, for one that may be built ahead */
constexpr int64_t LS_DDL_PATIENCE_US =
    10'000'000;          /* with an origin that is a member, and says nothing */
#define LS_DDL_KEPT 1024 /* seqnos; a word may come after the statement's end */
/* An origin that lags steadily would be late each time. So it waits twice as long at each of this
 * many attempts, and then begins again: it must speak before the others lose their patience. */
#define LS_DDL_ATTEMPTS 4

#define LS_FINGERPRINT_NONE 0

enum ls_ddl_stage {
    LS_STAGE_QUEUED,
    LS_STAGE_CONFIRMING, /* its turn has come on its origin */
    LS_STAGE_AWAITING,   /* or on an applier */
    LS_STAGE_RUNNING,
    LS_STAGE_REPORTED, /* it has ended, and waits for the log */
    LS_STAGE_ENDED,
};

/* A statement that is built ahead has two seqnos (rule 62). The record of the first has this:
 *
 *   NONE --build--> OPEN --cancel--> CANCELLED
 *                   |  ^
 *        the second v  | the second is skipped
 *                  ORDERED */
enum ls_build_state { LS_BUILD_NONE, LS_BUILD_OPEN, LS_BUILD_ORDERED, LS_BUILD_CANCELLED };

/* The record of one seqno. */
struct ls_ddl {
    int64_t seqno;
    uint64_t index;
    struct ls_uuid origin;
    uint64_t incarnation;
    uint32_t flags; /* of its write-set */
    bool own;       /* this process has ordered it */
    enum ls_clearance_state state;
    enum ls_ddl_stage stage;
    bool for_client;             /* it runs on its client's thread */
    bool may_be_long;            /* and could be abandoned */
    bool executes;               /* as it was sent, and for the first time */
    int64_t since_us;            /* from when the timers count */
    enum ls_clearance_word says; /* until that would change nothing; next at due_us */
    int64_t due_us;
    /* The decision with which the origin's database is right. left_open: the origin has lost the
     * primary component, and has gone on before the log had decided. */
    enum ls_clearance_state matches;
    bool left_open;
    enum ls_build_state build;
    int64_t twin;    /* a build's other seqno, while it is ORDERED; else 0 */
    bool may_build;  /* on its origin, until its long work begins */
    bool ends_first; /* its origin says no "execute" before its end, and repeats its confirmation */
    bool cancels;    /* this node says "cancel" whenever the build is OPEN */
    unsigned doublings; /* of LS_DDL_LATE_US, before its origin withdraws it */
};

struct ls_ddl_turn {
    enum ls_ddl_repeat repeat;
    bool can_build;  /* this node could build it ahead */
    bool ends_first; /* its origin may still be refused when it has run for long */
    bool is_certain; /* nothing can refuse it from now on, so its origin says "execute" at once */
    int64_t sent_us; /* on its origin: a time before it was submitted */
    /* On the recovery source, which may have begun it before a crash (rule 22). */
    bool again;
    uint64_t before, now; /* fingerprints of its definition files */
    int64_t seen_upto;    /* the highest last_seen in the log so far */
};

/* What a statement has done to the objects that it names. */
enum ls_ddl_effect {
    LS_EFFECT_UNKNOWN, /* they cannot be read, or differ in any other way than the next two */
    LS_EFFECT_NOTHING,
    LS_EFFECT_DROPPED, /* the table that it was to replace is gone, and nothing else differs */
};

struct ls_ddl_ending {
    unsigned error;
    bool passed;      /* the server has passed an error to the provider */
    bool refused;     /* by the session's locks, account or settings, which no applier has */
    bool by_own_rows; /* rows that are not replicated have failed it, and nothing has changed */
    bool killed;
    bool builds;     /* it has not ended, but goes on outside the order */
    bool incidental; /* the error may be of this node or this moment, and not repeat elsewhere */
    bool unsure;     /* it has succeeded, but an applier may take that for a failure */
    enum ls_ddl_effect change; /* if it was refused, or failed by such rows */
};

/* After LS_NEXT_WAIT the caller repeats the event when there is news. */
struct ls_ddl_event {
    enum {
        LS_DDL_TICK,         /* several times a second */
        LS_DDL_WORD,         /* the log's next; taking one twice changes nothing */
        LS_DDL_ORIGIN_TURN,  /* all earlier seqnos are applied, and the mark is set */
        LS_DDL_YIELD,        /* its client gives up before it begins; an applier takes it */
        LS_DDL_APPLIER_TURN, /* all earlier seqnos are applied */
        LS_DDL_END,          /* the origin of a held statement holds the mark until `releases` */
        LS_DDL_LONG_WORK,    /* its origin is about to read the table's rows */
        LS_DDL_CANCEL,       /* this node wants its build to end on all nodes */
        LS_DDL_RETRY,        /* its origin has ordered it `attempts` times before */
    } type;
    unsigned attempts;
    int64_t now_us;
    const struct ls_config *members; /* NULL: this node is in no primary component */
    enum ls_clearance_word word;
    struct ls_ddl_turn turn;
    struct ls_ddl_ending ending;
};

enum ls_ddl_next {
    LS_NEXT_WAIT,
    LS_NEXT_EXECUTE,
    LS_NEXT_SKIP,    /* no node executes it */
    LS_NEXT_DROP,    /* only the table that it names is dropped */
    LS_NEXT_OMIT,    /* the recovery source must not execute it a second time */
    LS_NEXT_ABANDON, /* nor need it: no client has seen it succeed */
    LS_NEXT_BUILD,   /* it is skipped at this seqno, and this node builds its table */
    LS_NEXT_CUT_OFF, /* the client cannot wait for the decision */
    /* After the end: what this node can say of its outcome (rule 33). */
    LS_NEXT_SUCCEEDED,
    LS_NEXT_UNKNOWN,
    LS_NEXT_VOTE,   /* the error goes to the vote */
    LS_NEXT_REPORT, /* the server has hidden the error, so it is only ordered */
};

struct ls_ddl_actions {
    enum ls_ddl_next next;
    enum ls_clearance_word says; /* to be submitted now */
    bool leaves;                 /* the log contradicts this node's database */
    bool releases;               /* the mark that was held for the log's decision */
    bool closes; /* the client must take neither success nor an error for the cluster's outcome */
};

/* A statement was delivered. */
struct ls_ddl ls_ddl_of(const struct ls_entry *e, uint32_t flags, bool own, int64_t now_us);
struct ls_ddl_actions ls_ddl_step(struct ls_ddl *d, const struct ls_ddl_event *ev);

/* ---- the records of a node ---- */

/* All zero: empty. */
struct ls_ddls {
    struct ls_ddl *at; /* by seqno */
    size_t count, capacity;
    int64_t tick_us; /* 0: no tick yet */
};

void ls_ddls_clear(struct ls_ddls *all);
/* Also forgets the records far below `applied`. The result is valid until the next call. */
struct ls_ddl *ls_ddls_add(struct ls_ddls *all, struct ls_ddl d, int64_t applied);
struct ls_ddl *ls_ddls_find(const struct ls_ddls *all, int64_t seqno);
/* A statement with LS_WS_BUILT was added, and names `first` as its build. */
void ls_ddls_pair(struct ls_ddls *all, struct ls_ddl *second, int64_t first);
/* Steps one of the records, and lets its twin follow. */
struct ls_ddl_actions ls_ddls_step(struct ls_ddls *all, struct ls_ddl *d,
                                   const struct ls_ddl_event *ev);
/* Whether this record's build may still be finished on a node that has applied that seqno. */
bool ls_ddl_is_building(const struct ls_ddl *d, int64_t applied);
/* Before the events of a tick, and with is_tick false before any other. After a stall of this node
 * all timers begin again: a word may be unread, or a statement may have had no time to run. */
void ls_ddls_note_time(struct ls_ddls *all, int64_t now_us, bool is_tick);

#endif
