/* A small table of counters under one lock. */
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

void ls_conflicts_add(struct ls_conflicts *t, const char *name)
{
    uint32_t i = 0;

    ls_mutex_lock(&t->lock);
    while (i < t->count && strcmp(t->names[i].name, name) != 0) {
        i++;
    }
    if (name[0] == '\0' || i == LS_CONFLICTS_NAMES) {
        t->other++;
    } else {
        if (i == t->count) {
            t->count++;
            t->names[i].n = 0;
            snprintf(t->names[i].name, LS_CONFLICTS_NAME_SIZE, "%s", name);
        }
        t->names[i].n++;
    }
    ls_mutex_unlock(&t->lock);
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
