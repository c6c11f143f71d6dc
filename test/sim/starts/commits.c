/* The oracle "erased": every acknowledged commit stays on the disks of a quorum of its voters. A
 * disk on which an operator has discarded it by a command still counts. */
#include "test/sim/starts/sites.h"

#include "wsrep/base/assert.h"

/* 0: the database has applied nothing that is recorded. */
static unsigned find(const struct commits *all, uint64_t rows)
{
    unsigned i = all->count;

    while (i > 0 && all->items[i].rows != rows) {
        i--;
    }
    return i;
}

void commits_applied(struct machine *m, const struct ls_entry *e, uint64_t rows_before)
{
    struct commits *all = &m->world->commits;
    unsigned i = find(all, m->v.disk.db.hash);

    if (i == 0) {
        const struct commit next = {.rows = m->v.disk.db.hash,
                                    .payload = e->payload_hash,
                                    .before = find(all, rows_before),
                                    .seqno = e->seqno};
        LS_ASSERT(all->count + 1 < COMMITS);
        i = ++all->count;
        all->items[i] = next;
    }
    if (m->open && ls_uuid_equal(&e->sub.origin, &m->v.disk.id) &&
        e->sub.incarnation == m->v.disk.incarnation) {
        all->items[i].quorum = ls_config_votes(process_config(m)) / 2 + 1;
    }
}

/* An SST overwrites a database only when it runs, so one without a position counts too. */
static void note_disk(struct commits *all, const struct machine *m)
{
    const struct ls_disk *d = &m->v.disk;
    const unsigned bit = 1u << m->address;

    for (unsigned i = find(all, d->db.hash); i > 0; i = all->items[i].before) {
        all->items[i].holders |= bit;
    }
    for (uint64_t k = ls_disk_base(d).index + 1; k <= ls_disk_last(d).index; k++) {
        const struct ls_entry *e = &ls_disk_find(d, k)->e;

        for (unsigned i = 1; i <= all->count && e->type == LS_ENTRY_WRITESET; i++) {
            all->items[i].holders |= all->items[i].payload == e->payload_hash ? bit : 0;
        }
    }
}

static void note_disks(struct sites *w)
{
    for (unsigned i = 1; i <= w->commits.count; i++) {
        w->commits.items[i].holders = 0;
    }
    for (int i = 0; i < MACHINES; i++) {
        note_disk(&w->commits, &w->machines[i]);
    }
}

void commits_discard(struct machine *m)
{
    struct commits *all = &m->world->commits;

    note_disks(m->world);
    for (unsigned i = 1; i <= all->count; i++) {
        all->items[i].discarded |= all->items[i].holders & 1u << m->address;
    }
}

void commits_check(struct sites *w)
{
    note_disks(w);
    for (unsigned i = 1; i <= w->commits.count; i++) {
        const struct commit *c = &w->commits.items[i];

        if ((unsigned)__builtin_popcount(c->holders | c->discarded) < c->quorum) {
            sites_fail(w, "erased: the commit of seqno %lld is on %d disks, and needs %u",
                       (long long)c->seqno, __builtin_popcount(c->holders), c->quorum);
        }
    }
}
