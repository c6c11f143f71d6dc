/* Keeps the marks from which a replica's lag follows; see lag_marks.h. */
#include "gcomm/engine/lag_marks.h"

#include <string.h>

/* The mark whose neighbours are closest in time. The rest then cover a long lag evenly. */
static size_t least_needed(const struct ls_lag_marks *m)
{
    size_t best = 1;

    for (size_t i = 2; i + 1 < m->count; i++) {
        if (m->open[i + 1].time_us - m->open[i - 1].time_us <
            m->open[best + 1].time_us - m->open[best - 1].time_us) {
            best = i;
        }
    }
    return best;
}

static void drop(struct ls_lag_marks *m, size_t first, size_t count)
{
    m->count -= count;
    memmove(m->open + first, m->open + first + count, (m->count - first) * sizeof(m->open[0]));
}

void ls_lag_marks_add(struct ls_lag_marks *m, struct ls_lag_mark mark)
{
    if (mark.time_us <= (m->count > 0 ? m->open[m->count - 1].time_us : m->current_us)) {
        return;
    }
    /* The cluster is idle, or a new leader has discarded entries that were never committed. */
    while (m->count > 0 && m->open[m->count - 1].seqno >= mark.seqno) {
        m->count--;
    }
    if (m->count == LS_LAG_MARKS) {
        drop(m, least_needed(m), 1);
    }
    m->open[m->count++] = mark;
}

void ls_lag_marks_applied(struct ls_lag_marks *m, int64_t seqno)
{
    size_t reached = 0;

    while (reached < m->count && m->open[reached].seqno <= seqno) {
        m->current_us = m->open[reached++].time_us;
    }
    drop(m, 0, reached);
}
