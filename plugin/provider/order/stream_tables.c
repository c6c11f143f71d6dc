/* An array of uses, which is empty unless a stream writes a table without a primary key. */
#include "plugin/provider/order/stream_tables.h"

#include "wsrep/base/alloc.h"

#include <stdlib.h>

struct ls_stream_table_use {
    uint64_t trx_id;
    uint64_t table; /* a hash of its name */
    bool scans;
};

void ls_stream_tables_init(struct ls_stream_tables *s)
{
    *s = (struct ls_stream_tables){};
    ls_mutex_init(&s->lock);
}

void ls_stream_tables_destroy(struct ls_stream_tables *s)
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
