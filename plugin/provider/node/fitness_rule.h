/* Decides what follows when a node applies late: its health, its ability to write, its willingness
 * to lead, and its part in flow control (rule 14). A pure step function, fed with samples.
 *
 * One function decides them all, because they must agree. A node gives up clients or leadership
 * only if another node would serve them better, and throttles the cluster only if that helps it to
 * catch up.
 *
 * The *head* is the next seqno to finish. A peer is *ahead* if it has finished the head, and
 * *current* if it has also finished what this node received a second or two ago. */
#ifndef LS_PROVIDER_NODE_FITNESS_RULE_H
#define LS_PROVIDER_NODE_FITNESS_RULE_H

#include "gcomm/core/writer_rule.h"
#include "gcomm/engine/lag_marks.h"
#include "plugin/provider/node/transitions.h"

#include <stdint.h>

constexpr int64_t LS_FITNESS_SAMPLE_US = 50'000;
constexpr int64_t LS_FITNESS_STUCK_US = 800'000;
constexpr size_t LS_FITNESS_BIG_MAX = 64; /* so many big write-sets in the queue are an overload */
#define LS_FITNESS_LIMIT_MAX_S 3600       /* the maximum of fc.time_limit in the option table */
#define LS_FITNESS_SECONDS (LS_FITNESS_LIMIT_MAX_S + LS_MAX_MEMBERS + 1)

/* What is known of the head. All false until it has stood for a sample. */
struct ls_fitness_head {
    bool big;      /* above the core's big_bytes */
    bool ddl;      /* a TOI statement */
    bool own;      /* of a client of this node */
    bool locked;   /* it waits for a metadata lock */
    bool fails;    /* for a cause on this node, and is applied again */
    uint64_t size; /* in bytes */
};

/* How the client whose lock is in the way has connected. */
enum ls_lock_route {
    LS_ROUTE_LOCAL,  /* not by TCP; or there is no such client */
    LS_ROUTE_APART,  /* from another address than all other clients that were seen */
    LS_ROUTE_SHARED, /* from a proxy or the address of other clients; or that is not known */
};

/* Another voter with data. Joiners and donors are left out: they lag by necessity. */
struct ls_fitness_peer {
    int64_t applied;
    bool synced; /* else it has left flow control, or an operator has desynced it */
};

struct ls_fitness_sample {
    int64_t now_us;
    enum ls_phase phase;
    bool leader;
    bool writer;
    bool checked; /* by a proxy */
    bool drained;
    bool hides_drain;    /* it has started with clustercheck's file, and the tool awaits Synced */
    bool refuses_writes; /* it is read-only, rejects queries, or would not replicate */
    bool desynced;       /* by an operator or as a donor, so it is expected to lag */
    bool left;           /* it has left flow control by this rule */

    uint64_t commits; /* of this node's clients, so far */
    bool blocked;     /* a client that writes waits for a lock of another client */
    bool lock_stays;  /* one has since the last commit, and that lock is still there */
    bool queued; /* a client's write-set is ordered and unfinished, other than DDL at the head */
    enum ls_lock_route route; /* of the lock that clients or the head wait for */
    bool backs_off;           /* the writer has recently moved for a stall */
    int64_t stall_us;         /* writer.stall_timeout */

    int64_t applied, delivered;
    struct ls_fitness_head head;
    uint64_t queue;       /* the length of the receive queue */
    uint32_t big_waiting; /* big write-sets of other nodes that are not applied yet */

    bool triggers;        /* it triggers flow control, */
    int64_t triggered_us; /* and has done so for this long in all */
    bool disk_stuck;      /* see ls_engine_stats.stuck */
    bool disk_full;       /* that of its write-set log nearly is, */
    bool disk_drains;     /* but purges keep freeing it, as long as flow control lasts */

    uint32_t fc_limit;      /* gcs.fc_limit */
    uint32_t queue_limit;   /* the same, scaled to the cluster's size */
    uint32_t backlog_limit; /* fc.backlog_limit */
    int64_t time_limit_us;  /* fc.time_limit */
    /* Its place among the members. That many seconds are added to fc.time_limit, so that two
     * equally slow nodes do not both leave before they learn of each other. */
    uint32_t place;

    uint32_t peer_count;
    struct ls_fitness_peer peers[LS_MAX_MEMBERS];
};

enum ls_fitness_move {
    LS_FITNESS_STAY,
    LS_FITNESS_LEAVE_STUCK, /* leave flow control: waiting for this node gains nothing */
    LS_FITNESS_LEAVE_SLOW,  /* the same: it has triggered it for half of fc.time_limit */
    LS_FITNESS_RETURN,
};

struct ls_fitness {
    /* Health */
    int64_t waited_us; /* for the head */
    int64_t lag_us;    /* how much older its data is than a Synced peer's */
    bool behind;       /* a Synced peer is ahead */
    bool waiting;      /* long enough to report it */
    bool stalled;      /* for a cause on this node, so it fails health checks */
    bool busy;         /* with DDL or its own client's commit, or with what queued behind those */
    bool large;        /* the same for a large transaction of another node */

    /* Its clients */
    int64_t commit_wait_us; /* for how long none has committed, for a cause on this node */
    bool commits_stalled;   /* for so long, and with no end in sight, that they had better leave */
    bool may_write;         /* it has been Synced since its admission */
    bool drained;           /* and wsrep_local_state shows that */
    enum ls_write_ability write_ability;

    /* Leadership */
    bool unwilling;

    /* Flow control */
    enum ls_fitness_move move;
    uint32_t backlog; /* the queue may be this long in place of queue_limit; 0: it may not */
    bool holds_big;   /* big write-sets must wait all the same */
    bool throttling;  /* it has triggered flow control most of the time for a few seconds */

    bool needs_peers; /* the next samples need the peers' positions */
};

/* What one step keeps for the next. All zero at each admission to a primary component. */
struct ls_fitness_memory {
    struct ls_fitness last;
    int64_t now_us, applied;
    uint64_t commits;
    bool pending;
    int64_t behind_us, cause_us, stuck_us, led_us; /* for how long each has lasted */
    int64_t barred_us, unawaited_us; /* since a client first waited, and since one last did */
    int64_t overtaken_us;            /* since a Synced peer has finished the head, */
    int64_t outrun_us;               /* and since a second one has */
    int64_t busy_credit_us, large_credit_us, lock_credit_us; /* see lasts() */
    int64_t committed_us;                   /* when a client last committed; 0: none has */
    int64_t excused_us;                     /* when a move last would not have helped */
    int64_t throttled_us;                   /* time with flow control less that without, bounded */
    int64_t held_us;                        /* total time for which only it held big write-sets */
    int64_t lifted;                         /* the last head for which the backlog could grow */
    struct ls_lag_marks delivered;          /* which seqno had arrived when */
    int64_t second_us;                      /* when the following were last sampled */
    int64_t delivered_last, delivered_then; /* at that time, and a second before */
    int64_t asked_us[LS_FITNESS_SECONDS];   /* triggered_us + held_us, a ring */
    uint64_t seconds;
};

struct ls_fitness ls_fitness_step(struct ls_fitness_memory *m, const struct ls_fitness_sample *s);

#endif
