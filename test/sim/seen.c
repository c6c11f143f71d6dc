/* See seen.h. The oracles of the order show that no committed entry is lost. Any other one would be
 * by a power cut at this moment, so the run need not wait for that. */
#include "test/sim/seen.h"

#include <inttypes.h>

static void raise_to(uint64_t *value, uint64_t least)
{
    *value = *value > least ? *value : least;
}

void ls_seen_applied(struct ls_node *n, const struct ls_sim_apply *a)
{
    struct ls_oracle *o = &n->world->oracle;

    if (a->view || a->hash == 0 || o->apart[n->slot]) {
        return;
    }
    if (a->index <= o->order_count) {
        raise_to(&o->seen_index, a->index);
    } else if (n->params.commit_early) {
        raise_to(&o->seen_early, a->index);
    } else {
        ls_oracle_fail(o, "seen: node %d shows index %" PRIu64 ", which a power cut can still take",
                       n->slot, a->index);
    }
}

void ls_seen_power_cut(struct ls_node *n)
{
    raise_to(&n->world->oracle.exposed_index, ls_disk_last(&n->disk).index);
}

struct ls_sim_read ls_seen_begin_read(const struct ls_world *w)
{
    return (struct ls_sim_read){.floor = ls_oracle_read_floor(&w->oracle),
                                .seen = w->oracle.seen_index,
                                .seen_early = w->oracle.seen_early};
}

void ls_seen_end_read(struct ls_node *n, const struct ls_sim_read *read, uint64_t index)
{
    struct ls_oracle *o = &n->world->oracle;
    uint64_t seen = read->seen;

    ls_oracle_read(o, n->slot, read->floor, index);
    if (read->seen_early > o->exposed_index) {
        raise_to(&seen, read->seen_early);
    }
    if (index < seen && !o->apart[n->slot]) {
        ls_oracle_fail(o,
                       "seen: node %d may read at index %" PRIu64 ", but a client had read %" PRIu64
                       " before it asked",
                       n->slot, index, seen);
    }
}
