/* The state that the provider's layers share. Nothing here is visible outside plugin/provider.
 *
 * This is the list of the threads that run Lockstep's code in a server. Paths without a top folder
 * are in plugin/provider. scripts/check-layers compares the names with those that the code starts.
 *
 * The server's threads:
 *   clients        certify, commit, run TOI statements, read the status and set options (client/)
 *   appliers       stay inside recv: they apply write-sets and show views (recv/, apply/)
 *   builders       are extra appliers, each started for one table (ddl/build/builder.h)
 *   event workers  claim an occurrence before they run it (transparent/events/worker.h)
 *   SST threads    run the SST scripts, and report the result (transfer/)
 *   others         start and stop the provider. Any thread can enter a hook (mariadb/hooks/)
 *
 * For each connection to the cluster:
 *   ls-engine      steps the core, writes the log and serves the peers (gcomm/engine/loop.c). It
 *                  calls back when it sends or refuses a submission, and for timers.h
 *   ls-deliver     certifies the ordered stream, and alone owns what is marked [D] (delivery/)
 *   ls-log-sync    syncs the log (gcomm/engine/sync.c)
 *   ls-watch       reports a stall of ls-engine or ls-log-sync (gcomm/engine/watchdog.c)
 *
 * From init to free:
 *   ls-stall       finds out what a stalled apply order waits for (node/stall.h)
 *   ls-stored      learns how far the database is on disk (recovery/storage.h)
 *   ls-deadlocks   breaks deadlocks between clients and appliers (client/deadlocks.h)
 *   ls-outsiders   closes connections that cannot replicate, with patches
 *                  (mariadb/server/session/outsiders.h)
 *   ls-sequences   raises the nodes' rows of a sequence to the highest
 *                  (transparent/client/sequence_rows.h)
 *   ls-events      gives this node's events the cluster's status, if hooked
 *                  (transparent/events/aligner.h)
 *   ls-shared      gives this node the settings that all share (node/shared_settings.h)
 *   ls-compare     compares definitions after DDL (ddl/compare.h)
 *   ls-discarded   saves the commits that a vote has discarded (apply/discarded.h)
 *   ls-jobs        saves the status of jobs (stats/jobs.h)
 *   ls-excerpt     finds the variables that show this node's problems (stats/excerpts.h)
 *   ls-status      serves the status socket, if the server has a socket file (stats/socket.h)
 *   ls-activity    serves the activity socket, likewise
 *   ls-job-post    serves the socket for jobs, likewise (plugin/records/job.h)
 *
 * From their first use on:
 *   ls-log-write   writes a large entry (gcomm/log/large.h)
 *   ls-log-read    reads the log for other nodes; one for batches, one for large entries
 *                  (gcomm/log/prefetch.h)
 *   ls-settings    reads the server's variables by SQL, without patches
 *                  (mariadb/server/abi/mirror.h)
 *   ls-causal      asks the server whether causal reads have ended (client/causal.h)
 *   ls-fulltext    watches the tables whose full-text index may be damaged (recovery/fulltext.h)
 *
 * For one task:
 *   ls-sst         relays an SST over the replication port (sst/transport/tunnel.h)
 *   ls-sst-size    estimates the size of a donor's data (transfer/watch.c)
 *   ls-survey      reads this node's copy of a table for a survey (ddl/surveys.h)
 *   ls-locks       closes the connections that have lost their named locks (transparent/locks.h)
 *   ls-foreign     reads the foreign keys that have changed (mariadb/server/schema/foreign_keys.h)
 *   ls-sql         runs a query for a thread that is in a statement
 *                  (mariadb/server/sql/local_sql.h)
 *   ls-redo        has InnoDB write its redo log, likewise (mariadb/server/durability/innodb.c)
 *   ls-accounts    reads the digest of accounts, likewise (mariadb/server/checks/accounts.h)
 *   ls-init-file   runs an init_file that writes (init_file_run.h)
 *   ls-source      starts the threads of an asynchronous replica (source/start.h)
 *   ls-source-sql  runs one step for that replica (mariadb/server/durability/async_replica.h)
 *   ls-layouts     verifies layouts with a connection of its own (mariadb/server/abi/layouts.h)
 *   ls-self-check  runs only in the throwaway server of mariadb/self_check.h
 *   ls-revive      revives InnoDB's purge after DDL has killed it
 *                  (mariadb/server/locks/innodb_purge.h)
 *   dns            resolves one name (wsrep/os/dns.c)
 *
 * libuv's pool checks the allow list, drops segments from the page cache and frees huge buffers
 * (wsrep/os/loop.h). Where the status plugin serves the health endpoint (plugin/health), it adds
 * libmicrohttpd's thread, ls-health-ask and ls-health-watch (sampler.c), ls-health-rec (recorder.c)
 * and ls-health-keep (agent.c). They reach the provider only through stats/export.h.
 *
 * Locks, from outer to inner: trx table shard, a monitor, trx->lock. `lock` guards the provider's
 * own state. A lock that is taken before it says so where it is declared, as change.lock does.
 * Those of the SST tunnel, the log, the timeline, ddl/compare.h and ddl/surveys.h are taken inside
 * it. No lock is held across a callback of the server or a call that can wait. */
#ifndef LS_PROVIDER_NODE_NODE_H
#define LS_PROVIDER_NODE_NODE_H

#include "certification/order/fills.h"
#include "gcomm/engine/engine.h"
#include "gcomm/options/provider_options.h"
#include "plugin/provider/mariadb/compat.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/server/durability/binlog_files.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"
#include "plugin/provider/node/fitness_rule.h"
#include "plugin/provider/node/timeline.h"
#include "plugin/provider/node/transitions.h"
#include "plugin/provider/order/commit_plan.h"
#include "plugin/provider/order/monitor.h"
#include "plugin/provider/order/pending.h"
#include "plugin/provider/order/queue.h"
#include "plugin/provider/order/running.h"
#include "plugin/provider/order/streams.h"
#include "sst/state/grastate.h"
#include "sst/transport/meter.h"
#include "wsrep/api/wsrep_api.h"

#include <stdatomic.h>

/* All but preordered events and locks. */
#define LS_CAPABILITIES                                                                            \
    (WSREP_CAP_MULTI_MASTER | WSREP_CAP_CERTIFICATION | WSREP_CAP_PARALLEL_APPLYING |              \
     WSREP_CAP_TRX_REPLAY | WSREP_CAP_ISOLATION | WSREP_CAP_PAUSE | WSREP_CAP_CAUSAL_READS |       \
     WSREP_CAP_INCREMENTAL_WRITESET | WSREP_CAP_UNORDERED | WSREP_CAP_STREAMING)

struct ls_server_args { /* what init gave; constant afterwards */
    void *app_ctx;
    wsrep_log_cb_t logger;
    wsrep_connected_cb_t connected;
    wsrep_view_cb_t view;
    wsrep_sst_request_cb_t sst_request;
    wsrep_apply_cb_t apply;
    wsrep_sst_donate_cb_t sst_donate;
    wsrep_synced_cb_t synced;
    char *node_name;
    char *incoming;
    char *data_dir;
    int proto_ver;
    struct ls_gtid start_position;
};

/* A donor and its joiner, as every member sees them. Guarded by `lock`. */
struct ls_transfer {
    struct ls_uuid donor;
    uint64_t donor_incarnation;
    struct ls_uuid joiner;
    uint64_t joiner_incarnation;
    bool begun; /* the donor has reported its state DONOR */
};

/* The progress of an IST (state.c). Guarded by `lock`. */
struct ls_ist {
    bool running;
    bool sst_faster; /* than the IST that is about to begin (rule 45) */
    int64_t base;    /* the seqno that the database had */
    struct ls_meter meter;
};

struct ls_counters {
    _Atomic uint64_t replicated, replicated_bytes;
    _Atomic uint64_t repl_keys, repl_keys_bytes, repl_data_bytes, repl_other_bytes;
    _Atomic uint64_t received, received_bytes, received_keys;
    _Atomic uint64_t local_commits, local_cert_failures, local_replays;
    _Atomic uint64_t causal_reads;
    _Atomic uint64_t early_commits, managed_syncs, applier_waits;
    _Atomic uint64_t send_now, send_max, send_min, send_sum, send_samples;
    _Atomic uint64_t certified, deps_distance_sum, cert_interval_sum;
    _Atomic uint64_t applies, apply_waits, apply_out_of_order, apply_window_sum;
    _Atomic uint64_t commit_enters, commit_out_of_order, commit_window_sum;
    _Atomic uint64_t cert_index_size;
    _Atomic int64_t cert_cut; /* seqno up to which it is emptied */
    _Atomic int64_t reset_ns; /* when the averages began */
};

/* The connection to the cluster. Guarded by `lock`, except the atomics. */
struct ls_link {
    _Atomic(struct ls_engine *) engine;
    _Atomic int engine_users;
    enum ls_link_state state;
    bool connected;       /* as the server sees it: from the end of connect to the final view */
    const char *ends_for; /* why the process aborts when it has left; NULL: it keeps running */
};

/* The cluster as the log has ordered it. Guarded by `lock`; written by the delivery thread. */
struct ls_cluster {
    struct ls_uuid self;
    uint64_t incarnation;    /* of this connection */
    struct ls_uuid group;    /* the cluster state UUID; zero: none yet */
    struct ls_config config; /* members with their states */
    int64_t joined_seqno;    /* of the view that admitted this node */
    uint64_t components;     /* how often a primary component was lost or joined */
    uint64_t known_upto;     /* [D] entries up to this index carry their certification result */
    struct ls_transfer transfers[LS_MAX_MEMBERS];
    size_t transfer_count;
    _Atomic int64_t old_format_below; /* see ls_node_is_old_format() */
    _Atomic bool replica;             /* see replica.h */
    /* The members that a comparison has found outside the majority, as others report it. */
    struct ls_uuid different[LS_MAX_MEMBERS];
    uint32_t different_count;
    /* Only shown, and written by any thread. */
    char address[2048];       /* wsrep_cluster_address of this connection; "" if it is longer */
    char left_because[400];   /* "": the node has not left since it was last admitted */
    char fenced_by[128];      /* the owner of a fence that this process has stored */
    _Atomic bool flow_recent; /* flow control has recently paused commits; no lock */
};

/* This node's state in the cluster. Written under `lock`, except the two flags at the end. */
struct ls_state {
    _Atomic int phase; /* enum ls_phase */
    bool sync_asked;
    int desyncs;                  /* nested */
    _Atomic int donations;        /* in flight */
    int64_t unreported_sst_error; /* of an ended donation, until it is ordered; 0: none */
    bool left_flow;               /* it has left flow control (rule 14) */
    struct ls_ist ist;
    _Atomic bool storage_up; /* the server was shown a primary view or has received an SST */
    _Atomic bool inconsistent;
};

/* What is known of the local database. Set at start; then the applier with the barrier item writes
 * it, and other threads only the atomics. */
struct ls_data {
    struct ls_saved_state *saved;
    uint8_t saved_kind;        /* enum ls_start_saved; LS_SAVED_OURS once the node has connected */
    bool ended_clean;          /* the file had a seqno at start: no statement was interrupted */
    int64_t given_upto;        /* what the last process may have applied; INT64_MAX: not known */
    struct ls_uuid lost_epoch; /* of the data, if their log was discarded; else zero */
    struct ls_uuid history;    /* cluster state UUID of the data at start; zero: none or unknown */
    struct ls_gtid unapplied;  /* the last commit that only the log had at the last connect, */
    int64_t unapplied_base;    /* and the seqno before that log */
    bool storage_asked;        /* position recovery has run */
    /* A failed position recovery fails connect, after the refusal of an unsafe bootstrap. */
    enum ls_rc recovery_rc;
    struct ls_error recovery_error;
    bool provisioned;           /* an operator put the data there; until the node has joined */
    bool sst_interrupted;       /* found so at start */
    bool intact;                /* if an SST aborts the process now, the data are still unchanged */
    bool kept;                  /* the next start puts them back if it does (rule 45) */
    _Atomic bool scrub_differs; /* LS_MARK_SCRUB is set */
    bool rejoin_failed;         /* the last start did not complete its SST by rejoin.method */
    /* The server crashed in the TOI statement ddl_seqno. The database may go on from there only as
     * the recovery source of all nodes (rule 22). grastate.dat shows no position meanwhile. */
    atomic_bool ddl_interrupted;
    int64_t ddl_seqno;
    /* Statements whose outcome the log has yet to confirm, and the last of them (ddl/mark.h).
     * Guarded by `lock`. */
    unsigned unconfirmed;
    int64_t unconfirmed_seqno;
    _Atomic int64_t synced_at; /* the applied seqno at the last sync for DDL */
    atomic_bool sync_failed;
    struct ls_replacement *replacements; /* ddl/dropped_tables.h; guarded by `lock` */
    /* The database has commits that the cluster has not. grastate.dat shows no position until an
     * SST has replaced it. */
    atomic_bool diverged;
};

/* See gate.h. Guarded by `lock`, except the atomics. */
struct ls_gate {
    enum ls_pause_state pause; /* unless it is off, the delivery thread must stop */
    unsigned long pauser;      /* the connection that has asked for it */
    bool parked;               /* the delivery thread has stopped */
    bool dumping;              /* it must also stop during a mysqldump SST */
    _Atomic bool went_on;      /* it continued while pause() was draining */
    _Atomic int victims;       /* transactions that were BF-aborted in state SENT */
    _Atomic int votes_awaited; /* threads that wait for the result of a vote */
};

#define LS_APPLY_WAIT_SIZE 320
#define LS_APPLY_ERROR_SIZE 160

/* See recovery/storage.h. */
struct ls_stored_watch {
    ls_thread thread;
    ls_cond stop;
    bool watching;              /* guarded by `lock` */
    _Atomic int64_t committing; /* the last seqno that the server took through the commit order */
};

/* See recovery/binlog.h. Guarded by the commit order, except the atomics. */
struct ls_node_binlog {
    atomic_bool hooked;     /* else InnoDB must sync each prepare */
    _Atomic int64_t logged; /* the binary log had the seqnos up to here at the start; else 0 */
    bool settled;           /* `lead` and the mark are this connection's */
    enum ls_binlog_lead lead;
    struct ls_binlog_place hooked_at;
    int64_t file;     /* the one that the mark names */
    int64_t entered;  /* the last seqno that may have been written */
    bool after_crash; /* until the first new view */
    bool by_gtid;     /* until then, only its GTID tells whether a commit is logged */
    bool renumbers;   /* write-sets that are applied again do not get the GTIDs that they had */
    _Atomic enum ls_binlog_xids xids;
    atomic_bool has_warned;        /* of their format */
    struct ls_binlog_place probed; /* no Xid event has come before this place */
};

/* See stall.h. Guarded by `lock`, except the atomics. */
struct ls_stall {
    ls_thread thread;
    ls_cond wake;
    bool watching;
    /* Written by that thread. */
    bool stalled;                  /* lockstep_apply_stalled */
    char text[LS_APPLY_WAIT_SIZE]; /* lockstep_apply_wait */
    atomic_bool locked_out;        /* the next seqno waits for a metadata lock */
    struct ls_fitness_head head;
    int64_t head_seqno;
    /* The last error of a write-set that is applied again (apply/retry.h). */
    int64_t error_seqno;
    char error[LS_APPLY_ERROR_SIZE];
    /* The rule's last result, with the head and the count of components at that time. */
    struct ls_fitness fitness;
    int64_t seqno;
    uint64_t component;
    /* The seqnos of the latest big write-sets of other nodes, a ring. */
    _Atomic int64_t big[LS_FITNESS_BIG_MAX];
    size_t big_count; /* [D] */
    /* The last seqno that was queued for the appliers; and when one was, after they had advanced.
     */
    _Atomic int64_t queued, moving_us;
    int64_t applied_then;     /* [D] */
    _Atomic int64_t last_ddl; /* the seqno of the last TOI statement that was delivered */
};

/* What ddl/build/builds.h and stall.h tell each other. */
struct ls_alter_news {
    atomic_bool is_in_place; /* a build works in place here, so `percent` is sampled */
    atomic_uint percent;
    int64_t
        blocker; /* the last long statement that was not built ahead; under `lock`, like the next */
    char reason[LS_SUMMARY_SIZE];
};

/* See stall.h. Guarded by `lock`; the thread of stall.h writes it. */
struct ls_long_ddl {
    int64_t seqno; /* 0: there is none */
    int64_t since_us;
    int64_t checked; /* the last seqno that was read from the log */
    char statement[LS_SUMMARY_SIZE];
    char table[2 * LS_SUMMARY_SIZE]; /* "schema.table"; empty if it names none */
    char node[LS_NAME_SIZE];         /* its origin */
    char reason[LS_SUMMARY_SIZE];    /* why commits wait for it; may be empty */
    bool built_ahead;                /* only its last step is running */
};

/* See ddl/change.h. */
struct ls_changes_read {
    int64_t begun_at;                 /* the last BEGIN that was applied; guarded by the order */
    _Atomic int64_t ended_at;         /* the last end before this node's admission */
    _Atomic int64_t unchecked;        /* the position of a database in doubt; 0: it is checked */
    int64_t checked_at, unchecked_us; /* the timer's; see ls_change_checked_at() */
};

/* [D] See transfer/deferred.h. */
struct ls_deferred {
    struct ls_item donations[LS_MAX_MEMBERS];
    size_t donation_count;
};

/* See fills.h. Its lock is taken inside no other. */
struct ls_node_fills {
    ls_mutex lock;
    struct ls_fills recent;
    atomic_bool has_unapplied;
};

struct ls_provider {
    struct ls_server_args server;
    struct ls_innodb innodb;
    struct ls_compat compat;
    _Atomic bool syncs_log;       /* log.sync=majority */
    _Atomic bool log_beside_data; /* on one file system */
    _Atomic bool commits_early;   /* commit.early */
    _Atomic bool managed;         /* cluster.managed */
    unsigned flush_timeout_s;     /* as last seen by the replication engine's thread */
    struct ls_provider_options *options;
    bool initialized;

    struct ls_monitor commit_order;
    struct ls_monitor apply_order;
    struct ls_queue queue;
    struct ls_pending pending;
    struct ls_running running;
    struct ls_streams streams;
    struct ls_node_fills fills;
    struct ls_sequences *sequences; /* see sequences.h */
    struct ls_counters counters;
    struct ls_timeline timeline;
    _Atomic int64_t delivered_seqno;
    _Atomic int64_t delivered_writeset; /* the same without views */
    _Atomic int64_t delivered_own;      /* the last one that a client of this node commits */

    /* One lock for all owners, because several waits test fields of different owners together. */
    ls_mutex lock;
    ls_cond changed; /* anything that `lock` guards */
    struct ls_provider_settings settings;
    struct ls_link link;
    struct ls_cluster cluster;
    struct ls_state state;
    struct ls_data data;
    struct ls_gate gate;
    struct ls_stall stall;
    struct ls_stored_watch stored;
    struct ls_node_binlog binlog;
    struct ls_long_ddl long_ddl;
    struct ls_alter_news alter;
    struct ls_changes_read change;
    struct ls_deferred deferred;

    /* Each upper folder defines its own state in its context.h, out of reach of the ones below. */
    struct ls_apply_context *apply;
    struct ls_transfer_context *transfer;
    struct ls_recv_context *recv;
    struct ls_delivery_context *delivery;
    struct ls_client_context *client;
    struct ls_root_context *root;
    struct ls_jobs *jobs;
    struct ls_locks *locks;
    struct ls_restore_context *restore; /* NULL on a node */
};

/* Set up and tear down the shared state. position: the seqno that the database is at. */
void ls_node_init(struct ls_provider *p, int64_t position);
void ls_node_destroy(struct ls_provider *p);
/* Before each connection. `lock` is held. */
void ls_node_reset(struct ls_provider *p, int64_t position);

#define LS_MEMBER_TEXT_SIZE (LS_NAME_SIZE + 40)

/* The replication engine, for a call into it; NULL when there is none. Release it with
 * ls_node_drop_engine(). */
struct ls_engine *ls_node_use_engine(struct ls_provider *p);
void ls_node_drop_engine(struct ls_provider *p);
/* "index.segment (name)" as Galera logs it. `lock` is held, or the delivery thread asks. */
const char *ls_node_member_text(const struct ls_config *c, const struct ls_uuid *id,
                                char out[LS_MEMBER_TEXT_SIZE]);
/* Whether the entry was ordered before this node was admitted. CONNECTED has already brought the
 * members and states that came of it. */
bool ls_node_is_past(const struct ls_provider *p, const struct ls_entry *e);
/* The cluster format in force. Takes `lock`. */
unsigned ls_node_format(struct ls_provider *p);
/* Notes that the log has this format from `seqno` on. */
void ls_node_note_format(struct ls_provider *p, unsigned format, int64_t seqno);
/* Whether `seqno` was ordered below format 9. Such entries are applied
 * after a crash, but no outcome or digest is sent or taken for them. Takes no lock. */
bool ls_node_is_old_format(const struct ls_provider *p, int64_t seqno);

static inline struct ls_provider *ls_node_of(wsrep_t *self)
{
    return self->ctx;
}

static inline wsrep_uuid_t ls_uuid_to_wsrep(const struct ls_uuid *u)
{
    wsrep_uuid_t out;
    for (size_t i = 0; i < sizeof(u->b); i++) {
        out.data[i] = u->b[i];
    }
    return out;
}

static inline struct ls_uuid ls_uuid_from_wsrep(const wsrep_uuid_t *u)
{
    struct ls_uuid out;
    for (size_t i = 0; i < sizeof(out.b); i++) {
        out.b[i] = u->data[i];
    }
    return out;
}

#endif
