/* A ring of events under one lock. */
#include "plugin/provider/node/timeline.h"

#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <stdarg.h>
#include <stdio.h>

void ls_timeline_init(struct ls_timeline *t)
{
    t->total = 0;
    ls_mutex_init(&t->lock);
}

void ls_timeline_destroy(struct ls_timeline *t)
{
    ls_mutex_destroy(&t->lock);
}

void ls_timeline_add(struct ls_timeline *t, const char *kind, enum ls_timeline_level level,
                     const char *fmt, ...)
{
    char text[2 * LS_TIMELINE_TEXT_SIZE]; /* to be cut between two characters */
    va_list args;

    va_start(args, fmt);
    (void)vsnprintf(text, sizeof(text), fmt, args);
    va_end(args);
    ls_mutex_lock(&t->lock);
    struct ls_timeline_event *e = &t->latest[t->total % LS_TIMELINE_KEPT];
    e->id = ++t->total;
    e->time_ms = ls_clock_wall_ms();
    e->kind = kind;
    e->level = level;
    ls_text_copy(e->text, sizeof(e->text), text);
    ls_mutex_unlock(&t->lock);
}

int64_t ls_timeline_last_id(struct ls_timeline *t)
{
    ls_mutex_lock(&t->lock);
    int64_t id = t->total;
    ls_mutex_unlock(&t->lock);
    return id;
}

size_t ls_timeline_latest(struct ls_timeline *t, struct ls_timeline_event out[LS_TIMELINE_KEPT])
{
    size_t n = 0;

    ls_mutex_lock(&t->lock);
    int64_t first = t->total > LS_TIMELINE_KEPT ? t->total - LS_TIMELINE_KEPT : 0;
    for (int64_t i = first; i < t->total; i++) {
        out[n++] = t->latest[i % LS_TIMELINE_KEPT];
    }
    ls_mutex_unlock(&t->lock);
    return n;
}
