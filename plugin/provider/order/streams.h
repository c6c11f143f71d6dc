/* What this node still owes, or does not know, about its own streaming transactions.
 *
 * Rollback fragments in flight. The local rollback frees the rows at once, the other nodes only
 * when they apply the fragment. A local write to those rows is exempt from the conflict, and if it
 * were ordered first it would block their appliers. So new write-sets wait for these fragments.
 * Causal reads do too: until then, the stream's stored fragments outlive the client's ROLLBACK.
 *
 * Undecided commits. If the primary component is lost after a commit fragment was sent, the
 * transaction must keep its rows: were it rolled back and the fragment ordered all the same, this
 * node would commit only the last fragment's rows. It waits until its entry is delivered, or until
 * a view ends its node's streams.
 *
 * Stranded transactions could not replicate a fragment, and are about to roll
 * back. The server's view callback can miss that moment and wait for ever, so the view waits first.
 *
 * Statements that did not succeed here. DDL rolls back the streams that hold its tables, on each
 * node by itself. One that is skipped or fails here may have done so elsewhere, and those nodes
 * could not commit the stream. So no stream of this node commits on a table that such a statement
 * has named.
 *
 * The lock is taken outside trx->lock. */
#ifndef LS_PROVIDER_ORDER_STREAMS_H
#define LS_PROVIDER_ORDER_STREAMS_H

#include "plugin/provider/order/trx.h"

#include "wsrep/os/thread.h"
#include "wsrep/writeset/writeset.h"

#include <stdatomic.h>

/* ---- tables without a primary key ---- */

/* The tables without a primary key that open streams have written (client/keyless.h).
 *
 * Certification never fails a write-set against another of its own node, so local streams acquire
 * such tables here. The lock is taken inside any other. */

/* The parts of the key for such a table. The server's keys have at most three. */
#define LS_STREAM_KEY_DEPTH 4

struct ls_stream_tables {
    ls_mutex lock;
    struct ls_stream_table_use *uses;
    _Atomic size_t count;
    _Atomic int64_t remote_seqno; /* the highest fragment with such a key that an applier began */
};

/* False: another transaction has acquired the table, and one of the two scans it. */
bool ls_stream_tables_acquire(struct ls_stream_tables *s, uint64_t trx_id,
                              const struct ls_piece table[2], bool scans);
/* Call it once no later write-set of this node can be ordered before the end of that stream. */
void ls_stream_tables_release(struct ls_stream_tables *s, uint64_t trx_id);

/* Call it before a fragment of another node is applied. */
void ls_stream_tables_note_remote(struct ls_stream_tables *s, int64_t seqno,
                                  const struct ls_ws_view *view);
/* The last_seen for a fragment that has looked for other streams at seqno `checked`: `seen`, or one
 * that lets certification find those that were applied since. */
int64_t ls_stream_tables_last_seen(struct ls_stream_tables *s, int64_t checked, int64_t seen);

/* ---- streams ---- */

struct ls_statement_key {
    int64_t seqno;
    struct ls_hash128 hash;
};

struct ls_streams {
    ls_mutex lock;
    ls_cond changed;
    uint64_t *rollbacks; /* transaction ids */
    _Atomic size_t rollback_count;
    size_t rollback_capacity;
    struct ls_trx *undecided;
    struct ls_statement_key *keys; /* of statements since the oldest open stream began */
    size_t key_count, key_capacity;
    struct ls_stream_tables tables;
    uint32_t stranded;
    _Atomic uint32_t open; /* transactions whose `streaming` is set */
};

void ls_streams_init(struct ls_streams *s);
void ls_streams_destroy(struct ls_streams *s);

void ls_streams_rollback_sent(struct ls_streams *s, uint64_t trx_id);
/* It was delivered, or could not be sent. */
void ls_streams_rollback_settled(struct ls_streams *s, uint64_t trx_id);
/* The primary component is lost. The view that readmits this node ends all its streams. */
void ls_streams_forget_rollbacks(struct ls_streams *s);
/* Waits until no rollback fragment is in flight. False: trx was BF-aborted first. */
bool ls_streams_await_rollbacks(struct ls_streams *s, struct ls_trx *trx);
/* After a BF abort of a transaction that may be waiting there. */
void ls_streams_kick(struct ls_streams *s);
/* Has a causal read wait until no rollback fragment is in flight. False: the deadline came
 * first. */
bool ls_streams_await_rollbacks_until(struct ls_streams *s, int64_t deadline_us);

void ls_streams_add_undecided(struct ls_streams *s, struct ls_trx *trx);
/* Removes and returns the one with this id, or any one; NULL: there is none. */
struct ls_trx *ls_streams_take_undecided(struct ls_streams *s, uint64_t trx_id);
struct ls_trx *ls_streams_take_any_undecided(struct ls_streams *s);

/* A TOI statement was delivered; it has succeeded on this node, before its seqno passes. */
void ls_streams_statement(struct ls_streams *s, int64_t seqno, const struct ls_ws_view *view);
void ls_streams_statement_succeeded(struct ls_streams *s, int64_t seqno);
/* The last_seen to send with a commit fragment, which has a key for each table of its stream:
 * `seen`, or one that makes it conflict with such a statement. */
int64_t ls_streams_last_seen(struct ls_streams *s, const struct ls_trx *trx, int64_t seen);

/* Before the client of trx is woken to roll back. */
void ls_streams_strand(struct ls_streams *s, struct ls_trx *trx);
/* It has begun to. Harmless for any other transaction. */
void ls_streams_unstrand(struct ls_streams *s, struct ls_trx *trx);
void ls_streams_await_stranded(struct ls_streams *s, int64_t deadline_us);

#endif
