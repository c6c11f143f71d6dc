/* The replication engine: the thread that feeds events to the core and performs its actions.
 *
 * One engine serves one membership. After LEFT, destroy it and create the next one, which has a
 * higher incarnation and keeps the member UUID and the log if it can.
 *
 * It owns the event loop, the peers (gcomm/net), the writing side of the write-set log, the
 * identity file and the table of local submissions. The provider sees an ordered stream of events,
 * and a function to submit. Any thread may call a function unless its comment says otherwise. */
#ifndef LS_ENGINE_ENGINE_H
#define LS_ENGINE_ENGINE_H

#include "gcomm/core/core.h"
#include "gcomm/core/forming.h"
#include "gcomm/core/start.h"
#include "gcomm/log/log.h"
#include "gcomm/net/sst.h"
#include "gcomm/wire/report.h"
#include "wsrep/base/error.h"
#include "wsrep/os/tls.h"

struct ls_engine;
struct ls_submission;

/* What the log keeps for other nodes' IST, beside log_bytes. All zero: nothing more. */
struct ls_retention {
    bool by_disk;     /* gcache.size is not set; fixed for the life of an engine */
    uint8_t percent;  /* log.disk_share, with by_disk */
    uint32_t seconds; /* log.retention, with by_disk or strict */
    bool strict;      /* it was set, and is a limit even below log_bytes */
};

struct ls_engine_options {
    /* all strings are copied */
    const char *data_dir;     /* base_dir */
    const char *database_dir; /* its free space is watched too; NULL: no database */
    const char *cluster_name;
    const char *node_name;
    const char *incoming;    /* client address shown to other nodes */
    const char *listen_addr; /* "tcp://0.0.0.0:4567"; port 0: any free one */
    bool listen_default;     /* as in struct ls_net_options */
    const char *advertise;   /* host[:port] for other nodes; NULL: as they see it */
    uint8_t segment;
    bool stateless;
    /* node.role=replica; the cluster's record prevails (rule 48, replicas). */
    bool replica;
    char site[LS_SITE_SIZE]; /* node.site, from ls_site_parse() */
    /* What is sent to other sites (rule 51, compression and lag between sites). */
    bool compress;
    bool read_lease; /* read.mode=lease */
    uint8_t weight;
    uint16_t format;   /* of a cluster that this node starts; 0: the newest */
    uint8_t no_data;   /* arbitrator */
    uint8_t proto_app; /* the server's, 4 */
    struct ls_core_params params;
    uint64_t log_bytes; /* gcache.size */
    struct ls_retention retention;
    const char *key_file; /* log.key_file; NULL or "": none */
    bool decrypt_only;    /* log.encrypt=no */
    uint32_t max_pending; /* limit of local submissions in flight; default 1024 */
    /* Default 64 MiB. Half of it is for write-sets above params.big_bytes. Only one write-set that
     * is larger than that half is in flight at a time. */
    uint64_t max_pending_bytes;
    uint32_t recv_queue_limit; /* gcs.fc_limit in delivered but not applied write-sets */
    double fc_factor;          /* gcs.fc_factor */
    int64_t time_wait_us;      /* peers: reconnect and handshake limits */
    /* A bootstrap needs no answer from an arbitrator (rule 36, a log without a database). */
    bool ignore_arbitrator;
    struct ls_gtid arbitrator_gone_at; /* the same, if the log ends here */
    /* A bootstrap is a takeover (rule 50, takeover) if the log ends here. */
    struct ls_gtid take_over_at;
    struct ls_gtid alone_at;    /* the same: it goes on although this node was removed */
    bool copy_needs_arbitrator; /* a bootstrap waits for it even in a copied data directory */
    int64_t idle_port_us; /* an empty node that finds no cluster closes its port then; 0: never */
    /* Called before a connection is accepted or used, and before a new node is admitted. The
     * address has no port. Not called on the loop thread. */
    bool (*allow)(void *ctx, const char *address);
    /* Whether allow() knows the list yet; dialled connections and new nodes wait for that. Called
     * on the loop thread at each tick; must not block. NULL: it always does. */
    bool (*allow_counts)(void *ctx);
    void *allow_ctx;
    bool allows_batching;          /* commit.batching */
    bool want_applied;             /* ack.level=applied, see ls_engine_want_applied() */
    bool tls;                      /* connections between nodes are encrypted with */
    struct ls_tls_files tls_files; /* these (paths and names copied) */
    bool tls_dynamic;              /* socket.dynamic, see ls_net_options */
    bool tls_transition;           /* it ends by itself, see trust.c */
    /* about once a second, on the loop's thread, with no lock held; must not block; may be NULL */
    void (*chore)(void *ctx);
    void (*watch)(void *ctx); /* as the chore, five times a second */
    /* as the chore, every 10 ms; minority: this node has lost quorum, though the component may
     * still be primary (loop.c) */
    void (*tick)(void *ctx, bool minority);
    /* As the chore: adds to this node's report what only the caller knows. May be NULL. */
    void (*report)(void *ctx, struct ls_report *out);
    /* As the chore: the directory of the binary log; false if there is none. May be NULL. */
    bool (*binlog_dir)(void *ctx, char *out, size_t size);
    /* As the chore: the status of a job for the next report, if that is due or the status cannot
     * wait; and one from another node's report. Both may be NULL. */
    bool (*next_job)(void *ctx, bool due, char out[LS_REPORT_JOB_SIZE]);
    void (*job_received)(void *ctx, const char *text, size_t size);
    /* As the chore: this node's excerpt for the next report, with true if that cannot wait; and the
     * one in each report of another node, which may be empty. Both may be NULL. */
    bool (*own_excerpt)(void *ctx, char out[LS_REPORT_EXCERPT_SIZE]);
    void (*excerpt_received)(void *ctx, const struct ls_uuid *from, const char *text, size_t size);
    void (*hint_received)(void *ctx, uint64_t value); /* as the chore (hints.h); may be NULL */
    void *chore_ctx;
    /* Called periodically while a long log is read at the start. */
    void (*reading)(void *ctx);
    /* Called on the loop thread before the log is discarded for the cluster's, if the database has
     * diverged: it holds commits that the cluster never made, whatever its position. The caller
     * must record that durably. May be NULL. */
    void (*diverged)(void *ctx);
    /* The same if the database could not be proved to be part of the cluster's history (rule 31, a
     * database without a log). */
    void (*unproven)(void *ctx);
    void *diverged_ctx;
    /* While this is true, no entry is delivered early. Set it before ls_engine_read_index(), which
     * waits for those that were. May be NULL. */
    const _Atomic bool *reads_causally;
    struct ls_net_sst sst; /* its callbacks run on the loop's thread */
};

/* The caller's part of the evidence for the start's decision (gcomm/core/start.h). */
struct ls_engine_state {
    struct ls_gtid position; /* of the database; zero uuid: none */
    struct ls_start_data data;
    bool bootstrap;
    struct ls_gtid permit;       /* log.discard */
    struct ls_gtid given_up;     /* see ls_start_evidence */
    bool confirmed;              /* likewise, by lockstepctl move */
    const char *moved_to;        /* node.moved_to; may be NULL */
    const char *cluster_address; /* may be NULL */
    /* Collects what LS_START_ASK_POSITION or LS_START_ASK_VIEW asks for, during ls_engine_create().
     * NULL: there is no database whose commits need protection. */
    enum ls_rc (*ask)(void *ctx, enum ls_start_action what, struct ls_start_data *data,
                      struct ls_error *err);
    void *ask_ctx;
};

enum ls_stream_type {
    LS_STREAM_CONNECTED = 1, /* admitted; may need a state transfer. entry is not set */
    LS_STREAM_ENTRY,         /* the next committed entry, in log order, pinned */
    LS_STREAM_NONPRIMARY,    /* no quorum; config: reachable members. Repeated on a change */
    LS_STREAM_LEFT,          /* left, evicted or refused: the last event; text says why */
};

struct ls_stream_event {
    enum ls_stream_type type;
    struct ls_entry entry;    /* ENTRY: payload valid until ls_engine_event_done() */
    struct ls_config *config; /* CONNECTED, NONPRIMARY, and ENTRY of type CONFIG: decoded */
    bool bootstrap;           /* CONNECTED: by this node's bootstrap */
    bool from_log;            /* CONNECTED: the log continues; else it restarts after base */
    bool proven;              /* CONNECTED: the database lacks no write-set up to base (rule 31) */
    /* CONNECTED: the stream continues after this position. Exception: after a from_log CONNECTED
     * that is not the first, it continues where it was. */
    struct ls_log_pos base;
    int64_t base_cut;          /* commit cut in force at base */
    struct ls_log_pos joined;  /* CONNECTED: the entry that admitted this node */
    struct ls_submission *own; /* ENTRY: the local submission it answers, if still waited for */
    bool early;                /* ENTRY: not known to be committed (rule 57, early commit) */
    char text[240];            /* LEFT */
    bool failed;               /* LEFT: log or disk failed; only a new process can go on */
    struct ls_log_pin *pin;
    struct ls_log_held place; /* ENTRY: for ls_log_pin_again(); valid as long as `pin` */
};

/* Creates an engine, and decides from `state` and the files how the node starts (ls_engine_plan()).
 * It does not connect yet. */
enum ls_rc ls_engine_create(const struct ls_engine_options *opt,
                            const struct ls_engine_state *state, struct ls_engine **out,
                            struct ls_error *err);
/* Stops the thread if it runs and frees everything. */
void ls_engine_destroy(struct ls_engine *e);

/* Sets cluster.bootstrap_expect, for a node of that kind (rule 41, bootstrap of empty nodes). Call
 * it before the engine connects. If a node without system tables is to bootstrap, chosen() is
 * called on the loop's thread, and it is LEFT. */
void ls_engine_expect(struct ls_engine *e, uint32_t nodes, enum ls_forming_kind kind,
                      enum ls_rc (*chosen)(void *ctx, struct ls_error *err), void *ctx);
/* Opens the port and starts the thread; returns errors such as a port in use or a bad address.
 * peers: "host:port" strings to contact; a name stands for all its addresses. With bootstrap they
 * are only probed for a running cluster, which takes a moment. If there is one, LEFT follows
 * (bootstrap.c). */
enum ls_rc ls_engine_connect(struct ls_engine *e, const char *const *peers, size_t count,
                             bool bootstrap, bool need_state, struct ls_error *err);
/* Waits until this node is in a primary component, and logs progress. Returns LS_E_TIMEOUT, or
 * LS_E_CLOSED if the node was refused (err has the reason). timeout_us < 0: no limit. */
enum ls_rc ls_engine_wait_primary(struct ls_engine *e, int64_t timeout_us, struct ls_error *err);
#define LS_ADVICE_SIZE 400
/* Gets advice for the operator if that wait fails, worded as the end of a log line. */
void ls_engine_get_advice(struct ls_engine *e, char out[LS_ADVICE_SIZE]);
/* Whether waiting is probably futile: no peer accepts this node's connection, and at least one
 * refuses it. */
bool ls_engine_is_refused(struct ls_engine *e);
/* Starts leaving; LS_STREAM_LEFT follows, at the latest after some seconds. */
void ls_engine_leave(struct ls_engine *e);
/* Has the other nodes show this one as inconsistent. Call it before ls_engine_leave(). */
void ls_engine_set_inconsistent(struct ls_engine *e);
/* Reads certificates and key again, for connections from now on. LS_E_INVAL: TLS is not in use, or
 * a file cannot be used; then the old ones stay in force. */
enum ls_rc ls_engine_reload_tls(struct ls_engine *e, struct ls_error *err);
/* Gets the Unix time at which this node's certificate, or one that signed for it, expires. Returns
 * false if TLS is not in use, or the time is not known. */
bool ls_engine_certificate_end(struct ls_engine *e, int64_t *at_s);
/* Begins or ends node isolation: the node is non-primary at once, and then all traffic is cut. It
 * is async-signal-safe. */
void ls_engine_isolate(struct ls_engine *e, bool on);

/* ---- the ordered stream: one consumer thread ---- */
/* Blocks for the next event. Returns LS_E_CLOSED once LEFT was taken, and LS_E_INTERRUPTED after
 * ls_engine_wake().
 *
 * After CONNECTED the stream continues after `base`. For the first CONNECTED with from_log, that
 * covers all recent segments of the log, including what the database has already: those entries
 * refill the certification index, and carry their stored certification results. Without from_log it
 * is what follows the snapshot's base; earlier entries that were not taken yet are skipped. */
enum ls_rc ls_engine_next(struct ls_engine *e, struct ls_stream_event *out);
/* Takes the next event in the same way, but returns LS_E_BUSY instead of waiting for one. */
enum ls_rc ls_engine_try_next(struct ls_engine *e, struct ls_stream_event *out);
/* Gives the event's pin and config back; any thread, any order. The event struct may be a copy. */
void ls_engine_event_done(struct ls_engine *e, struct ls_stream_event *ev);
/* Interrupts the consumer's ls_engine_next(). */
void ls_engine_wake(struct ls_engine *e);
/* Notes that the consumer has certified everything up to index, and stored the results in the
 * log. */
void ls_engine_delivered(struct ls_engine *e, uint64_t index);
/* Notes the certification result of an early entry, in place of storing it and of
 * ls_engine_delivered(). Both follow at the entry's commit. */
void ls_engine_delivered_early(struct ls_engine *e, uint64_t index, enum ls_verdict verdict);
/* Waits until an early entry is committed. False: quorum was lost first, so that is unknown. */
bool ls_engine_await_committed(struct ls_engine *e, uint64_t index);
/* Returns the index of the newest early entry, or 0 if all are committed. */
uint64_t ls_engine_last_early(struct ls_engine *e);
/* Waits until every other Synced node whose clients read has applied this seqno, but at most until
 * one sync after since_us (rule 61, single sync). Returns false if none of them lacked it, or if
 * this node saves CPU and so does not wait. */
bool ls_engine_await_appliers(struct ls_engine *e, int64_t seqno, int64_t since_us);
/* Turns this node's part in rule 69 (beats) on or off. Any thread. */
void ls_engine_allow_batching(struct ls_engine *e, bool on);
/* Whether this node is short of CPU, and works in beats. Any thread. */
bool ls_engine_saves_cpu(struct ls_engine *e);
/* Whether the last heartbeats of its leader have arrived; on the leader, those of a quorum. Any
 * thread. */
bool ls_engine_is_in_touch(struct ls_engine *e);
/* Notes that a client has read on this node, so that the other nodes' commits wait for its appliers
 * during the next minute. */
void ls_engine_note_read(struct ls_engine *e);
/* Waits about one more sync for a committed entry to be on every node's disk, for cluster.managed
 * (rule 59, commits under a cluster manager). Returns false if the storage engine must sync it
 * instead. */
bool ls_engine_await_everywhere(struct ls_engine *e, uint64_t index);
/* Reports the lower of the applied seqno and the last_seen of unfinished submissions, for the
 * commit cut. It is cheap; call it often. */
void ls_engine_applied(struct ls_engine *e, int64_t seqno);
/* Reports the length of the provider's receive queue. Above the limit this node triggers flow
 * control, and at limit * factor it releases it. Cheap, any thread. */
void ls_engine_recv_queue(struct ls_engine *e, uint32_t length);
/* Whether this node is triggering flow control. Any thread. */
bool ls_engine_asks_pause(struct ls_engine *e);
/* Whether flow control holds submissions back. Any thread. */
bool ls_engine_is_paused(struct ls_engine *e);
/* Sets the effective limit of the receive queue; the options hold the first one. UINT32_MAX leaves
 * flow control. */
void ls_engine_set_flow_limit(struct ls_engine *e, uint32_t limit, double factor);
uint32_t ls_engine_flow_limit(struct ls_engine *e);
/* Lets the queue grow to this length if it is above the limit. With holds_big, new write-sets above
 * params.big_bytes wait all the same, on the other nodes. [loop] callbacks only. */
void ls_engine_allow_backlog(struct ls_engine *e, uint32_t length, bool holds_big);
struct ls_log *ls_engine_log(struct ls_engine *e);
/* Returns the last entry that is known to have been delivered before. Call it before the engine
 * connects. */
uint64_t ls_engine_known_index(struct ls_engine *e);
const char *ls_engine_cluster_name(const struct ls_engine *e);

/* ---- submitting ----
 * A submission is made by the caller around its payload pieces; embed it in the transaction.
 * Ownership:
 * - On entry to ls_engine_submit() it becomes the engine's: neither it nor the bytes its pieces
 *   point at may be touched (but in before_send). If the call returns anything but LS_OK it is the
 *   caller's again and no callback was or will be made.
 * - After LS_OK exactly one of these ends it, and the engine never touches it again:
 *     own       the stream hands it back with its entry; the pieces were last read before that;
 *     rejected  the callback is called. LS_E_NOT_PRIMARY, LS_E_INTERRUPTED: it was not and will
 *               never be ordered. LS_E_UNKNOWN: the component was lost, or left, after it had been
 *               sent; if it is ordered after all, its entry comes as a foreign one (own == NULL);
 *     forget    ls_engine_submit_forget() or ls_engine_submit_withdraw() returned true.
 *   own or rejected may come on another thread before ls_engine_submit() has returned.
 * - rejected(LS_E_UNKNOWN) is called before NONPRIMARY or LEFT enters the stream, and only for
 *   submissions whose entry is not in the stream before that event: when the consumer takes the
 *   event, everything handed over before it is settled. A submission made after the component came
 *   back is not touched by an older NONPRIMARY that the consumer has yet to take.
 * - A thread that stops waiting for another reason calls ls_engine_submit_forget(). If that returns
 *   false, own or rejected has happened or is happening and the thread must still let it through.
 * - Callbacks are made without a lock of the engine held. ls_engine_submit_forget() may wait for a
 *   callback of this submission that is running: hold no lock that the callbacks take. */
struct ls_submission {
    struct ls_piece pieces[4];
    size_t piece_count;
    uint64_t size;
    uint8_t entry_type;         /* enum ls_entry_type */
    bool early;                 /* it may come back as an early entry */
    bool may_wait;              /* it may be held for a beat (rule 69) */
    uint32_t open_transactions; /* on this node, with this one; may be 0 */
    /* Called immediately before the bytes are hashed and sent: the place to write last_seen into
     * the first piece. Runs on the loop thread, but for a big submission (params.big_bytes) on the
     * submitting thread, inside ls_engine_submit(), so that the copy does not delay the loop. May
     * be NULL. Must not block. */
    void (*before_send)(struct ls_submission *s);
    /* right after that, for a big one only: the pieces are copied and not read again. May be NULL
     */
    void (*copied)(struct ls_submission *s);
    /* called on the engine's thread: LS_E_NOT_PRIMARY and LS_E_INTERRUPTED, it will never be
     * ordered; LS_E_UNKNOWN, the outcome is unknown. Must not block; may not be NULL. */
    void (*rejected)(struct ls_submission *s, enum ls_rc rc);
    void *user;
    /* the engine's, zero before the first use: */
    uint64_t id;
    int state;
    uint64_t hash;
    void *copy;
    struct ls_submission *next;
};

/* Waits for queue capacity and for flow control, then queues the submission.
 *
 * cancelled (may be NULL) is polled without a lock before the submission is queued, and whenever
 * ls_engine_submit_kick() wakes the waiter; true ends the wait with LS_E_INTERRUPTED. no_wait:
 * ignore flow control and the limits. LS_E_NOT_PRIMARY: nothing was sent. LS_E_TOOBIG: nothing was
 * sent, for lack of memory or of space on the log's disk. */
enum ls_rc ls_engine_submit(struct ls_engine *e, struct ls_submission *s,
                            bool (*cancelled)(struct ls_submission *s), bool no_wait);
/* Wakes the waiters in ls_engine_submit(), so that they poll `cancelled`. */
void ls_engine_submit_kick(struct ls_engine *e);
/* Copies the bytes and does not wait: for control entries (STATE, SST_REQUEST). One that was in
 * flight when the component was lost is lost with it, silently: the caller sees NONPRIMARY in the
 * stream and starts over with the next CONNECTED or view. */
enum ls_rc ls_engine_submit_control(struct ls_engine *e, uint8_t entry_type, const void *data,
                                    size_t size);
/* Submits this node's state as a STATE entry, with the position `seqno`; see
 * ls_engine_submit_control(). */
enum ls_rc ls_engine_submit_state(struct ls_engine *e, enum ls_node_state state, bool desynced,
                                  int64_t seqno);
/* Takes back one whose before_send has not been called. True: it will never be ordered, no callback
 * comes, its memory is the caller's again. False: too late, and nothing has changed. */
bool ls_engine_submit_withdraw(struct ls_engine *e, struct ls_submission *s);
/* Detaches a submission for which its transaction will not wait any more. True: the stream never
 * names it as `own` (its entry, if ordered, comes as a foreign one), no callback comes, its memory
 * is the caller's again. False: the engine does not have it (any more), see the rules above. */
bool ls_engine_submit_forget(struct ls_engine *e, struct ls_submission *s);

/* Gets the index that must be delivered and applied before a causal read (rule 25, causal reads),
 * and the seqno in force there (undefined: purged since). timeout_us < 0: no limit. */
enum ls_rc ls_engine_read_index(struct ls_engine *e, int64_t timeout_us, uint64_t *index,
                                int64_t *seqno);

/* Reports that everything up to seqno is applied here, for peers that wait for that
 * (ack.level=applied). It is cheap; call it often, on any thread. */
void ls_engine_applied_to(struct ls_engine *e, int64_t seqno);
/* Turns ack.level=applied on or off. */
void ls_engine_want_applied(struct ls_engine *e, bool on);
/* Subscribes to the peers' positions without making commits wait. [loop] callbacks only. */
void ls_engine_watch_applied(struct ls_engine *e, bool on);
/* Returns the position that a peer has reported as applied since the subscription;
 * LS_SEQNO_UNDEFINED: none yet. [loop] callbacks only. */
int64_t ls_engine_peer_applied(struct ls_engine *e, const struct ls_uuid *peer);
/* Whether a peer is connected and not silent. [loop] callbacks only. */
bool ls_engine_sees(struct ls_engine *e, const struct ls_uuid *peer);
/* Returns the network, for the functions of gcomm/net/sst.h. [loop] callbacks only. */
struct ls_net *ls_engine_net(struct ls_engine *e);
/* Waits until every healthy member has applied seqno, or there is no primary component. It waits
 * only with ack.level=applied. A healthy member is Synced and has not stalled for 1.5 s while it
 * was waited for. */
void ls_engine_await_applied(struct ls_engine *e, int64_t seqno);
/* Begins such a wait at any ack.level: the peers report their positions from now on. */
void ls_engine_ask_applied_once(struct ls_engine *e, int64_t seqno);
/* Completes the wait that ls_engine_ask_applied_once() has begun, and ends those reports. */
void ls_engine_await_applied_once(struct ls_engine *e, int64_t seqno);
/* Whether ls_engine_await_applied() would wait. */
bool ls_engine_awaits_applied(struct ls_engine *e, int64_t seqno);

void ls_engine_set_params(struct ls_engine *e, const struct ls_core_params *params);
/* Returns the epoch that the database belongs to if the node's log was discarded, at this start or
 * at an earlier one without an admission since. Returns zero if it was not, or if the epoch is
 * unknown. Call it between creation and connecting. */
struct ls_uuid ls_engine_lost_epoch(const struct ls_engine *e);
/* Returns what was decided about the start when the engine was created. */
const struct ls_start_plan *ls_engine_plan(const struct ls_engine *e);
/* Returns the evidence for that decision. */
const struct ls_start_evidence *ls_engine_evidence(const struct ls_engine *e);
/* Records that the database is paused at this seqno, as for a snapshot; 0: it has resumed. Syncs a
 * file. */
void ls_engine_mark_paused(struct ls_engine *e, int64_t seqno);
/* Whether the former log and identity were set aside. They come back when the engine is destroyed,
 * or at the next start, unless they are deleted with ls_engine_drop_aside(). */
bool ls_engine_has_aside(const struct ls_engine *e);
enum ls_rc ls_engine_drop_aside(struct ls_engine *e, struct ls_error *err);
/* Returns the highest seqno that an earlier process may have been delivered. Returns INT64_MAX if
 * that is unknown, as after a reboot, which may have lost the end of the log. Call it between
 * creation and connecting. */
int64_t ls_engine_given_upto(const struct ls_engine *e);

/* Keeps what was delivered in the last so many seconds in the log, even when disk space is low,
 * unless ls_engine_stored() shows that the database has it on disk. 10 s at least, up to 27,000 s;
 * any thread. */
void ls_engine_keep(struct ls_engine *e, unsigned seconds);
/* What the database is known to have on disk; -1: nothing. */
struct ls_stored {
    int64_t applied;  /* every write-set up to here */
    int64_t recorded; /* a position of at least this. It does not record seqnos that it skips */
};
/* Reports what the database has on disk. From the first call on, the log keeps what the database
 * lacks, however old. Any thread. */
void ls_engine_stored(struct ls_engine *e, const struct ls_stored *stored);
/* Whether the log's disk is nearly full, but the database's flushes keep freeing it. Any thread. */
bool ls_engine_log_drains(struct ls_engine *e);
void ls_engine_set_retention(struct ls_engine *e, const struct ls_retention *retention);
/* Reads the key file of the log again; see ls_log_set_keys(). */
enum ls_rc ls_engine_set_keys(struct ls_engine *e, const char *key_file, bool decrypt_only,
                              struct ls_error *err);
/* Reports whether the provider is low on memory for what is above the commit cut. The cut then
 * advances without members that are far behind, as it does when disk space is low. Any thread. */
void ls_engine_set_low_on_memory(struct ls_engine *e, bool on);

/* ---- admin requests; the loop performs them soon ----
 *
 * LS_E_BUSY: too many are pending. */
/* Forces a primary component of the members that this non-primary node can reach (rule 17, epochs).
 * Unlike the other requests it waits for the result, so one thread at a time may call it. */
enum ls_rc ls_engine_force_primary(struct ls_engine *e, struct ls_error *err);
/* Forces a primary component likewise, in place of a lost site (rule 50). */
enum ls_rc ls_engine_take_over(struct ls_engine *e, struct ls_error *err);
/* Asks for a switchover to this member's site (rule 49, switchover), and does not wait. A zero id
 * withdraws the request: see switch_withdrawals. */
enum ls_rc ls_engine_switch_site(struct ls_engine *e, const struct ls_uuid *member,
                                 struct ls_error *err);
/* Sets the quorum weight of this node from now on. */
enum ls_rc ls_engine_set_weight(struct ls_engine *e, uint8_t weight, struct ls_error *err);
/* Asks once for this cluster format; see format_obstacle in the stats. */
enum ls_rc ls_engine_raise_format(struct ls_engine *e, uint16_t format, struct ls_error *err);
/* Evicts a member. The zero id readmits all evicted members. */
enum ls_rc ls_engine_evict(struct ls_engine *e, const struct ls_uuid *id, struct ls_error *err);
/* Asks once that the cluster stop expecting a missing node. */
enum ls_rc ls_engine_forget(struct ls_engine *e, const struct ls_uuid *id, struct ls_error *err);
/* Asks once that the cluster remove a node; see ls_trust_remove(). */
enum ls_rc ls_engine_remove(struct ls_engine *e, const struct ls_node_key *node,
                            struct ls_error *err);
/* Asks once that a member become a replica or a voter (rule 48). */
enum ls_rc ls_engine_set_role(struct ls_engine *e, const struct ls_uuid *id, bool replica,
                              struct ls_error *err);
/* Asks once for a change of the plan (rule 54, the operator's plan). The request may be lost; the
 * configuration shows the result. */
enum ls_rc ls_engine_request_plan(struct ls_engine *e, const struct ls_plan_request *r,
                                  struct ls_error *err);
/* Adds or removes an address to contact ("host:port"). LS_E_INVAL: it is too long; one that is no
 * address is logged and left out. */
enum ls_rc ls_engine_change_peer(struct ls_engine *e, const char *addr, bool add,
                                 struct ls_error *err);

#define LS_LATENCY_BUCKETS 16
extern const double ls_engine_latency_bounds[LS_LATENCY_BUCKETS]; /* seconds, rising */
#define LS_FLOW_TEXT_SIZE 160
#define LS_WAITING_TEXT_SIZE 2000
#define LS_STUCK_TEXT_SIZE 160
struct ls_engine_stats {
    struct ls_uuid id; /* own member uuid */
    uint64_t incarnation;
    uint8_t role; /* enum ls_core_role */
    uint64_t term;
    struct ls_uuid leader;
    bool primary;
    bool majority;   /* heard recently; turns false before the view turns non-primary */
    bool superseded; /* a site has taken over without this node (rule 50) */
    char switching_to[LS_SITE_SIZE]; /* the site of an undecided switchover; "": none */
    char primary_site[LS_SITE_SIZE]; /* as committed; see ls_config */
    uint64_t switch_withdrawals;     /* see ls_core_status */
    bool twin;                       /* see ls_core_status */
    bool read_lease;
    bool replica; /* by the end of its log, or else by its option */
    bool admits_plain;
    uint64_t last_index;
    uint64_t commit_index;
    uint32_t send_queue; /* local submissions in flight */
    int64_t current_us;  /* a replica has applied all commits before this time; 0: unknown */
    int64_t leader_seqno, leader_seqno_us; /* what it last heard of the leader's log, and when */
    uint64_t sent_bytes;
    uint64_t compression_input_bytes, compression_output_bytes;
    uint64_t fc_paused_ns;
    uint64_t fc_paused_since_ns; /* of it, since ls_engine_reset_stats() */
    uint64_t fc_asked_ns;        /* how long this node has triggered flow control */
    uint64_t fc_sent;
    uint64_t fc_recv;
    bool fc_active;
    bool fc_requested;
    char fc_by[LS_FLOW_TEXT_SIZE];          /* the node that triggers it, and why; or empty */
    char fc_last[LS_FLOW_TEXT_SIZE];        /* the last one, and for how long */
    char waiting_for[LS_WAITING_TEXT_SIZE]; /* without a primary component: what for; else empty */
    char stuck[LS_STUCK_TEXT_SIZE]; /* why this node has been stalled for a second; or empty */
    /* Stalled for suspect_us: the other nodes have removed this one, which has not noticed yet. */
    bool stalled;
    bool log_full;               /* triggers flow control: the log's disk is nearly full */
    uint32_t log_seconds;        /* how far back this node's log reaches, */
    uint32_t ist_window_seconds; /* and the longest that can serve an IST */
    uint64_t log_limit_bytes;
    uint32_t format;                         /* the cluster format */
    char format_obstacle[LS_NAME_SIZE + 48]; /* why it cannot be raised to the newest; or empty */
    uint16_t format_possible;                /* the newest that every member supports */
    double latency_min_s, latency_avg_s, latency_max_s, latency_stddev_s; /* submit to commit */
    uint64_t batched; /* write-sets that this node has sent together at the end of a beat */
    uint64_t latency_count;
    double latency_sum_s;
    /* how many took up to ls_engine_latency_bounds[i] s and more than the one before; the last:
     * longer */
    uint64_t latency_buckets[LS_LATENCY_BUCKETS + 1];
    int64_t behind_us, writer_until_us; /* see ls_core_status */
    struct ls_appointment writer;
    struct ls_writer_moves moves;
    int64_t moved_ms; /* the time of day of the last move; 0: this node has not witnessed it */
    uint32_t applied_count; /* leader only: what each member has reported as applied */
    struct {
        struct ls_uuid id;
        int64_t seqno;
    } applied[LS_MAX_MEMBERS];
    uint32_t culprit_count; /* nodes that triggered flow control, with their total time */
    struct ls_flow_culprit {
        char name[LS_NAME_SIZE];
        uint64_t ns;
    } culprits[LS_MAX_MEMBERS];
    uint16_t listen_port; /* the real one */
    uint32_t evicted_count;
    struct ls_uuid evicted[LS_CORE_MAX_EVICTED];
};
/* Writes a view to the error log, in the phrases that operators and log analysers search for. */
void ls_engine_log_view(const struct ls_config *c, const struct ls_uuid *self, bool primary);
/* Logs each member of `before` that `now` lacks. */
void ls_engine_log_gone(const struct ls_config *before, const struct ls_config *now);
void ls_engine_get_stats(struct ls_engine *e, struct ls_engine_stats *out);
void ls_engine_reset_stats(struct ls_engine *e);

/* What this node knows of a member beyond the configuration. */
struct ls_member_report {
    struct ls_uuid id;
    bool connected;
    bool proxy_known, proxy_checked; /* see ls_core_is_proxy_checked() */
    int64_t heard_us;                /* when it last sent anything; 0: never */
    int64_t round_trip_us;           /* -1: unknown */
    int64_t reported_us;             /* when `report` came; 0: never */
    int64_t lag;                     /* write-sets that it had not applied then; -1: unknown */
    struct ls_report report;
};
struct ls_member_reports {
    struct ls_report own;
    bool proxy_known, proxy_checked; /* of this node */
    uint32_t count;
    struct ls_member_report others[LS_MAX_MEMBERS]; /* members, then missing nodes */
};
/* Gets what each member has reported. That is at most a quarter of a second old, while the loop
 * runs. */
void ls_engine_get_reports(struct ls_engine *e, struct ls_member_reports *out);
/* Whether the database's disk is so low on space that its node disconnects itself. */
bool ls_engine_disk_is_low(const char *database_dir);

#endif
