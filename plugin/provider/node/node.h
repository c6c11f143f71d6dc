/* The state that the provider's layers share. Nothing here is visible outside plugin/provider.
 *
 * Threads. The server's: client threads (certify, commit order, TOI, status), appliers inside
 * recv, one thread each for start and stop, and the threads of the SST scripts. Ours: one delivery
 * thread per connection to the cluster, which takes the ordered stream, certifies, and alone owns
 * what is marked [D]. The replication engine's thread calls back when it sends or refuses a
 * submission, and for the timers.
 *
 * Locks, from outer to inner: trx table shard, a monitor, trx->lock. `lock` guards the provider's
 * own state; it is taken inside no other lock, and only the log's is taken inside it. No lock is
 * held across a callback of the server or a call that can wait. */
#ifndef LS_PROVIDER_NODE_NODE_H
#define LS_PROVIDER_NODE_NODE_H

#include "certification/index/index.h"
#include "gcomm/engine/engine.h"
#include "gcomm/options/provider_options.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/client/backoff.h"
#include "plugin/provider/client/conflicts.h"
#include "plugin/provider/mariadb/innodb.h"
#include "plugin/provider/mariadb/ready.h"
#include "plugin/provider/node/lag_rule.h"
#include "plugin/provider/order/monitor.h"
#include "plugin/provider/order/pending.h"
#include "plugin/provider/order/queue.h"
#include "plugin/provider/order/trx.h"
#include "sst/state/grastate.h"
#include "wsrep/api/wsrep_api.h"

#include <stdatomic.h>

/* Interfaces: without streaming replication, notifications of ordering (preordered) and locks. */
#define LS_CAPABILITIES                                                                            \
    (WSREP_CAP_MULTI_MASTER | WSREP_CAP_CERTIFICATION | WSREP_CAP_PARALLEL_APPLYING |              \
     WSREP_CAP_TRX_REPLAY | WSREP_CAP_ISOLATION | WSREP_CAP_PAUSE | WSREP_CAP_CAUSAL_READS |       \
     WSREP_CAP_INCREMENTAL_WRITESET | WSREP_CAP_UNORDERED)

/* Where this node stands in the cluster. The names are those of Galera's log lines. */
enum ls_phase {
    LS_PHASE_CLOSED = 0,
    LS_PHASE_OPEN,    /* transport up, no primary component */
    LS_PHASE_PRIMARY, /* member, state not looked at yet */
    LS_PHASE_JOINER,  /* state transfer running */
    LS_PHASE_JOINED,  /* state complete, catching up */
    LS_PHASE_SYNCED,
    LS_PHASE_DONOR, /* donating or desynced */
    LS_PHASE_COUNT,
};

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

/* The joiner's side of a state transfer. Guarded by `lock`. */
struct ls_sst_wait {
    bool active;         /* an applier waits in transfer.c */
    bool answered;       /* our request came back in the order */
    bool granted;        /* and there was a donor */
    uint64_t granted_at; /* index of the request */
    struct ls_uuid donor;
    uint64_t donor_incarnation;
    char why[200]; /* why none */
    bool sent;     /* the donor has done its part: what becomes of it does not matter any more */
    bool received; /* the server called sst_received */
    int rcode;
    struct ls_gtid position;
    char failure[200]; /* it cannot succeed any more */
};

/* Who donates to whom, as every member sees it. Guarded by `lock`. */
struct ls_transfer {
    struct ls_uuid donor;
    uint64_t donor_incarnation;
    struct ls_uuid joiner;
    uint64_t joiner_incarnation;
    bool begun; /* the donor has said that it is one */
};

/* What was missed comes from the group's log, see ist.c. Guarded by `lock`. */
struct ls_ist {
    bool running;
    int64_t base;    /* the seqno that the database had */
    int64_t next_us; /* when to tell again how far it is */
};

struct ls_counters {
    _Atomic uint64_t replicated, replicated_bytes;
    _Atomic uint64_t repl_keys, repl_keys_bytes, repl_data_bytes, repl_other_bytes;
    _Atomic uint64_t received, received_bytes;
    _Atomic uint64_t local_commits, local_cert_failures, local_replays;
    _Atomic uint64_t causal_reads;
    _Atomic uint64_t send_now, send_max, send_min, send_sum, send_samples;
    _Atomic uint64_t certified, deps_distance_sum, cert_interval_sum;
    _Atomic uint64_t applies, apply_waits, apply_out_of_order, apply_window_sum;
    _Atomic uint64_t commit_enters, commit_out_of_order, commit_window_sum;
    _Atomic uint64_t cert_index_size;
    _Atomic int64_t cert_cut; /* seqno up to which it is emptied */
    _Atomic int64_t reset_ns; /* when the averages began */
};

struct ls_provider {
    struct ls_server_args server;
    struct ls_provider_options *options;
    struct ls_saved_state *saved;
    bool saved_missing;        /* no grastate.dat at start: a node without history */
    bool ended_clean;          /* it had a position at start: no statement was cut short */
    int64_t given_upto;        /* what its process of before may have had; INT64_MAX: not known */
    struct ls_uuid lost_epoch; /* of the data, when their log was given up; zero: it was not */
    bool half_copy;            /* at start: a copy of the data had been broken off */
    bool brought;     /* the same, until it is in the group: its data were put there by somebody */
    bool was_primary; /* since it started; of the engine's thread */
    struct ls_uuid history; /* that of the data at start, zero: none, or not known */
    bool initialized;

    struct ls_monitor commit;
    struct ls_monitor apply;
    struct ls_queue queue;
    struct ls_trx_table trxs; /* by transaction id */
    struct ls_trx_table tois; /* by connection id */
    struct ls_pending pending;
    struct ls_counters counters;
    struct ls_conflicts conflicts; /* lost in certification here, by table */
    struct ls_backoff backoff;
    struct ls_ready ready;
    struct ls_votes votes;

    _Atomic(struct ls_engine *) engine;
    _Atomic int engine_users;
    _Atomic int64_t delivered_seqno;
    _Atomic int64_t delivered_writeset; /* the same without views */
    _Atomic int64_t fragment_told_us;   /* not again before: that streaming is refused */
    _Atomic uint64_t max_ws_size;
    _Atomic bool optimistic_pa;
    _Atomic bool inconsistent;
    _Atomic int victims;     /* transactions aborted in SENT, see pause.c */
    _Atomic bool went_on;    /* the delivery thread, while pause() was draining */
    _Atomic bool engines_up; /* a primary view or a snapshot was shown to the server */
    _Atomic int phase;       /* enum ls_phase; written under `lock` */
    struct ls_innodb innodb;
    unsigned flush_timeout_s; /* engine's thread: as it was last seen */
    int64_t delivered_then, delivered_now, delivered_then_us, index_told_us; /* the same */
    _Atomic int64_t shown_position; /* answer of last_committed_id inside a view callback that shows
                                       an old view; -2: none, the apply order is the answer */

    ls_mutex lock;
    ls_cond changed; /* anything below */
    bool waking;     /* a receiver is inside the view callback that starts the engines */
    struct ls_provider_settings settings;
    ls_thread delivery_thread;
    bool delivery_running;  /* has not come to its end */
    bool delivery_started;  /* and must be joined */
    bool connected;         /* between connect and the final view */
    bool closing;           /* disconnect was called, or we leave by ourselves */
    bool dismissed;         /* disconnect was called */
    bool left;              /* LEFT was taken from the stream */
    bool ends_full;         /* a full disk made us diverge: the server is to end */
    bool failed;            /* because log or disk have failed: the process ends */
    uint32_t receivers;     /* threads inside recv */
    _Atomic int exits_owed; /* of them, which the server wants to end */
    char donor_list[512];   /* connect's state_donor */
    struct ls_uuid self;
    struct ls_uuid group;    /* zero: none yet */
    struct ls_config config; /* members with their states, as ordered */
    int64_t joined_seqno;    /* of the view that admitted us */
    uint64_t components;     /* how often one was lost or joined */
    /* Losses of the component: delivered; shown to the server by an applier; of them those after
     * which the group was told anew that our state is complete. */
    uint64_t losses, losses_shown, losses_met;
    bool sync_asked;
    struct ls_lag lag; /* whether this node holds the others up, see lag.c */
    bool unwilling;    /* to lead: the server is read-only or taken out of rotation, as last seen */
    struct ls_ist ist;
    int desyncs;            /* nested */
    int donations;          /* running */
    bool sent_told;         /* the latest of them has ended */
    int64_t untold_failure; /* of one that has ended, until it is seen in the order; 0: none */
    bool paused;            /* the delivery thread must stand still */
    bool draining;          /* pause() waits for it, and for all that it has delivered */
    bool standing;          /* it does */
    bool dumping;           /* and so it must while the server sends its tables one by one */
    /* The database was left in the middle of a statement in total order: it may go on from where it
     * stands only as the origin of everybody's data (rule 22). The file shows no position
     * meanwhile. */
    atomic_bool half;
    /* The database has what the group never committed. No position in the file until it is
     * replaced. */
    atomic_bool foreign;
    int64_t overtaken_due_us; /* of the delivery thread: when it may be told again */
    struct ls_sst_wait sst;
    struct ls_transfer transfers[LS_MAX_MEMBERS];
    size_t transfer_count;

    /* [A] of the applier that holds the barrier item */
    bool announced; /* connected_cb was called since connect */
    struct ls_uuid announced_group;
    bool bootstraps;    /* the connection began a new cluster: see ls_views_wake_server() */
    int64_t skip_upto;  /* the database has everything up to it */
    int64_t again_upto; /* it may have had a part of what is up to it, before its server died
                           (again.h) */
    bool rejoin;        /* the group must be told again that we have our state */
    int64_t half_upto;  /* half: the statement that it died in */
    bool no_state;      /* the state transfer was given up: nothing more is applied */
    int64_t
        parted_at; /* seqno of the view that we left with: what is behind it is the others'; 0 */
    struct ls_config *last_skipped_view;
    uint64_t copied_at; /* index of the request for the last copy of the data; 0: there was none */
    bool untouched; /* should a transfer end this process now: the data here are what they were */
    bool shown_out; /* the server has seen a non-primary view, and since then none but known ones */

    /* [D] */
    struct ls_cert *cert;
    uint64_t known_upto;   /* entries up to this index carry verdicts that count */
    int64_t unneeded_upto; /* write-sets up to it are in the database, no need to queue them */
};

#define LS_MEMBER_TEXT_SIZE (LS_NAME_SIZE + 40)

/* The replication engine, for a call into it; NULL when there is none. Release it with
 * ls_node_drop_engine(). */
struct ls_engine *ls_node_use_engine(struct ls_provider *p);
void ls_node_drop_engine(struct ls_provider *p);
/* The interrupted DDL has been completed, or an SST has replaced the database. */
void ls_node_settle_ddl(struct ls_provider *p);
/* "index.segment (name)" as Galera logs it. `lock` is held, or the delivery thread asks. */
const char *ls_node_member_text(const struct ls_config *c, const struct ls_uuid *id,
                                char out[LS_MEMBER_TEXT_SIZE]);
/* Whether the entry was ordered before this node was admitted. CONNECTED has already brought the
 * members and states that came of it. */
bool ls_node_is_past(const struct ls_provider *p, const struct ls_entry *e);
/* The storage engine is up: from here on the server commits. */
void ls_node_storage_up(struct ls_provider *p);
/* Once a second: enforces InnoDB's settings again, and makes the write-set log reach back to what
 * the storage engine has flushed (rule 20). */
void ls_node_storage_watch(struct ls_provider *p);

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
