/* The state of the replication engine. Nothing here is seen outside of gcomm/engine; each file's
 * functions are declared in its own header.
 *
 * Threads: the loop thread owns everything that no lock below is said to guard. The sync thread
 * only touches `sync` and, under its lock, the identity. The watchdog thread only reads
 * `watchdog` and `sync`. All other threads come in through engine.h. Locks: `mutex`,
 * `stream.mutex`, `sync.mutex`, `watchdog.mutex`, `identity_mutex`. None is taken while another is
 * held, no callback of the provider is made with one held, and no system call that can block is
 * made under `mutex`, `stream.mutex` or `sync.mutex`. */
#ifndef LS_ENGINE_INTERNAL_H
#define LS_ENGINE_INTERNAL_H

#include "gcomm/engine/engine.h"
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

/* Bytes of the engine's own. Counted on the loop thread. */
struct blob {
    uint32_t refs;
    size_t size;
    uint8_t bytes[];
};

/* Local submissions that the core knows of, and those that are committed but not yet taken from the
 * stream. Guarded by `mutex`; created and, but for the taking, removed by the loop thread. */
struct slot {
    struct slot *next;
    uint64_t id;
    struct ls_submission *sub; /* NULL: nobody waits (forgotten, or a control entry) */
    struct blob *blob;         /* the bytes, when they are ours */
    uint8_t entry_type;
    bool busy;      /* the loop thread reads the caller's pieces just now */
    bool committed; /* only the taking from the stream is left */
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

/* An event of the stream that is no entry: it comes after entry `after`. */
struct mark {
    struct mark *next;
    uint64_t after;
    struct ls_stream_event event;
};

/* How far the stream is. */
struct taken {
    uint64_t cursor; /* next entry to take; 0: before the first CONNECTED */
    int64_t cut;     /* commit cut in force before it */
    int64_t applied; /* by our own database; -1: not known (samples of purge.c) */
};

struct stream {
    ls_mutex mutex;
    ls_cond cond;
    uint64_t committed; /* entries up to here may be taken */
    struct taken at;
    struct mark *head;
    struct mark **tail;
    bool waiting;
    bool wake;
    bool ended; /* LEFT was taken */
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
    int64_t since_us;         /* of the sync under way; 0: none */
    _Atomic uint32_t mean_us; /* of the recent syncs; 0: there was none */
};

struct watchdog {
    ls_mutex mutex;
    ls_cond cond;
    ls_thread thread;
    bool started;
    bool stop;
    _Atomic int64_t turn_us; /* the loop has last come round; 0: there is none */
    atomic_int at_disk;      /* the loop's thread is in a call that waits for the disk */
    int64_t loop_told_us;    /* watch thread: when it was last said; 0: it is well */
    int64_t sync_told_us;
    bool disk_told; /* and that it is the disk */
};

struct engine_peer {
    struct ls_uuid id;
    uint64_t incarnation;
    char name[LS_NAME_SIZE];
    char addr[LS_ADDR_SIZE];
    bool up;
    uint64_t bulk_bytes; /* big payloads on their way to it, */
    bool bulk_huge;      /* and one that is larger than all of them may be */
    enum ls_flow pause;  /* it asks for a pause, and why */
    int64_t pause_us;    /* said so last */
    /* joining.c */
    bool listed; /* it was found at an address in wsrep_cluster_address */
    bool foreign_told;
    struct ls_uuid group, epoch_id; /* as it has announced; zero: it has not */
    int64_t announced_us;
    /* forming.c */
    uint64_t statement, statement_sent;
    /* peer_applied.c */
    bool wants_applied;       /* it is to be told */
    int64_t applied_told;     /* what it was told last */
    int64_t applied;          /* what it has told, -1: nothing yet */
    int64_t applied_moved_us; /* when, or when it was last not waited for */
    bool applied_lost;        /* it stood still: not waited for until it has caught up */
    /* reports.c */
    struct ls_member_report known;
    uint64_t received_bytes; /* at the last look */
};

struct own_index {
    uint64_t index;
    uint64_t id;
};

/* A big payload that is on its way to a peer, or waits for the next attempt. */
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

struct admin_request {
    enum admin_kind kind;
    uint8_t event; /* enum ls_event_type */
    uint8_t weight;
    uint16_t format;
    struct ls_uuid id;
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
    bool announce;          /* the next CONNECTED is by our own bootstrap */
    bool bare;              /* of a new cluster without data: no node discards its data for that */
    int64_t probe_until_us; /* 0: not probing */
    int64_t probe_quiet_us; /* when a peer was last being dialled or waited for */
};

/* forming.c; loop thread */
struct forming {
    struct ls_forming rule;
    char **list; /* wsrep_cluster_address */
    struct ls_forming_place *places;
    uint32_t count;
    bool joins; /* the core has been told to */
    enum ls_rc (*chosen)(void *ctx, struct ls_error *err);
    void *chosen_ctx;
    struct ls_forming_step last;
    int64_t look_us, log_us, listen_until_us;
};

/* joining.c; loop thread */
struct joining {
    /* The members in a log that may be a copy, until the configuration has led to them. */
    struct {
        struct ls_uuid id;
        uint64_t incarnation;
    } inherited[LS_MAX_MEMBERS];
    uint32_t inherited_count;
    bool inherits; /* there were such members at the start */
    bool settled;  /* the identity file names this place as its home */
    bool port_closed;
    uint64_t joined_index;
    int64_t started_us;
};

/* disk_full.c; loop thread */
struct disk {
    const char *full;      /* disconnected because the disk of this is full; else NULL */
    uint64_t needed_bytes; /* an entry of this size did not fit on the log's disk */
    int64_t recheck_us;    /* when to check the free space again */
    int64_t low_since_us;  /* the database's disk is full; 0: it is not */
};

/* flow.c */
struct flow {
    /* loop thread */
    int64_t request_sent_us;    /* our request for a pause was last sent */
    char culprit[LS_NAME_SIZE]; /* the node that triggered this pause */
    bool logged;                /* this pause */
    /* under mutex */
    bool active; /* some node triggers flow control */
    int64_t since_us;
    uint64_t paused_at_reset_ns;
    int64_t requested_us; /* since when this node triggers it */
    /* any thread */
    _Atomic uint32_t recv_queue;
    _Atomic uint32_t limit;
    _Atomic uint32_t low;
    atomic_bool requested;
};

/* purge.c; loop thread, but for the atomics */
struct purge {
    struct taken samples[KEEP_MAX_SECONDS + 1]; /* of the stream, one a second */
    size_t next_sample;
    uint64_t sample_count;
    int64_t warned_us;         /* of a log that outgrows its disk; 0: not yet */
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
    bool tight_told;                  /* that the disk is too small for gcache.size */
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
    unsigned cpus;
    atomic_uint queued;      /* counts the write-sets that entered the queue */
    atomic_bool saturated;   /* one of them came with more open transactions than CPUs */
    int64_t credit_us;       /* loop thread: time that the yields saved, less what they took */
    int64_t paused_until_us; /* loop thread */
};

/* admin.c; under mutex */
struct admin {
    struct admin_request requests[ADMIN_REQUESTS_MAX];
    size_t count;
};

/* reports.c */
struct reports {
    int64_t look_us, send_us;           /* when each is due; loop thread */
    struct ls_member_reports published; /* under mutex; the loop thread writes it */
};

struct ls_engine {
    struct ls_engine_options opt;
    char *strings[8];
    struct ls_tls *tls; /* NULL: plain connections */

    struct ls_identity_file *identity_file;
    ls_mutex identity_mutex;
    uint64_t mark_from; /* the durable mark means nothing below; UINT64_MAX: log.sync=none */
    struct ls_identity identity;
    struct ls_log *log;
    struct ls_gtid position; /* of the database */
    struct ls_start_evidence evidence;
    struct ls_start_plan plan;
    bool guarded; /* there is a database whose commits need protection */
    bool aside;   /* the former log is set aside (gcomm/log/aside.h) */
    struct joining joining;
    struct forming forming;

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
    bool sync_on;          /* log.sync=majority */
    bool welcomed;         /* a CONNECTED is in the stream */
    bool turn_dirty;       /* the core had an event since the last FLUSH */
    bool log_writing;      /* a large entry was appended, and the core waits for LOG_WRITTEN */
    bool log_dirty;        /* appended and not flushed */
    bool config_dirty;     /* look at the configuration again */
    bool message_verdicts; /* the APPEND being stepped carries verdicts */
    bool left;
    bool damage_told;
    bool log_shortened;     /* by another program, so the disk is not at fault */
    bool files_told;        /* that they cannot be restored */
    int64_t files_watch_us; /* when the files are checked next */
    bool state_open;        /* identity and log are, as they are to be kept */
    bool failed;
    bool cut_off; /* after LEFT: connections are closed */
    bool isolated;
    bool minority;        /* minority.c */
    bool want_applied;    /* applied_option or watch_applied, as the peers know it */
    bool applied_counted; /* applied_by_all is kept current */
    bool watch_applied;   /* the provider compares itself with the others */
    int64_t cut_us;       /* isolated: when the connections are cut */
    int64_t now_us;
    int64_t left_us;
    int64_t leave_due_us; /* 0: not leaving */
    int64_t housekeeping_us, watch_us;
    int64_t tls_tell_us;  /* when it is looked at next whether a certificate expires soon */
    int64_t progress_us;  /* when to look whom we wait for */
    int64_t wait_told_us; /* when that was logged last */
    int64_t applied_fed;
    uint64_t delivered_fed;
    uint64_t held_fed;
    uint64_t sync_asked;         /* last index that a sync was asked for */
    uint64_t incarnation_before; /* as the identity file had it at the start */
    bool older_files_told;
    /* Out of the primary component: who was seen, as the stream was told (without members: in it),
     * and a second ago. */
    struct ls_config seen_told, seen_last;
    uint64_t last_appended;
    uint64_t commit_owed; /* committed, but not yet written and in the stream; 0: nothing is */
    struct ls_log_pin *evicting; /* eviction.c */
    struct own_index *own;       /* ring: own submissions in the log, not yet committed */
    size_t own_head, own_count, own_cap;
    struct ls_entry *send_entries;
    size_t send_cap;
    struct engine_peer peers[PEERS_MAX];
    size_t peer_count;
    uint64_t read_token;
    struct read_batch *reads_asked; /* whose question is under way */

    /* under mutex */
    ls_mutex mutex;
    ls_cond state;                /* waiting for the primary component */
    struct read_batch *reads_new; /* who comes now; read_index.c */
    struct ls_leased_read leased; /* only the loop thread writes these two */
    int64_t leased_seqno;
    ls_cond applied_moved;
    int64_t applied_by_all;  /* peer_applied.c; INT64_MAX: nobody is waited for */
    int64_t applied_awaited; /* highest seqno that anybody waited for */
    bool open;               /* primary: submissions are taken */
    bool been_in;            /* there was a primary component with us in it */
    bool closed;             /* LEFT is in the stream */
    bool leave;
    bool new_params;
    /* NONPRIMARY events that the consumer has not handled. Until then it does not know which of its
     * submissions were lost, and takes no other in their place. */
    unsigned unseen_losses;
    char closed_text[240];
    char advice[LS_ADVICE_SIZE];
    bool refused; /* see ls_engine_is_refused() */
    struct ls_core_params params;
    struct ls_engine_stats stats;
    struct latency latency;

    atomic_bool isolate;
    atomic_bool stop;
    atomic_bool consumer_failed; /* it cannot read what comes next for it */
    atomic_bool log_damaged;     /* corruption.c: an entry could not be read */
    _Atomic int64_t applied;
    _Atomic uint64_t delivered;
    atomic_bool applied_option;       /* ack.level=applied */
    _Atomic int applied_waiters;      /* in ls_engine_await_applied_once() */
    atomic_bool applied_wanted_there; /* some peer wants to be told */
    _Atomic int64_t applied_here;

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
    struct stream stream;
    struct sync sync;
    struct watchdog watchdog;
};

#endif
