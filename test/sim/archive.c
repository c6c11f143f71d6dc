/* See archive.h. It mirrors gcomm/log/found.c and gcomm/engine/retention.c. */
#include "test/sim/archive.h"

#include "test/sim/host.h"

#define REPORT_US 1000000
#define LOSSES 40 /* one report in so many follows a loss */

static size_t last_before(const struct ls_disk *d, size_t from, int64_t seqno)
{
    while (from > 0 && d->segments[from].base.seqno >= seqno) {
        from--;
    }
    return from;
}

static bool has_all_verdicts(const struct ls_disk *d, size_t segment)
{
    for (uint64_t i = d->segments[segment].base.index; i < d->segments[segment + 1].base.index;) {
        const struct ls_entry *e = &ls_disk_find(d, ++i)->e;
        if (e->type == LS_ENTRY_WRITESET && e->verdict == LS_VERDICT_UNKNOWN) {
            return false;
        }
    }
    return true;
}

static size_t first_needed(const struct ls_disk *d)
{
    size_t from = last_before(d, d->segment_count - 1, d->db.valid ? d->db.seqno : INT64_MAX);

    for (;;) {
        const struct ls_disk_segment *s = &d->segments[from];
        size_t lower = last_before(d, from, ls_core_context_cut(s->context, s->context_size));
        size_t lacking = lower;

        while (lacking < from && has_all_verdicts(d, lacking)) {
            lacking++;
        }
        if (lower == 0 || lacking == from || !d->db.valid) {
            return lower;
        }
        from = lacking;
    }
}

static bool has_archive(const struct ls_node *n)
{
    return n->world->profile.archives && !n->arbiter;
}

void ls_sim_archive_start(struct ls_node *n)
{
    n->disk.archived = has_archive(n) ? n->disk.segments[first_needed(&n->disk)].base.index : 0;
    n->report_at = n->world->now;
}

const struct ls_disk_segment *ls_sim_archive_first_recent(const struct ls_node *n)
{
    const struct ls_disk *d = &n->disk;
    size_t i = 0;

    while (i + 1 < d->segment_count && d->segments[i + 1].base.index <= d->archived) {
        i++;
    }
    return &d->segments[i];
}

/* By seed and slot: nothing, a little, or everything. */
static uint64_t entries_kept(const struct ls_node *n)
{
    static const uint64_t kept[] = {0, 300, UINT64_MAX, 0};

    return has_archive(n) ? kept[(n->world->seed + (uint64_t)n->slot) % 4] : 0;
}

void ls_sim_archive_purge(struct ls_node *n, uint64_t keep_from)
{
    uint64_t kept = entries_kept(n);

    if (has_archive(n) && keep_from > n->disk.archived + 1) {
        n->disk.archived = keep_from - 1;
    }
    ls_disk_purge(&n->disk, keep_from > kept ? keep_from - kept : 0);
}

void ls_sim_archive_tick(struct ls_node *n)
{
    struct ls_world *w = n->world;
    struct ls_event ev = {.type = LS_EV_REACH};

    if (!w->profile.archives || !n->running || w->now < n->report_at) {
        return;
    }
    n->report_at = w->now + REPORT_US;
    if (ls_prng_below(&w->rng, LOSSES) == 0) {
        ls_disk_purge(&n->disk, ls_prng_below(&w->rng, n->disk.archived + 2));
    }
    ev.u.reach.archived = ls_sim_archive_first_recent(n)->base.index;
    ls_host_step(n, &ev);
}
