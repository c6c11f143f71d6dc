/* A ring and a sorted table of counters, under one lock. */
#include "plugin/provider/client/conflicts.h"

#include "wsrep/base/alloc.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void ls_conflicts_init(struct ls_conflicts *t)
{
    memset(t, 0, sizeof(*t));
    ls_mutex_init(&t->lock);
}

void ls_conflicts_destroy(struct ls_conflicts *t)
{
    for (uint32_t i = 0; i < t->count; i++) {
        free(t->tables[i].name);
    }
    ls_mutex_destroy(&t->lock);
}

const char *ls_conflict_table(const struct ls_conflict *c, char out[LS_CONFLICTS_NAME_SIZE])
{
    out[0] = '\0';
    if (c->table[0] != '\0') {
        snprintf(out, LS_CONFLICTS_NAME_SIZE, "%s.%s", c->schema, c->table);
    }
    return out;
}

/* In a full table a new name replaces the one of least weight, and inherits that weight. So a
 * stream of new names cannot keep a frequent one out (the Space-Saving algorithm). */
static uint32_t find_place(struct ls_conflicts *t, const char *name)
{
    uint32_t lightest = 0;

    for (uint32_t i = 0; i < t->count; i++) {
        if (strcmp(t->tables[i].name, name) == 0) {
            return i;
        }
        lightest = t->tables[i].weight <= t->tables[lightest].weight ? i : lightest;
    }
    uint64_t weight = 0;
    if (t->count == LS_CONFLICTS_COUNTED) {
        weight = t->tables[lightest].weight;
        free(t->tables[lightest].name);
        memmove(&t->tables[lightest], &t->tables[lightest + 1],
                (--t->count - lightest) * sizeof(t->tables[0]));
    }
    t->tables[t->count] = (struct ls_conflict_count){.name = ls_strdup(name), .weight = weight};
    return t->count++;
}

/* A table passes another only with a higher count, so the rest's sum does not fall. */
static void count(struct ls_conflicts *t, const char *name)
{
    uint32_t i = find_place(t, name);
    struct ls_conflict_count raised = t->tables[i];

    raised.n++;
    raised.weight++;
    for (; i > 0 && t->tables[i - 1].n < raised.n; i--) {
        t->tables[i] = t->tables[i - 1];
    }
    t->tables[i] = raised;
}

static void infer_table(const struct ls_conflicts *t, struct ls_conflict *c)
{
    for (int64_t i = t->total - 1; i >= 0 && i >= t->total - LS_CONFLICTS_KEPT; i--) {
        const struct ls_conflict *earlier = &t->latest[i % LS_CONFLICTS_KEPT];

        if (earlier->kind == LS_CONFLICT_DEADLOCK && earlier->table[0] != '\0' &&
            strcmp(earlier->loser_account, c->loser_account) == 0 &&
            strcmp(earlier->loser_statement, c->loser_statement) == 0) {
            memcpy(c->schema, earlier->schema, sizeof(c->schema));
            memcpy(c->table, earlier->table, sizeof(c->table));
            return;
        }
    }
}

void ls_conflicts_add(struct ls_conflicts *t, const struct ls_conflict *c)
{
    char name[LS_CONFLICTS_NAME_SIZE];
    struct ls_conflict kept = *c;

    ls_mutex_lock(&t->lock);
    if (c->kind == LS_CONFLICT_DEADLOCK && c->table[0] == '\0' && c->loser_statement[0] != '\0') {
        infer_table(t, &kept);
    }
    kept.id = t->total + 1;
    t->latest[t->total++ % LS_CONFLICTS_KEPT] = kept;
    t->deadlocks += c->kind == LS_CONFLICT_DEADLOCK;
    if (ls_conflict_table(&kept, name)[0] != '\0') {
        count(t, name);
    }
    ls_mutex_unlock(&t->lock);
}

uint64_t ls_conflicts_deadlocks(struct ls_conflicts *t)
{
    ls_mutex_lock(&t->lock);
    const uint64_t n = t->deadlocks;
    ls_mutex_unlock(&t->lock);
    return n;
}

size_t ls_conflicts_latest(struct ls_conflicts *t, struct ls_conflict out[LS_CONFLICTS_KEPT])
{
    size_t n = 0;

    ls_mutex_lock(&t->lock);
    int64_t first = t->total > LS_CONFLICTS_KEPT ? t->total - LS_CONFLICTS_KEPT : 0;
    for (int64_t i = first; i < t->total; i++) {
        out[n++] = t->latest[i % LS_CONFLICTS_KEPT];
    }
    ls_mutex_unlock(&t->lock);
    return n;
}

void ls_conflicts_each(struct ls_conflicts *t, void (*fn)(void *ctx, const char *name, uint64_t n),
                       void *ctx)
{
    size_t name_bytes = 0;

    ls_mutex_lock(&t->lock);
    uint64_t other = (uint64_t)t->total;
    for (uint32_t i = 0; i < t->count && i < LS_CONFLICTS_NAMES; i++) {
        name_bytes += strlen(t->tables[i].name);
        if (name_bytes <= LS_CONFLICTS_NAME_BYTES) {
            fn(ctx, t->tables[i].name, t->tables[i].n);
            other -= t->tables[i].n;
        }
    }
    if (other > 0) {
        fn(ctx, "other", other);
    }
    ls_mutex_unlock(&t->lock);
}

/* ---- victims of BF aborts ---- */

/* A set-associative table of fixed size, so that a BF abort allocates nothing. */

void ls_victims_init(struct ls_victims *v)
{
    ls_mutex_init(&v->lock);
}

void ls_victims_destroy(struct ls_victims *v)
{
    ls_mutex_destroy(&v->lock);
}

/* Ids count statements, so those of similar transactions share a stride. */
static size_t bucket_of(uint64_t trx_id)
{
    return (size_t)((trx_id * UINT64_C(0x9e3779b97f4a7c15)) >> 40) % LS_VICTIMS_BUCKETS;
}

/* LS_VICTIMS_WAYS: the bucket does not have it. */
static size_t way_of(struct ls_victims *v, size_t bucket, uint64_t stored_id)
{
    size_t way = 0;

    while (way < LS_VICTIMS_WAYS &&
           atomic_load_explicit(&v->ids[bucket][way], memory_order_relaxed) != stored_id) {
        way++;
    }
    return way;
}

static size_t oldest_way(const struct ls_victims *v, size_t bucket)
{
    size_t oldest = 0;

    for (size_t way = 1; way < LS_VICTIMS_WAYS; way++) {
        if (v->victims[bucket][way].winner_seqno < v->victims[bucket][oldest].winner_seqno) {
            oldest = way;
        }
    }
    return oldest;
}

void ls_victims_add(struct ls_victims *v, uint64_t trx_id, struct ls_victim victim)
{
    size_t bucket = bucket_of(trx_id);

    ls_mutex_lock(&v->lock);
    if (trx_id != UINT64_MAX && way_of(v, bucket, trx_id + 1) == LS_VICTIMS_WAYS) {
        size_t way = way_of(v, bucket, 0);
        way = way < LS_VICTIMS_WAYS ? way : oldest_way(v, bucket);
        v->victims[bucket][way] = victim;
        atomic_store(&v->ids[bucket][way], trx_id + 1);
    }
    ls_mutex_unlock(&v->lock);
}

bool ls_victims_take(struct ls_victims *v, uint64_t trx_id, struct ls_victim *out)
{
    size_t bucket = bucket_of(trx_id);

    if (trx_id == UINT64_MAX || way_of(v, bucket, trx_id + 1) == LS_VICTIMS_WAYS) {
        return false;
    }
    ls_mutex_lock(&v->lock);
    size_t way = way_of(v, bucket, trx_id + 1);
    if (way < LS_VICTIMS_WAYS) {
        *out = v->victims[bucket][way];
        atomic_store(&v->ids[bucket][way], 0);
    }
    ls_mutex_unlock(&v->lock);
    return way < LS_VICTIMS_WAYS;
}
