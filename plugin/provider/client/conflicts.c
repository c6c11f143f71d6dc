/* A ring and a small table of counters, under one lock. */
#include "plugin/provider/client/conflicts.h"

#include <stdio.h>
#include <string.h>

void ls_conflicts_init(struct ls_conflicts *t)
{
    memset(t, 0, sizeof(*t));
    ls_mutex_init(&t->lock);
}

void ls_conflicts_destroy(struct ls_conflicts *t)
{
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

static void count(struct ls_conflicts *t, const char *name)
{
    size_t len = strlen(name);
    uint32_t i = 0;

    while (i < t->count && strcmp(t->names[i].name, name) != 0) {
        i++;
    }
    if (i == t->count && i < LS_CONFLICTS_NAMES && len > 0 &&
        t->name_bytes + len <= LS_CONFLICTS_NAME_BYTES) {
        t->count++;
        t->name_bytes += len;
        memcpy(t->names[i].name, name, len + 1);
    }
    if (i < t->count) {
        t->names[i].n++;
    } else {
        t->other++;
    }
}

void ls_conflicts_add(struct ls_conflicts *t, const struct ls_conflict *c)
{
    char name[LS_CONFLICTS_NAME_SIZE];

    ls_conflict_table(c, name);
    ls_mutex_lock(&t->lock);
    struct ls_conflict *kept = &t->latest[t->total % LS_CONFLICTS_KEPT];
    *kept = *c;
    kept->id = ++t->total;
    count(t, name);
    ls_mutex_unlock(&t->lock);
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
    ls_mutex_lock(&t->lock);
    for (uint32_t i = 0; i < t->count; i++) {
        fn(ctx, t->names[i].name, t->names[i].n);
    }
    if (t->other > 0) {
        fn(ctx, "other", t->other);
    }
    ls_mutex_unlock(&t->lock);
}
