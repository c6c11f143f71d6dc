/* The nodes that `verify` compares, and how it runs one step on all of them at once. */
#ifndef LS_CTL_COMPARE_PEERS_H
#define LS_CTL_COMPARE_PEERS_H

#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/lease.h"
#include "plugin/ctl/schema/chunks.h"

struct ls_verify_peer {
    struct ls_ctl_node *reader;  /* reads definitions and rows, and holds the snapshot */
    struct ls_ctl_node *control; /* stays outside any transaction: causal reads, the barrier */
    char *label;                 /* its name; with its address if another node has that name */
    char *uuid;
    bool replica;
    bool late;       /* a pause does not wait for it (align.h); replicas begin as such */
    unsigned misses; /* barriers in a row that it has not reached in time */
    bool silent;     /* a replica that has stopped answering */

    /* What the last step found. */
    bool failed;
    int64_t seqno;
    struct ls_ctl_sum sum;
    json_t *found;
};

/* How long a replica may take to catch up. One that is further behind is left out. */
constexpr int64_t LS_VERIFY_REPLICA_US = 10'000'000;
#define LS_VERIFY_REPLICA_MISSES 2

/* The peers on which a step runs. */
enum ls_verify_part { LS_VERIFY_ALL, LS_VERIFY_PROMPT, LS_VERIFY_LATE };

struct ls_verify;

/* How the scrub and `repair` steer a comparison. Each function may be NULL. */
struct ls_verify_guide {
    void *ctx;
    /* Whether to compare this object, which has "kind", "db" and "name". A table also has
     * "created", the latest time at which a node has written its definition. */
    bool (*wants)(void *ctx, const json_t *object);
    /* May set the key after which the table's rows are compared. */
    void (*resume)(void *ctx, const struct ls_ctl_layout *t, struct ls_ctl_bound *after);
    /* Between chunks, if no snapshot is open. The table is equal up to `key`, unless that is NULL.
     */
    void (*chunk_done)(void *ctx, const struct ls_ctl_layout *t, const struct ls_ctl_bound *key);
    /* Rests in place of ls_verify_rest(), which has found this time due. */
    void (*rest)(void *ctx, int64_t due_us);
    /* After the table at this place, whatever was found. */
    void (*table_done)(void *ctx, size_t place);
    /* Gets each chunk that differs, within the snapshots if the storage engine has them. It fails
     * as a step does, and may get a chunk again. A table then has one finding, which is not
     * printed. */
    bool (*examine)(void *ctx, const json_t *table, const struct ls_ctl_layout *t,
                    const struct ls_ctl_bound *after, const struct ls_ctl_bound *through);
};

struct ls_verify {
    int64_t chunk_rows, max_pause_us, timeout_us;
    bool alone;    /* only the first node takes part, to be compared with a backup */
    bool accounts; /* without targets, the tables of accounts are compared too */
    int64_t duty;  /* percent of the time that is spent reading; 0: all, with progress lines */
    const char *session;      /* a further statement for each reader's session; may be NULL */
    bool leased;              /* the readers' sessions are (lease.h) */
    struct ls_ctl_lock *lock; /* if set, the comparison ends when it is lost; closing releases it */
    struct ls_verify_guide guide;
    size_t needed;     /* with fewer peers the comparison ends; 0: two are enough */
    bool stopped;      /* the guide has ended it */
    bool has_repaired; /* so a restore ends the same differences */
    int64_t rested_us;

    uint64_t id; /* of this comparison */
    struct ls_ctl_cluster cluster;
    struct ls_verify_peer *peers; /* those that still take part; replicas come last */
    size_t count;
    enum ls_verify_part part;

    /* Why the last step failed, with the node's name. */
    char error[1200];
    unsigned error_number;

    /* See align.h. */
    int64_t seqno, pause_ends_us;
    const char *barrier_table; /* for the next pause (plugin/records/barrier.h); NULL: verify's */
    char no_barrier[1400];     /* why no barrier is tried any more; "" while they work */
    int64_t pauses, longest_pause_us;

    /* For the report. */
    json_t *differences, *not_compared, *left_out;
    int64_t tables, rows, rows_expected;
    size_t recorded; /* of the differences; see known_differences.h */
};

/* Connects to the cluster. Nodes that cannot take part are reported and left out. */
void ls_verify_open(struct ls_verify *v);
void ls_verify_close(struct ls_verify *v);
/* Takes the lock of this name on all peers, as v->lock. LS_E_BUSY: another process holds it. */
enum ls_rc ls_verify_lock(struct ls_verify *v, const char *name, struct ls_error *err);
/* Enough nodes are left to compare, the lock is held, and the user has not interrupted. */
bool ls_verify_goes_on(const struct ls_verify *v);

/* The data nodes that the cluster has or expects, whether or not they take part. */
size_t ls_verify_cluster_size(const struct ls_verify *v);
/* The same without the replicas, and how many of those nodes take part. Only they decide which data
 * is right: a site's replicas are copies of one another. */
size_t ls_verify_voting_size(const struct ls_verify *v);
size_t ls_verify_voting_peers(const struct ls_verify *v);
bool ls_verify_is_in_part(const struct ls_verify *v, const struct ls_verify_peer *p);

/* Rests for as long as the work since the last rest requires, by v->duty. */
void ls_verify_rest(struct ls_verify *v);

/* Runs the step for every peer of v->part, each on a thread of its own. False: it failed on some;
 * see v->error, and call ls_verify_recover() before the next step. */
typedef bool ls_verify_step(struct ls_verify_peer *p, void *ctx);
bool ls_verify_each(struct ls_verify *v, ls_verify_step *step, void *ctx);
/* Notes the failure of a query that was made outside a step, in the same way. Returns false. */
bool ls_verify_failed(struct ls_verify *v, struct ls_verify_peer *p, const struct ls_ctl_node *n);

/* Note a failure that no server has reported, of the comparison or of a node. Return false. */
bool ls_verify_fail(struct ls_verify *v, unsigned number, const char *why);
bool ls_verify_fail_node(struct ls_ctl_node *n, unsigned number, const char *why);
/* A step: waits until the node has applied all that is ordered by now. */
bool ls_verify_catch_up(struct ls_verify_peer *p, void *ctx);
/* A step: runs the statement on the reader. The second leaves its rows in p->found. */
bool ls_verify_exec(struct ls_verify_peer *p, void *sql);
bool ls_verify_read_found(struct ls_verify_peer *p, void *sql);

/* Ends all transactions, reconnects, and waits for all nodes to catch up. A node that cannot is
 * left out. Returns ls_verify_goes_on(), and keeps v->error. */
bool ls_verify_recover(struct ls_verify *v);
/* The last failure can come from concurrent DDL, so the same work may succeed next time. */
bool ls_verify_may_retry(const struct ls_verify *v);

/* ---- giving way to applications ---- */

/* Makes a comparison give way to applications. A query or a snapshot holds its table's metadata
 * lock, behind which LOCK TABLES, FLUSH TABLES and the writers of a MyISAM table wait.
 *
 * When a reader has been at work for some tenths of a second, a thread looks at its node's process
 * list, and kills the reader if any statement waits for a table. The server does not say for whom a
 * statement waits, so any waiter counts. Without the PROCESS privilege none is seen. */

struct ls_verify_watch;

struct ls_verify_watch *ls_verify_watch_start(const struct ls_verify *v);
/* Says whether the readers may hold a lock from now on. */
void ls_verify_watch_set(struct ls_verify_watch *w, bool holding);
/* A reader has been killed since the last call. */
bool ls_verify_watch_gave_way(struct ls_verify_watch *w);
/* After an interruption it also kills the readers, whose queries would run on. */
void ls_verify_watch_stop(struct ls_verify_watch *w);

#endif
