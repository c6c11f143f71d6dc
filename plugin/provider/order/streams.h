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

#include "plugin/provider/order/stream_tables.h"
#include "plugin/provider/order/trx.h"

#include <stdatomic.h>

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
/* The same wait for a causal read. False: the deadline came first. */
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
