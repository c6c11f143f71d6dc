/* The state of the replication engine. It is private to gcomm/engine; each file's functions are
 * declared in its own header.
 *
 * Threads: the loop thread owns everything that no lock below is said to guard. The sync thread
 * only touches `sync` and, under its lock, the identity. The watchdog thread only reads `watchdog`
 * and `sync`. All other threads come in through engine.h. Locks: `mutex`, `stream.mutex`,
 * `early.mutex`, `managed.mutex`, `applier_wait.mutex`, `sync.mutex`, `watchdog.mutex`,
 * `identity_mutex`. None is taken while another is held, no callback of the provider is made with
 * one held, and no system call that can block is made under `mutex`, `stream.mutex` or
 * `sync.mutex`. */
#ifndef LS_ENGINE_INTERNAL_H
#define LS_ENGINE_INTERNAL_H

#include "gcomm/core/batch_rule.h"
#include "gcomm/core/batch_trial.h"
#include "gcomm/core/restart.h"
#include "gcomm/core/start_peers.h"
#include "gcomm/engine/disk_trend.h"
#include "gcomm/engine/engine.h"
#include "gcomm/engine/lag.h"
#include "gcomm/engine/outsiders.h"
#include "gcomm/engine/peer_commits.h"
#include "gcomm/log/identity.h"
#include "gcomm/net/net.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/loop.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>

/* Sizes of the arrays in the state. */
#define KEEP_MAX_SECONDS 27000 /* ten times the longest innodb_flush_log_at_timeout */
#define PEERS_MAX 256
#define SLOT_BUCKETS 1024
#define BULK_RECV_ORDERED 256
#define ADMIN_REQUESTS_MAX 16

/* A payload in the replication engine's own memory. References are counted on the loop thread. */
struct blob {
    uint32_t refs;
    size_t size;
    uint8_t bytes[];
};

/* A local submission that the core has, or that is committed but not yet taken from the stream.
 * Guarded by `mutex`. The loop thread creates and removes slots, except that the consumer removes a
 * committed one when it takes the entry. */
struct slot {
    struct slot *next;
    uint64_t id;
    struct ls_submission *sub; /* NULL: no thread waits (forgotten, or a control entry) */
    struct blob *blob;         /* the payload, once the engine has a copy */
    uint8_t entry_type;
    bool busy;      /* the loop thread reads the caller's pieces right now */
    bool committed; /* it only remains to be taken from the stream */
    uint64_t size;
    uint64_t hash;
    int64_t sent_us;
};

enum submission_state {
    SUB_IDLE = 0,
    SUB_QUEUED,
    SUB_BUSY,     /* between the queue and the table: before_send, hashing */
    SUB_ORDERING, /* in the table */
    SUB_SETTLED,
};

/* A control entry waiting in the queue, made to look like a submission. */
struct control_submission {
    struct ls_submission sub;
    struct blob *blob;
};

/* An event of the stream that is not an entry. It comes after entry `after`. */
struct mark {
    struct mark *next;
    uint64_t after;
    struct ls_stream_event event;
};

/* The consumer's position in the stream. */
struct taken {
    uint64_t cursor; /* next entry to take; 0: before the first CONNECTED */
    int64_t cut;     /* commit cut in force before it */
    int64_t cut_at;  /* the last seqno before that cut was ordered */
    int64_t applied; /* by the database; -1: unknown. Only in the samples of purge.c */
};

struct stream {
    ls_mutex mutex;
    ls_cond cond;
    uint64_t committed;   /* entries up to here may be taken */
    uint64_t early;       /* and those up to here as early ones */
    uint64_t limit;       /* but none beyond this one (rule 60, a returning quorum can lead) */
    _Atomic bool limited; /* a committed entry is beyond it */
    struct taken at;
    struct mark *head;
    struct mark **tail;
    bool waiting;
    int64_t woken_us; /* when a commit woke the waiting consumer; 0: none has */
    bool wake;
    bool ended; /* LEFT was taken */
};

/* early.c */
struct early {
    _Atomic uint64_t offered; /* the last LS_ACT_EARLY */
    ls_mutex mutex;           /* guards the rest */
    ls_cond cond;
    uint64_t committed;
    uint64_t unknown;      /* `offered` when quorum was last lost */
    uint64_t first, count; /* the entries whose results wait for their commit */
    uint8_t verdicts[LS_CORE_MAX_EARLY];
};

/* applier_wait.c */
struct applier_wait {
    _Atomic int64_t used_until_us;
    ls_mutex mutex;
    ls_cond cond;
    int64_t applied; /* by every other Synced node whose clients read */
};

/* managed.c */
struct managed {
    ls_mutex mutex;
    ls_cond cond;
    uint64_t everywhere;  /* ls_core_held_everywhere() */
    uint32_t probes_owed; /* so many must be on time before a commit waits for the logs again */
    uint64_t probe;       /* the entry that is being timed; 0: none */
    int64_t probe_due_us;
};

struct sync {
    ls_mutex mutex;
    ls_cond cond;
    ls_thread thread;
    bool started;
    bool stop;
    uint64_t asked;  /* counts requests */
    uint64_t served; /* all up to this one */
    bool failed;
    struct ls_error error;
    int64_t since_us;          /* start of the running sync; 0: none */
    _Atomic uint32_t mean_us;  /* of the recent syncs; 0: there was none */
    uint32_t median_us, count; /* see note_median() */
    _Atomic uint8_t grade;     /* ls_sync_grade() of that median; 0: there were too few */
    uint8_t told_grade;        /* to the core; the loop's own */
};

struct watchdog {
    _Atomic bool sync_stalled;
    ls_mutex mutex;
    ls_cond cond;
    ls_thread thread;
    bool started;
    bool stop;
    _Atomic int64_t turn_us; /* time of the loop's last turn; 0: it does not run */
    atomic_int at_disk;      /* the loop's thread is in a call that waits for the disk */
    int64_t loop_logged_us;  /* watchdog thread: when a stall was last logged; 0: none */
    int64_t sync_logged_us;
    bool disk_logged; /* the logged stall was the disk's */
};

struct engine_peer {
    struct ls_uuid id;
    uint64_t incarnation;
    char name[LS_NAME_SIZE];
    char addr[LS_ADDR_SIZE];
    bool up;
    uint64_t bulk_bytes; /* of large payloads in flight to it */
    bool bulk_huge;      /* a payload above BULK_SEND_PEER_MAX is in flight too */
    enum ls_flow pause;  /* whether and why it triggers flow control */
    int64_t pause_us;    /* when it last said so */
    /* joining.c */
    bool listed; /* it was found at an address in wsrep_cluster_address */
    bool foreign_logged;
    bool primary;
    bool silent; /* see ls_start_peer */
    uint64_t heard_bytes;
    int64_t heard_us;               /* when that count last rose */
    struct ls_uuid group, epoch_id; /* as it has announced; zero: it has not */
    int64_t announced_us;
    bool has_spoken; /* bootstrap.c: it has sent a message during the probe */
    /* forming.c */
    uint64_t statement, statement_sent;
    /* restart.c */
    struct ls_restart_statement restart;
    bool has_own_statement; /* the last report to it had this node's */
    /* peer_applied.c */
    bool wants_applied; /* it has subscribed to this node's position */
    bool wants_if_read; /* the same, while clients read here */
    enum { READERS_UNASKED, READERS_ASKED, READERS_TOLD } readers_notice; /* of this node's */
    bool has_no_readers;                                                  /* it has said so */
    int64_t applied_sent;     /* the position last sent to it */
    int64_t applied_due_us;   /* no report goes to it before */
    int64_t applied;          /* the position that it reported; -1: none yet */
    int64_t applied_moved_us; /* its last report, or when it last had all that was awaited */
    bool applied_stalled;     /* it stalled: not waited for until it has caught up */
    /* peer_commits.c */
    int64_t committed;
    uint64_t commits_answered; /* on this connection */
    /* reports.c */
    struct ls_member_report known;
    uint64_t received_bytes; /* at the last check */
};

struct own_index {
    uint64_t index;
    uint64_t id;
};

/* A big payload that is in flight to a peer, or waits for the next attempt. */
struct bulk_transfer {
    struct bulk_transfer *next;
    struct ls_engine *engine;
    struct ls_uuid to;
    uint64_t id;
    struct blob *blob;
    int64_t retry_us;
};

/* admin.c */
enum admin_kind {
    ADMIN_EVENT,       /* event, and what it comes with */
    ADMIN_ADD_PEER,    /* addr */
    ADMIN_REMOVE_PEER, /* addr */
};

struct engine_transition {
    int64_t check_us, replace_us, pause_us;
    uint32_t plain_count; /* of connections that could have TLS, at the last check */
    uint32_t attempts;
};

struct engine_trust {
    uint64_t loads; /* of the TLS files, as last seen */
    struct ls_key_lines file;
    int64_t revoke_us;  /* when the file's next revocation may be passed on */
    int64_t refused_us; /* since when this node is refused as removed; 0: it is not */
    char refuser[LS_ADDR_SIZE], refusal[240];
    int64_t log_us;         /* when a primary node may log a refusal again */
    int64_t rival_until_us; /* until then such a refusal shows a second primary component */
};

struct admin_request {
    enum admin_kind kind;
    uint8_t event; /* enum ls_event_type */
    uint8_t weight;
    bool replica;
    uint16_t format;
    struct ls_uuid id;
    struct ls_key_id key;
    struct ls_plan_request plan;
    char addr[LS_ADDR_SIZE];
};

struct bulk_payload; /* bulk_recv.c */

struct latency {
    uint64_t count;
    double mean, m2, min, max; /* Welford */
    int64_t since_us;          /* for them and the count */
    double sum;
    uint64_t buckets[LS_LATENCY_BUCKETS + 1];
};

/* bootstrap.c; loop thread */
struct bootstrap {
    bool requested;
    bool announce;                            /* the next CONNECTED is by this node's bootstrap */
    int64_t probe_until_us;                   /* 0: not probing */
    int64_t probe_quiet_us;                   /* when a peer was last being dialled or waited for */
    struct ls_uuid heard[2 * LS_MAX_MEMBERS]; /* last members that have shown no newer data */
    size_t heard_count;
    bool wait_logged;
};

/* forming.c; loop thread */
struct forming {
    struct ls_forming rule;
    char **list; /* wsrep_cluster_address */
    struct ls_forming_place *places;
    uint32_t count;
    bool joins; /* LS_EV_JOIN was stepped */
    enum ls_rc (*chosen)(void *ctx, struct ls_error *err);
    void *chosen_ctx;
    struct ls_forming_step last;
    int64_t check_us, log_us, listen_until_us;
};

/* joining.c; loop thread */
struct joining {
    struct ls_start_peers rule;
    bool settled; /* the identity file names this place as its home */
    bool port_closed;
    bool abstains;           /* as the core was told last */
    struct ls_uuid declined; /* see ls_gate */
    int64_t declined_seqno;  /* the last commit that it has kept from that epoch */
    int64_t tried_us;        /* when every listed address had answered or failed; 0: not yet */
    int64_t update_us, tell_us, own_dialled_us;
    int64_t open_us; /* when this node was last primary, or has started */
    int64_t started_us;
};

/* disk_full.c and disks.c; loop thread */
struct disk {
    uint8_t full;           /* disconnected for this disk: LS_DISK_DATA or LS_DISK_LOG; else 0 */
    uint64_t needed_bytes;  /* an entry of this size did not fit on the log's disk */
    int64_t recheck_us;     /* when to check the free space again */
    int64_t ample_until_us; /* writes cannot fill the database's disk before then */
    int64_t low_since_us;   /* the database's disk is full; 0: it is not */
    int64_t measure_us;
    struct ls_report_disks measured;
    struct disk_trend trends[LS_REPORT_DISKS];
    /* any thread */
    _Atomic uint64_t room;         /* that the log had allocated at the end of the last turn */
    _Atomic uint64_t in_flight[2]; /* bytes of local write-sets: small ones, and large ones */
};

/* flow.c */
struct flow {
    /* loop thread */
    int64_t request_sent_us;    /* when this node's request was last sent */
    char culprit[LS_NAME_SIZE]; /* the node that triggered this pause */
    bool logged;                /* this pause */
    bool holds_big;             /* see ls_engine_allow_backlog() */
    enum ls_flow sent;          /* the last request */
    /* under mutex */
    bool active;     /* some node triggers flow control */
    bool big_active; /* some node does for big write-sets */
    int64_t since_us;
    uint64_t paused_at_reset_ns;
    int64_t requested_us; /* since when this node triggers it */
    /* any thread */
    _Atomic uint32_t recv_queue;
    _Atomic uint32_t limit;
    _Atomic uint32_t low;
    _Atomic uint32_t backlog; /* replaces both if it is above the limit */
    atomic_bool requested;
};

#define UNSTORED_MAX 64

/* purge.c; loop thread, but for the atomics */
struct purge {
    struct taken samples[KEEP_MAX_SECONDS + 1]; /* of the stream, one a second */
    size_t next_sample;
    struct taken unstored[UNSTORED_MAX]; /* at each new cut, until the database has it on disk */
    size_t unstored_count;
    struct taken stored; /* the last of them that it has; cursor 0: none */
    _Atomic int64_t stored_applied, stored_recorded; /* see ls_engine_stored() */
    _Atomic int64_t drains_until_us;                 /* see ls_engine_log_drains() */
    int64_t warned_us;         /* last warning that the log outgrows its disk; 0: none */
    bool more;                 /* the last purge left something to the next */
    bool low_on_disk;          /* the log has to shrink, */
    atomic_bool low_on_memory; /* or the provider's certification index */
    atomic_bool log_full;      /* new write-sets wait for space on the log's disk */
    atomic_uint keep_s;        /* the database may lack what was taken in so many seconds */
};

/* retention.c; loop thread */
struct retention {
    struct ls_retention wanted;       /* under mutex */
    uint64_t limit_bytes;             /* of the log, now */
    bool tight_logged;                /* warned that the disk is too small for gcache.size */
    int64_t limits_us, report_us;     /* when those are due */
    bool more;                        /* the archive is being purged */
    char keys[LS_LOG_KEYS_TEXT_SIZE]; /* as last logged */
};

/* bulk_send.c and bulk_recv.c; loop thread */
struct bulk {
    struct bulk_transfer *retries;
    struct bulk_payload *buffered;
    struct ls_sub_id ordered[BULK_RECV_ORDERED]; /* the last large ones: not buffered again */
    size_t ordered_next;
};

/* submit.c; under mutex */
struct submit {
    ls_cond capacity;     /* submitters that wait for queue capacity, */
    ls_cond big_capacity; /* and those with a large write-set */
    ls_cond idle;         /* threads in ls_engine_submit_forget() */
    struct ls_submission *queue;
    struct ls_submission **queue_tail;
    struct slot *slots[SLOT_BUCKETS];
    struct slot *free_slots;
    uint64_t *cancelled; /* ids, for LS_EV_CANCEL */
    size_t cancelled_count, cancelled_cap;
    uint32_t pending;
    uint64_t pending_big_bytes; /* of the big ones that are not huge */
    uint32_t pending_huge;
    uint32_t small_waiters;
    uint32_t big_waiters;
    uint32_t idle_waiters;
    bool waking; /* one of the small_waiters was signalled and does not run yet */
    atomic_uint kick;
};

/* batching.c */
struct batching {
    /* any thread */
    atomic_bool is_allowed;    /* commit.batching */
    atomic_bool is_on;         /* the leader has set a period */
    _Atomic int64_t period_us; /* of this node's own beats; 0: it holds nothing */
    _Atomic uint64_t wakeups, wakeup_us;
    /* under mutex */
    struct ls_batch next; /* what clients know of the next batch; its now_us stays 0 */
    uint64_t submitted, open_transactions;
    /* loop thread */
    struct ls_batch_trial trial;
    struct ls_yield_account yields;
    unsigned cpus;
    uint64_t ordered, ordered_deep;
    uint64_t batched;                 /* see ls_engine_stats */
    int64_t told_us, tell_us;         /* the period that the peers know, and when to repeat it */
    int64_t heard_us, heard_until_us; /* the leader's period, and when it expires */
    struct ls_timer *timer;
    int64_t beat_us;
    uint32_t unsent;
    uint64_t acknowledged; /* held_fed in the last turn */
    bool has_urgent_entry; /* among the unsent ones */
    bool owes_urgent;      /* LS_SIGNAL_URGENT, to the leader */
};

/* admin.c; under mutex */
struct admin {
    struct admin_request requests[ADMIN_REQUESTS_MAX];
    size_t count;
    bool forcing; /* the core has a request to force a primary component; loop thread */
    bool force_ended, force_failed; /* its result; `state` signals it */
};

/* reports.c */
struct reports {
    int64_t check_us, send_us;          /* when each is due; loop thread */
    struct ls_member_reports published; /* under mutex; the loop thread writes it */
    struct ls_outsiders outsiders;      /* as `published` */
};

/* restart.c */
struct restart {
    struct last_members *former;     /* NULL unless this node has lost its log, and waits */
    uint64_t stored;                 /* fingerprint of the file; 0: unknown */
    uint64_t pending_until;          /* the stored configuration is committed with this index */
    struct ls_restart_statement own; /* its id is zero while this node makes none */
    struct ls_uuid choice;
    struct ls_restart_decision last;
    int64_t check_us, log_us, act_us; /* when each is due */
};

struct ls_engine {
    struct ls_engine_options opt;
    char *strings[8];
    struct ls_tls *tls; /* NULL: plain connections */

    atomic_bool inconsistent; /* why this node leaves */

    struct ls_identity_file *identity_file;
    ls_mutex identity_mutex;
    /* The durable mark (identity.durable_index) promises that the log is on disk up to there. The
     * sync thread raises it only to an index at or above mark_from. That is the log's end when
     * log.sync=majority was switched on, or the base of a reset log: a sync that began earlier
     * proves nothing about what was acknowledged in between. UINT64_MAX: log.sync=none, and the
     * mark stays 0 until a clean close. Guarded by identity_mutex. */
    uint64_t mark_from;
    struct ls_identity identity;
    struct ls_log *log;
    struct ls_gtid position; /* of the database */
    struct ls_start_evidence evidence;
    struct ls_start_plan plan;
    bool guarded; /* there is a database whose commits need protection */
    bool aside;   /* the former log is set aside (gcomm/log/aside.h) */
    struct joining joining;
    struct forming forming;
    struct restart restart;

    /* loop thread */
    struct ls_core *core;
    struct ls_loop *loop;
    struct ls_net *net;
    struct ls_timer *timer;
    struct ls_async *async;
    struct ls_hook *hook;
    ls_thread thread;
    bool started;
    bool need_state;
    bool was_early;   /* see ls_core_start */
    bool sync_on;     /* log.sync=majority */
    bool welcomed;    /* a CONNECTED is in the stream */
    bool turn_dirty;  /* the core had an event since the last FLUSH */
    bool log_writing; /* a large entry was appended, and the core waits for LOG_WRITTEN */
    bool log_dirty;   /* appended and not flushed */
    struct engine_trust trust;
    struct engine_transition transition;
    bool config_dirty;     /* engine_config_changed() is due */
    bool message_verdicts; /* the APPEND being stepped carries certification results */
    bool left;
    bool damage_logged;
    bool log_shortened;     /* by another program, so the disk is not at fault */
    bool files_logged;      /* logged that the files cannot be restored */
    int64_t files_watch_us; /* when the files are checked next */
    bool state_open;        /* identity and log are open, and are to be kept */
    bool failed;
    bool cut_off; /* after LEFT: connections are closed */
    bool isolated;
    bool minority;         /* loop.c */
    atomic_bool in_touch;  /* loop.c */
    unsigned want_applied; /* the subscription, as the peers know it */
    bool has_readers;      /* likewise */
    bool applied_counted;  /* applied_by_all is kept current */
    bool watch_applied;    /* the provider compares its position with the peers' */
    int64_t cut_us;        /* isolated: when the connections are cut */
    int64_t now_us;
    int64_t left_us;
    int64_t leave_due_us; /* 0: not leaving */
    int64_t housekeeping_us, watch_us;
    struct {
        uint64_t appended; /* last_appended at the last tick */
        int64_t since_us;
        bool slowed;
    } idle;
    int64_t resent_check_us;
    int64_t tls_check_us;   /* next check whether a certificate expires soon */
    int64_t progress_us;    /* next check of what this node waits for */
    int64_t wait_logged_us; /* when that was logged last */
    int64_t applied_fed;
    uint64_t delivered_fed;
    uint64_t held_fed;
    uint64_t sync_asked;         /* last index that a sync was asked for */
    uint64_t incarnation_before; /* as the identity file had it at the start */
    bool older_files_logged;
    /* While non-primary: the reachable members as last put in the stream, and as seen a second ago.
     * A change enters the stream only when two successive checks agree. seen_streamed has no
     * members while this node is primary. */
    struct ls_config seen_streamed, seen_last;
    uint64_t last_appended;
    uint64_t commit_owed; /* committed, but not yet written and in the stream; 0: nothing is */
    struct ls_log_pin *evicting; /* loop.c */
    struct own_index *own;       /* ring: local submissions in the log, not yet committed */
    size_t own_head, own_count, own_cap;
    struct ls_entry *send_entries;
    size_t send_cap;
    struct engine_peer peers[PEERS_MAX];
    size_t peer_count;
    uint64_t read_token;
    struct read_batch *reads_asked; /* the list of batches that the core has */

    /* under mutex */
    ls_mutex mutex;
    ls_cond state;                /* waiting for the primary component */
    struct read_batch *reads_new; /* the batch that new readers join; read_index.c */
    bool reads_wait;              /* for the core, so a turn of the loop is sure to come */
    struct ls_leased_read leased; /* only the loop thread writes these two */
    int64_t leased_seqno;
    ls_cond applied_moved;
    int64_t applied_by_all;  /* peer_applied.c; INT64_MAX: no member is waited for */
    int64_t applied_awaited; /* highest seqno that a thread has waited for */
    bool open;               /* primary: submissions are taken */
    bool was_primary;        /* this node has been in a primary component */
    bool closed;             /* LEFT is in the stream */
    bool leave;
    bool new_params;
    /* Counts the NONPRIMARY events that are in the stream or being handled. The core may be primary
     * again by then, but the consumer does not know yet which of its submissions were lost. New
     * submissions and causal reads are therefore refused until the count is 0. */
    unsigned unseen_losses;
    char closed_text[240];
    char advice[LS_ADVICE_SIZE];
    bool refused; /* see ls_engine_is_refused() */
    struct ls_core_params params;
    struct ls_engine_stats stats;
    struct latency latency;

    atomic_bool isolate;
    atomic_bool stop;
    atomic_bool consumer_failed; /* the consumer cannot read its next entry */
    atomic_bool log_damaged;     /* corruption.c: an entry could not be read */
    _Atomic int64_t applied;
    _Atomic uint64_t delivered;
    atomic_bool applied_option;       /* ack.level=applied */
    _Atomic int applied_waiters;      /* in ls_engine_await_applied_once() */
    atomic_bool applied_wanted_there; /* some peer has subscribed to applied_here */
    _Atomic int64_t applied_here;
    _Atomic int64_t read_until_us; /* see ls_engine_note_read() */

    /* By feature; each struct says what guards its fields. */
    struct bootstrap bootstrap;
    struct disk disk;
    struct flow flow;
    struct purge purge;
    struct retention retention;
    struct bulk bulk;
    struct submit submit;
    struct batching batching;
    struct admin admin;
    struct reports reports;
    struct lag lag;
    struct peer_commits peer_commits;
    struct stream stream;
    struct early early;
    struct managed managed;
    struct applier_wait applier_wait;
    struct sync sync;
    struct watchdog watchdog;
};

#endif
