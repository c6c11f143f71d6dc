/* Local transactions and local TOI: one context each, its state machine, and the table of them.
 *
 *                 abort                    abort: flag only
 *   EXECUTING ----------> ABORTED <----+  (the outcome decides)
 *       | certify           ^          |
 *       v                   | refused  |
 *   SUBMITTING -------------+          |
 *       | the engine sends             |
 *       v             will never be ordered
 *     SENT ----------------------------+
 *       |  component lost: outcome unknown
 *       +-----------------> LOST
 *       | ordered, certified or not
 *       +-- fail ---------> FAILED --enter--> LEAVING --leave--> ROLLED_BACK
 *       +-- pass, flagged -----------+
 *       v                            v
 *   CERTIFIED ---- abort ------> MUST_REPLAY --replay_trx--> REPLAYING
 *       | enter        | replay_trx (never aborted here)       | ^  | enter
 *       |              +---------------------------------------+-+  |
 *       v                                                           v
 *   COMMITTING <----------------------------------------------------+
 *       | leave      \ leave with an error that the other nodes have, too
 *       v             +---> FAILED
 *   COMMITTED
 *
 * A streaming transaction takes this path once for each fragment, and release leads from COMMITTED
 * back to EXECUTING (ABORTED if it was BF-aborted meanwhile). Only its last fragment is replayed.
 * An earlier one that fails, or is BF-aborted before the commit order, goes from SENT or CERTIFIED
 * to DROPPED, and the transaction is rolled back. The last fragment stays SENT when the primary
 * component is lost (streams.h).
 *
 * SUBMITTING to SENT happens on the engine's thread, SENT to its result or LOST on the delivery
 * thread, aborts on whatever thread needs the locks, all else on the client's thread: each move
 * under the transaction's own lock. */
#ifndef LS_PROVIDER_ORDER_TRX_H
#define LS_PROVIDER_ORDER_TRX_H

#include "plugin/provider/order/commit_plan.h"
#include "plugin/provider/order/key_names.h"

#include "certification/order/fills.h"
#include "certification/order/id_rule.h"
#include "gcomm/engine/engine.h"
#include "plugin/binlog/statement_time.h"
#include "wsrep/base/uuid.h"
#include "wsrep/os/thread.h"
#include "wsrep/writeset/writeset.h"

#include <stdatomic.h>
#include <stdint.h>

enum ls_trx_state {
    LS_TRX_EXECUTING = 0,
    LS_TRX_ABORTED, /* will not be ordered */
    LS_TRX_SUBMITTING,
    LS_TRX_SENT,
    LS_TRX_LOST, /* whether it is ordered one day is not known */
    LS_TRX_CERTIFIED,
    LS_TRX_FAILED, /* ordered, failed certification */
    LS_TRX_LEAVING,
    LS_TRX_ROLLED_BACK,
    LS_TRX_MUST_REPLAY,
    LS_TRX_REPLAYING,
    LS_TRX_COMMITTING,
    LS_TRX_COMMITTED,
    LS_TRX_DROPPED, /* an ordered fragment that the server does not store */
    LS_TRX_STATE_COUNT,
};

/* What the server's opaque handle points to; the first field of struct ls_trx and of a remote
 * event, so that commit_order_* can tell them apart. */
enum ls_handle_kind {
    LS_HANDLE_LOCAL = 0x10ca1,
    LS_HANDLE_REMOTE = 0x4e307e,
    LS_HANDLE_UNORDERED =
        0xb011d, /* of a call that is outside the commit order (ddl/build/builder.h) */
};

/* The settings of a statement that writes generated columns. */
struct ls_trx_settings {
    size_t at;   /* an offset among its events */
    void *event; /* that carries them, for free() */
    size_t size;
};

/* What the keys of the current write-set have shown about its rows (client/row_keys.h). */
struct ls_trx_rows {
    uint64_t *tables; /* the names of those with a written row, also by a cascade */
    size_t table_count;
    struct ls_fill_set removed; /* owned by client/writes.c */
    bool has_secondary_reference;
    bool has_hashed;
    bool may_have_date_mode;         /* owned by client/row_settings.c */
    struct ls_statement_time *times; /* owned by client/row_keys.c */
    size_t time_count, time_capacity;
    struct ls_trx_settings *settings; /* owned by client/row_settings.c */
    size_t settings_count;
    uint64_t zone;      /* without patches: the sample of its time zone; 0: none matters */
    const char *unsent; /* the client's error for a setting that the other nodes cannot be told */
};

/* Whether the write-set has written a row of the table with this hashed name. */
bool ls_trx_rows_have_table(const struct ls_trx_rows *rows, uint64_t name);
/* Adds a table to those with a written row, unless it is among them. */
void ls_trx_rows_add_table(struct ls_trx_rows *rows, uint64_t name);

struct ls_trx {
    enum ls_handle_kind kind;
    ls_mutex lock;
    ls_cond cond; /* the state moved on from SUBMITTING or SENT */
    uint64_t id;  /* the server's, or the connection of a TOI */
    uint64_t conn;
    void *connection; /* the server's, to find a BF abort's victim; NULL: unknown */
    void *session;    /* the one on which it began, known on more servers */
    bool given_up;    /* the server aborts it no more, and its connection may have ended */
    enum ls_trx_state state;
    bool aborted;    /* by an ordered write-set, see abort in the drawing */
    bool sent;       /* it has left the send queue */
    bool early;      /* it was certified before its entry was committed (rule 57) */
    bool needs_sync; /* some of its rows are not safe to apply twice (rule 61) */
    bool unlogged;   /* the server has a binary log, and its session has sql_log_bin=0 */
    bool waited;     /* for its commit to be durable (client/answer.h) */
    bool retired;    /* its seqno passed both orders */
    bool awaited;    /* the next one slept until it had left the commit order */
    bool fragment;   /* the write-set in flight is a fragment, and more will follow */
    bool streaming;  /* a fragment was sent, and no rollback fragment: other nodes hold locks */
    bool stranded;   /* counted by ls_streams_strand() */
    struct ls_commit_plan plan; /* from its entry into the commit order on */
    bool fenced;                /* DDL has kept it off a table, so its client should wait */
    int64_t most_seen;   /* bounds the last_seen of a replacement (ddl/origin/replace.h); 0: none */
    bool lost_fragments; /* a TOI statement has aborted it, so the server has removed them */
    bool has_met_replica; /* this node was one when the server passed events, which are left out */
    bool may_lack_rows;   /* InnoDB may have taken back rows whose events stay (client/guard.h) */
    enum ls_rc append_rc; /* the first failure to add a key or data to `builder` */
    uint32_t flags;       /* enum ls_ws_flag, as sent */
    int64_t submitted_us; /* since when it waits to be sent */
    struct ls_ws_builder *builder;
    struct ls_key_names key_names;
    struct ls_trx_rows rows;
    /* Owned by client/converted_writes.c, like the next two. For free(); NULL: none. */
    struct ls_converted_write *_Atomic converted;
    bool has_unconverted_rows;
    bool ends_its_session; /* the provider commits it for its client */
    uint64_t sequence; /* a hash of the one that its last key names; 0: none (client/deadlocks.c) */
    int64_t
        scan_seen; /* where it has looked for other streams (client/keyless.c); else INT64_MAX */
    uint64_t sent_size; /* owned by client/fragment.c, like the next three */
    bool taken_back;
    bool has_sent_row;
    uint64_t early_savepoints; /* a bit for the hash of each that was sent before that row */
    /* Tables with generated ids that no index keeps unique (mariadb/hooks/generated_ids.h), and a
     * seqno up to which no write-set has inserted into them while it ran. */
    struct ls_id_tables id_tables;
    int64_t ids_seen;
    bool may_repeat_ids; /* it has written any such table, also with cluster.transparent off */
    bool meets_consecutive_ids;     /* owned by transparent/client/unshared.c, like the next */
    bool has_drawn_unreserved;      /* from a sequence, so it must not commit */
    bool rejected;                  /* by certification */
    int64_t conflict_seqno;         /* of the write-set that it failed against; 0: none */
    struct ls_hash128 conflict_key; /* that both have */
    struct ls_submission sub;
    int64_t seqno; /* LS_SEQNO_UNDEFINED until ordered */
    int64_t depends_on;
    int64_t stored_seqno; /* this node had committed all up to it before the present rows */
    int64_t stream_seen;  /* last_seen of its first fragment */
    uint64_t index;       /* of its entry in the log */
    void *yielded;  /* its connection, if that was closed for its LOCK TABLES (client/locked.h) */
    void *provider; /* for the engine's callbacks */
    struct ls_trx *hash_next;
    struct ls_trx *undecided_next; /* owned by streams.c */
    /* owned by pending.c */
    struct ls_trx *pending_prev, *pending_next;
    bool is_pending;
    int64_t last_seen;
};

const char *ls_trx_state_name(enum ls_trx_state s);

/* Adds a key to the write-set, unless append_rc is set, and sets that if it fails. table: its
 * schema and name, for the report of a conflict; NULL: they are not at hand. The last of three
 * parts names the row. */
void ls_trx_add_key(struct ls_trx *trx, const struct ls_piece *parts, size_t count,
                    enum ls_key_type type, const struct ls_piece *table);

/* One move of the state machine; asserts that the drawing has it. The lock is held. */
void ls_trx_move(struct ls_trx *trx, enum ls_trx_state to);

/* abort_certification, the decision only (contract 3.6). bf_seqno: of the aborter; below 1: it has
 * none. */
enum ls_abort_action {
    LS_ABORT_REFUSED,     /* the aborter must wait */
    LS_ABORT_DONE,        /* granted */
    LS_ABORT_KICK_SUBMIT, /* granted; wake it from waiting for queue capacity */
    LS_ABORT_KICK_COMMIT, /* granted; wake it from commit_order_enter */
};
enum ls_abort_action ls_trx_abort(struct ls_trx *trx, int64_t bf_seqno);

/* Sets the certification result, with the lock held. The caller wakes the client. */
void ls_trx_decide(struct ls_trx *trx, bool pass, int64_t seqno, int64_t depends_on,
                   uint64_t index);

/* From now on it runs on this connection; NULL: one that is unknown. Takes the lock. */
void ls_trx_run_on(struct ls_trx *trx, void *connection);
/* Takes the lock. */
void ls_trx_give_up(struct ls_trx *trx);

/* Takes the lock. */
bool ls_trx_is_streaming(struct ls_trx *trx);
/* After a fragment is stored: empties the context for the next one. The lock is held. */
void ls_trx_next_fragment(struct ls_trx *trx);

#define LS_TRX_SHARDS 64
#define LS_TRX_BUCKETS 64 /* per shard */

struct ls_trx_shard {
    ls_mutex lock;
    struct ls_trx *buckets[LS_TRX_BUCKETS];
};

struct ls_trx_table {
    struct ls_trx_shard shards[LS_TRX_SHARDS];
    _Atomic uint32_t count;
};

void ls_trx_table_init(struct ls_trx_table *t);
void ls_trx_table_destroy(struct ls_trx_table *t);
/* NULL when there is none. The pointer is the client thread's until it removes it. */
struct ls_trx *ls_trx_find(struct ls_trx_table *t, uint64_t id);
/* NULL when memory is short. */
struct ls_trx *ls_trx_create(struct ls_trx_table *t, uint64_t id);
/* Frees it. */
void ls_trx_remove(struct ls_trx_table *t, struct ls_trx *trx);
uint32_t ls_trx_count(struct ls_trx_table *t);
/* Runs fn on each transaction, under its shard's lock. */
void ls_trx_each(struct ls_trx_table *t, void (*fn)(struct ls_trx *trx, void *arg), void *arg);
/* Runs fn on the transaction with this id under the shard's lock, so that it cannot be removed
 * meanwhile. False when there is none. */
bool ls_trx_with(struct ls_trx_table *t, uint64_t id, void (*fn)(struct ls_trx *trx, void *arg),
                 void *arg);

#endif
