/* The lists and waits of streams.h, under one lock. */
#include "plugin/provider/order/streams.h"

#include "wsrep/base/alloc.h"

#include <stdlib.h>

/* ---- tables without a primary key ---- */

/* An array of uses, which is empty unless a stream writes a table without a primary key. */

struct ls_stream_table_use {
    uint64_t trx_id;
    uint64_t table; /* a hash of its name */
    bool scans;
};

static void stream_tables_init(struct ls_stream_tables *s)
{
    *s = (struct ls_stream_tables){};
    ls_mutex_init(&s->lock);
}

static void stream_tables_destroy(struct ls_stream_tables *s)
{
    free(s->uses);
    ls_mutex_destroy(&s->lock);
}

bool ls_stream_tables_acquire(struct ls_stream_tables *s, uint64_t trx_id,
                              const struct ls_piece table[2], bool scans)
{
    uint64_t hash = ls_hash128_seeded(table[0].data, table[0].len, 0).lo;
    bool is_free = true, is_held = false;

    hash = ls_hash128_seeded(table[1].data, table[1].len, hash).lo;
    ls_mutex_lock(&s->lock);
    for (size_t i = 0; i < s->count; i++) {
        const struct ls_stream_table_use *c = &s->uses[i];
        if (c->table == hash && c->trx_id == trx_id) {
            is_held = is_held || c->scans || !scans;
        } else if (c->table == hash && (c->scans || scans)) {
            is_free = false;
        }
    }
    if (is_free && !is_held) {
        s->uses = ls_resize(s->uses, (s->count + 1) * sizeof(*s->uses));
        s->uses[s->count++] = (struct ls_stream_table_use){trx_id, hash, scans};
    }
    ls_mutex_unlock(&s->lock);
    return is_free;
}

void ls_stream_tables_release(struct ls_stream_tables *s, uint64_t trx_id)
{
    if (s->count == 0) {
        return;
    }
    ls_mutex_lock(&s->lock);
    for (size_t i = s->count; i-- > 0;) {
        if (s->uses[i].trx_id == trx_id) {
            s->uses[i] = s->uses[--s->count];
        }
    }
    ls_mutex_unlock(&s->lock);
}

void ls_stream_tables_note_remote(struct ls_stream_tables *s, int64_t seqno,
                                  const struct ls_ws_view *view)
{
    struct ls_ws_key key = {};

    for (uint32_t i = view->key_count; i > 0 && key.depth != LS_STREAM_KEY_DEPTH; i--) {
        ls_ws_view_key(view, i - 1, &key);
    }
    ls_mutex_lock(&s->lock);
    if (key.depth == LS_STREAM_KEY_DEPTH && seqno > s->remote_seqno) {
        s->remote_seqno = seqno;
    }
    ls_mutex_unlock(&s->lock);
}

/* An old last_seen can fail without a conflict, so it is used only where it is needed. */
int64_t ls_stream_tables_last_seen(struct ls_stream_tables *s, int64_t checked, int64_t seen)
{
    return checked < seen && checked < s->remote_seqno ? checked : seen;
}

/* ---- streams ---- */

void ls_streams_init(struct ls_streams *s)
{
    *s = (struct ls_streams){};
    ls_mutex_init(&s->lock);
    ls_cond_init(&s->changed);
    stream_tables_init(&s->tables);
}

void ls_streams_destroy(struct ls_streams *s)
{
    free(s->rollbacks);
    free(s->keys);
    stream_tables_destroy(&s->tables);
    ls_cond_destroy(&s->changed);
    ls_mutex_destroy(&s->lock);
}

static void unlock_and_wake(struct ls_streams *s)
{
    ls_cond_broadcast(&s->changed);
    ls_mutex_unlock(&s->lock);
}

void ls_streams_rollback_sent(struct ls_streams *s, uint64_t trx_id)
{
    ls_mutex_lock(&s->lock);
    if (s->rollback_count == s->rollback_capacity) {
        s->rollback_capacity = 2 * s->rollback_capacity + 16;
        s->rollbacks = ls_resize(s->rollbacks, s->rollback_capacity * sizeof(*s->rollbacks));
    }
    s->rollbacks[s->rollback_count++] = trx_id;
    ls_mutex_unlock(&s->lock);
    ls_stream_tables_release(&s->tables, trx_id);
}

void ls_streams_rollback_settled(struct ls_streams *s, uint64_t trx_id)
{
    ls_mutex_lock(&s->lock);
    for (size_t i = 0; i < s->rollback_count; i++) {
        if (s->rollbacks[i] == trx_id) {
            s->rollbacks[i] = s->rollbacks[--s->rollback_count];
            break;
        }
    }
    unlock_and_wake(s);
}

void ls_streams_forget_rollbacks(struct ls_streams *s)
{
    ls_mutex_lock(&s->lock);
    s->rollback_count = 0;
    unlock_and_wake(s);
}

static bool is_aborted(struct ls_trx *trx)
{
    ls_mutex_lock(&trx->lock);
    bool aborted = trx->aborted;
    ls_mutex_unlock(&trx->lock);
    return aborted;
}

bool ls_streams_await_rollbacks(struct ls_streams *s, struct ls_trx *trx)
{
    if (s->rollback_count == 0) {
        return true;
    }
    ls_mutex_lock(&s->lock);
    while (s->rollback_count > 0 && !is_aborted(trx)) {
        ls_cond_wait(&s->changed, &s->lock);
    }
    bool clear = s->rollback_count == 0;
    ls_mutex_unlock(&s->lock);
    return clear;
}

void ls_streams_kick(struct ls_streams *s)
{
    ls_mutex_lock(&s->lock);
    unlock_and_wake(s);
}

bool ls_streams_await_rollbacks_until(struct ls_streams *s, int64_t deadline_us)
{
    if (s->rollback_count == 0) {
        return true;
    }
    ls_mutex_lock(&s->lock);
    while (s->rollback_count > 0 && ls_cond_wait_until(&s->changed, &s->lock, deadline_us)) {
    }
    bool clear = s->rollback_count == 0;
    ls_mutex_unlock(&s->lock);
    return clear;
}

void ls_streams_add_undecided(struct ls_streams *s, struct ls_trx *trx)
{
    ls_mutex_lock(&s->lock);
    trx->undecided_next = s->undecided;
    s->undecided = trx;
    ls_mutex_unlock(&s->lock);
}

static struct ls_trx *take_undecided(struct ls_streams *s, const uint64_t *trx_id)
{
    ls_mutex_lock(&s->lock);
    struct ls_trx **at = &s->undecided;
    while (*at != NULL && trx_id != NULL && (*at)->id != *trx_id) {
        at = &(*at)->undecided_next;
    }
    struct ls_trx *trx = *at;
    if (trx != NULL) {
        *at = trx->undecided_next;
    }
    ls_mutex_unlock(&s->lock);
    return trx;
}

struct ls_trx *ls_streams_take_undecided(struct ls_streams *s, uint64_t trx_id)
{
    return take_undecided(s, &trx_id);
}

struct ls_trx *ls_streams_take_any_undecided(struct ls_streams *s)
{
    return take_undecided(s, NULL);
}

void ls_streams_statement(struct ls_streams *s, int64_t seqno, const struct ls_ws_view *view)
{
    struct ls_ws_key key;

    ls_mutex_lock(&s->lock);
    s->key_count = s->open > 0 ? s->key_count : 0;
    for (uint32_t i = 0; s->open > 0 && i < view->key_count; i++) {
        ls_ws_view_key(view, i, &key);
        if (key.type != LS_KEY_EXCLUSIVE) {
            continue;
        }
        if (s->key_count == s->key_capacity) {
            s->key_capacity = 2 * s->key_capacity + 16;
            s->keys = ls_resize(s->keys, s->key_capacity * sizeof(*s->keys));
        }
        s->keys[s->key_count++] = (struct ls_statement_key){seqno, key.hash};
    }
    ls_mutex_unlock(&s->lock);
}

void ls_streams_statement_succeeded(struct ls_streams *s, int64_t seqno)
{
    ls_mutex_lock(&s->lock);
    for (size_t i = s->key_count; i-- > 0;) {
        if (s->keys[i].seqno == seqno) {
            s->keys[i] = s->keys[--s->key_count];
        }
    }
    ls_mutex_unlock(&s->lock);
}

int64_t ls_streams_last_seen(struct ls_streams *s, const struct ls_trx *trx, int64_t seen)
{
    struct ls_ws_key key;

    ls_mutex_lock(&s->lock);
    for (size_t i = 0; i < s->key_count; i++) {
        const struct ls_statement_key *k = &s->keys[i];
        if (k->seqno > trx->stream_seen && k->seqno <= seen &&
            ls_ws_find_key(trx->builder, &k->hash, &key) >= 0) {
            seen = k->seqno - 1;
        }
    }
    ls_mutex_unlock(&s->lock);
    return seen;
}

void ls_streams_strand(struct ls_streams *s, struct ls_trx *trx)
{
    ls_mutex_lock(&s->lock);
    s->stranded += !trx->stranded;
    trx->stranded = true;
    ls_mutex_unlock(&s->lock);
}

void ls_streams_unstrand(struct ls_streams *s, struct ls_trx *trx)
{
    ls_mutex_lock(&s->lock);
    s->stranded -= trx->stranded;
    trx->stranded = false;
    unlock_and_wake(s);
}

void ls_streams_await_stranded(struct ls_streams *s, int64_t deadline_us)
{
    ls_mutex_lock(&s->lock);
    while (s->stranded > 0 && ls_cond_wait_until(&s->changed, &s->lock, deadline_us)) {
    }
    ls_mutex_unlock(&s->lock);
}
