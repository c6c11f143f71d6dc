/* The transition table of local transactions, and the sharded table that holds them. */
#include "plugin/provider/order/trx.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"

#include <stdlib.h>
#include <string.h>

#define BIT(s) (1u << (s))

/* The drawing of trx.h as a table: where one may go from each state. */
static const uint32_t allowed[LS_TRX_STATE_COUNT] = {
    [LS_TRX_EXECUTING] = BIT(LS_TRX_SUBMITTING) | BIT(LS_TRX_ABORTED),
    [LS_TRX_ABORTED] = 0,
    [LS_TRX_SUBMITTING] = BIT(LS_TRX_SENT) | BIT(LS_TRX_ABORTED),
    [LS_TRX_SENT] = BIT(LS_TRX_CERTIFIED) | BIT(LS_TRX_FAILED) | BIT(LS_TRX_MUST_REPLAY) |
                    BIT(LS_TRX_LOST) | BIT(LS_TRX_ABORTED) | BIT(LS_TRX_DROPPED),
    [LS_TRX_LOST] = 0,
    [LS_TRX_CERTIFIED] = BIT(LS_TRX_COMMITTING) | BIT(LS_TRX_MUST_REPLAY) | BIT(LS_TRX_REPLAYING) |
                         BIT(LS_TRX_DROPPED),
    [LS_TRX_FAILED] = BIT(LS_TRX_LEAVING),
    [LS_TRX_LEAVING] = BIT(LS_TRX_ROLLED_BACK),
    [LS_TRX_ROLLED_BACK] = 0,
    [LS_TRX_MUST_REPLAY] = BIT(LS_TRX_REPLAYING),
    [LS_TRX_REPLAYING] = BIT(LS_TRX_COMMITTING),
    [LS_TRX_COMMITTING] = BIT(LS_TRX_COMMITTED) | BIT(LS_TRX_FAILED),
    [LS_TRX_COMMITTED] = BIT(LS_TRX_EXECUTING) | BIT(LS_TRX_ABORTED),
    [LS_TRX_DROPPED] = 0,
};

static const char *const names[LS_TRX_STATE_COUNT] = {
    "executing", "aborted",     "submitting",  "sent",      "lost",       "certified", "failed",
    "leaving",   "rolled back", "must replay", "replaying", "committing", "committed", "dropped",
};

const char *ls_trx_state_name(enum ls_trx_state s)
{
    LS_ASSERT(s < LS_TRX_STATE_COUNT);
    return names[s];
}

void ls_trx_move(struct ls_trx *trx, enum ls_trx_state to)
{
    LS_ASSERT(to < LS_TRX_STATE_COUNT);
    LS_ASSERT((allowed[trx->state] & BIT(to)) != 0);
    trx->state = to;
}

/* A streaming transaction keeps its locks after a fragment, so it gives way whatever the seqnos. */
static enum ls_abort_action abort_fragment(struct ls_trx *trx)
{
    if (trx->aborted) {
        return LS_ABORT_REFUSED;
    }
    trx->aborted = true;
    if (trx->state != LS_TRX_CERTIFIED) {
        return LS_ABORT_DONE;
    }
    ls_trx_move(trx, LS_TRX_DROPPED);
    return LS_ABORT_KICK_COMMIT;
}

enum ls_abort_action ls_trx_abort(struct ls_trx *trx, int64_t bf_seqno)
{
    bool doomed = trx->streaming && (trx->state == LS_TRX_LOST || trx->state == LS_TRX_FAILED);

    if (doomed ||
        (trx->fragment && trx->state != LS_TRX_EXECUTING && trx->state != LS_TRX_SUBMITTING)) {
        return abort_fragment(trx);
    }
    switch (trx->state) {
    case LS_TRX_EXECUTING:
        trx->aborted = true;
        ls_trx_move(trx, LS_TRX_ABORTED);
        return LS_ABORT_DONE;
    case LS_TRX_SUBMITTING:
        if (trx->aborted) {
            return LS_ABORT_REFUSED;
        }
        trx->aborted = true;
        ls_cond_signal(&trx->cond); /* its client may still withdraw it */
        return LS_ABORT_KICK_SUBMIT;
    case LS_TRX_SENT:
        /* Its place is not known yet; if it turns out to be certified, replay puts it behind the
         * aborter or before it, as the order says. */
        if (trx->aborted) {
            return LS_ABORT_REFUSED;
        }
        trx->aborted = true;
        return LS_ABORT_DONE;
    case LS_TRX_CERTIFIED:
        if (bf_seqno > 0 && trx->seqno < bf_seqno) {
            return LS_ABORT_REFUSED;
        }
        trx->aborted = true;
        ls_trx_move(trx, LS_TRX_MUST_REPLAY);
        return LS_ABORT_KICK_COMMIT;
    default:
        return LS_ABORT_REFUSED;
    }
}

void ls_trx_decide(struct ls_trx *trx, bool pass, int64_t seqno, int64_t depends_on, uint64_t index)
{
    LS_ASSERT(seqno > 0);
    LS_ASSERT(trx->seqno == LS_SEQNO_UNDEFINED);
    LS_ASSERT(!pass || depends_on < seqno); /* else it would wait for itself */
    trx->seqno = seqno;
    trx->depends_on = pass ? depends_on : LS_SEQNO_UNDEFINED;
    trx->index = index;
    trx->rejected = !pass;
    if (trx->fragment && (!pass || trx->aborted)) {
        ls_trx_move(trx, LS_TRX_DROPPED);
    } else if (!pass) {
        ls_trx_move(trx, LS_TRX_FAILED);
    } else {
        ls_trx_move(trx, trx->aborted ? LS_TRX_MUST_REPLAY : LS_TRX_CERTIFIED);
    }
}

static struct ls_trx_shard *shard_of(struct ls_trx_table *t, uint64_t id)
{
    return &t->shards[id % LS_TRX_SHARDS];
}

static struct ls_trx **bucket_of(struct ls_trx_shard *s, uint64_t id)
{
    return &s->buckets[(id / LS_TRX_SHARDS) % LS_TRX_BUCKETS];
}

void ls_trx_table_init(struct ls_trx_table *t)
{
    memset(t, 0, sizeof(*t));
    for (int i = 0; i < LS_TRX_SHARDS; i++) {
        ls_mutex_init(&t->shards[i].lock);
    }
}

bool ls_trx_rows_have_table(const struct ls_trx_rows *rows, uint64_t name)
{
    for (size_t i = rows->table_count; i-- > 0;) {
        if (rows->tables[i] == name) {
            return true;
        }
    }
    return false;
}

void ls_trx_rows_add_table(struct ls_trx_rows *rows, uint64_t name)
{
    const size_t step = 16;

    if (ls_trx_rows_have_table(rows, name)) {
        return;
    }
    if (rows->table_count % step == 0) {
        rows->tables = ls_resize(rows->tables, (rows->table_count + step) * sizeof(name));
    }
    rows->tables[rows->table_count++] = name;
}

void ls_trx_add_key(struct ls_trx *trx, const struct ls_piece *parts, size_t count,
                    enum ls_key_type type, const struct ls_piece *table)
{
    const size_t position = ls_ws_key_count(trx->builder);
    struct ls_key_name name = {};

    if (trx->append_rc == LS_OK) {
        trx->append_rc = ls_ws_add_key(trx->builder, parts, count, type);
    }
    if (ls_ws_key_count(trx->builder) == position) {
        return;
    }
    if (table != NULL) {
        name = (struct ls_key_name){table[0], table[1], count == 3 ? parts[2] : name.row};
    }
    ls_key_names_add(&trx->key_names, position, &name);
}

static void forget_rows(struct ls_trx_rows *rows)
{
    free(rows->tables);
    free(rows->times);
    for (size_t i = 0; i < rows->settings_count; i++) {
        free(rows->settings[i].event);
    }
    free(rows->settings);
    ls_fill_set_free(&rows->removed);
    *rows = (struct ls_trx_rows){};
}

static void trx_free(struct ls_trx *trx)
{
    ls_ws_builder_destroy(trx->builder);
    ls_key_names_free(&trx->key_names);
    ls_id_tables_free(&trx->id_tables);
    forget_rows(&trx->rows);
    free(trx->converted);
    ls_cond_destroy(&trx->cond);
    ls_mutex_destroy(&trx->lock);
    free(trx);
}

static void chain_free(struct ls_trx *trx)
{
    while (trx != NULL) {
        struct ls_trx *next = trx->hash_next;
        trx_free(trx);
        trx = next;
    }
}

void ls_trx_table_destroy(struct ls_trx_table *t)
{
    for (int i = 0; i < LS_TRX_SHARDS; i++) {
        struct ls_trx_shard *s = &t->shards[i];
        for (int b = 0; b < LS_TRX_BUCKETS; b++) {
            chain_free(s->buckets[b]);
        }
        ls_mutex_destroy(&s->lock);
    }
}

static struct ls_trx *find_locked(struct ls_trx_shard *s, uint64_t id)
{
    struct ls_trx *trx = *bucket_of(s, id);
    while (trx != NULL && trx->id != id) {
        trx = trx->hash_next;
    }
    return trx;
}

struct ls_trx *ls_trx_find(struct ls_trx_table *t, uint64_t id)
{
    struct ls_trx_shard *s = shard_of(t, id);
    ls_mutex_lock(&s->lock);
    struct ls_trx *trx = find_locked(s, id);
    ls_mutex_unlock(&s->lock);
    return trx;
}

static void forget_writeset(struct ls_trx *trx)
{
    trx->fragment = false;
    trx->retired = false;
    trx->awaited = false;
    trx->yielded = NULL;
    trx->flags = 0;
    trx->seqno = LS_SEQNO_UNDEFINED;
    trx->depends_on = LS_SEQNO_UNDEFINED;
    trx->index = 0;
    trx->rejected = false;
    trx->conflict_seqno = 0;
    trx->last_seen = LS_SEQNO_UNDEFINED;
    memset(&trx->sub, 0, sizeof(trx->sub));
}

static struct ls_trx *trx_alloc(uint64_t id)
{
    struct ls_trx *trx = malloc(sizeof(*trx));
    if (trx == NULL) {
        return NULL;
    }
    *trx = (struct ls_trx){.kind = LS_HANDLE_LOCAL,
                           .id = id,
                           .conn = UINT64_MAX,
                           .state = LS_TRX_EXECUTING,
                           .append_rc = LS_OK,
                           .scan_seen = INT64_MAX,
                           .builder = ls_ws_builder_create()};
    if (trx->builder == NULL) {
        free(trx);
        return NULL;
    }
    ls_mutex_init(&trx->lock);
    ls_cond_init(&trx->cond);
    forget_writeset(trx);
    return trx;
}

void ls_trx_run_on(struct ls_trx *trx, void *connection)
{
    ls_mutex_lock(&trx->lock);
    trx->connection = connection;
    trx->given_up = false;
    ls_mutex_unlock(&trx->lock);
}

void ls_trx_give_up(struct ls_trx *trx)
{
    ls_mutex_lock(&trx->lock);
    trx->given_up = true;
    ls_mutex_unlock(&trx->lock);
}

bool ls_trx_is_streaming(struct ls_trx *trx)
{
    ls_mutex_lock(&trx->lock);
    bool streaming = trx->streaming;
    ls_mutex_unlock(&trx->lock);
    return streaming;
}

void ls_trx_next_fragment(struct ls_trx *trx)
{
    LS_ASSERT(trx->fragment);
    ls_trx_move(trx, trx->aborted ? LS_TRX_ABORTED : LS_TRX_EXECUTING);
    trx->stored_seqno = trx->seqno;
    ls_ws_builder_reset(trx->builder);
    ls_key_names_reset(&trx->key_names);
    forget_rows(&trx->rows);
    forget_writeset(trx);
}

struct ls_trx *ls_trx_create(struct ls_trx_table *t, uint64_t id)
{
    struct ls_trx_shard *s = shard_of(t, id);
    struct ls_trx *trx = trx_alloc(id);

    if (trx == NULL) {
        return NULL;
    }
    ls_mutex_lock(&s->lock);
    struct ls_trx **bucket = bucket_of(s, id);
    trx->hash_next = *bucket;
    *bucket = trx;
    atomic_fetch_add(&t->count, 1);
    ls_mutex_unlock(&s->lock);
    return trx;
}

void ls_trx_remove(struct ls_trx_table *t, struct ls_trx *trx)
{
    struct ls_trx_shard *s = shard_of(t, trx->id);

    LS_ASSERT(!trx->is_pending);
    ls_mutex_lock(&s->lock);
    struct ls_trx **link = bucket_of(s, trx->id);
    while (*link != NULL && *link != trx) {
        link = &(*link)->hash_next;
    }
    LS_ASSERT(*link == trx);
    *link = trx->hash_next;
    atomic_fetch_sub(&t->count, 1);
    ls_mutex_unlock(&s->lock);
    trx_free(trx);
}

uint32_t ls_trx_count(struct ls_trx_table *t)
{
    return atomic_load(&t->count);
}

void ls_trx_each(struct ls_trx_table *t, void (*fn)(struct ls_trx *trx, void *arg), void *arg)
{
    for (struct ls_trx_shard *s = t->shards; s < t->shards + LS_TRX_SHARDS; s++) {
        ls_mutex_lock(&s->lock);
        for (size_t i = 0; i < LS_TRX_BUCKETS; i++) {
            for (struct ls_trx *trx = s->buckets[i]; trx != NULL; trx = trx->hash_next) {
                fn(trx, arg);
            }
        }
        ls_mutex_unlock(&s->lock);
    }
}

bool ls_trx_with(struct ls_trx_table *t, uint64_t id, void (*fn)(struct ls_trx *trx, void *arg),
                 void *arg)
{
    struct ls_trx_shard *s = shard_of(t, id);
    ls_mutex_lock(&s->lock);
    struct ls_trx *trx = find_locked(s, id);
    if (trx != NULL) {
        fn(trx, arg);
    }
    ls_mutex_unlock(&s->lock);
    return trx != NULL;
}
