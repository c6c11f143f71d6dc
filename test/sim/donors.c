/* Fails a donor while it is the only fault, and requires that all other nodes, its joiner included,
 * become Synced without it. The fault asks only who is a member, never who votes. */
#include "test/sim/donors.h"

#include "test/sim/fault.h"
#include "test/sim/host.h"
#include "test/sim/server.h"

#define SETTLED_US 1000000 /* a joiner has had its vote for long by then */
#define ALONE_US 20000000  /* the longest time-out, and some SSTs */

static bool is_sound(const struct ls_world *w, const struct ls_node *n)
{
    const struct ls_member *m = ls_config_find(&w->config, &n->disk.id);

    for (int i = n->slot + 1; i < w->count; i++) {
        const struct ls_net_pair *p = &w->net.pair[n->slot][i];
        if (!p->up || w->now - p->troubled_at < SETTLED_US) {
            return false;
        }
    }
    return n->running && !n->paused && !n->leaving && n->crash_after < 0 && n->srv.in_view &&
           m != NULL && m->weight == w->config.members[0].weight;
}

/* The one node without data, if all other nodes are Synced and one of them could be its next donor.
 */
static struct ls_node *find_joiner(struct ls_world *w)
{
    struct ls_node *joiner = NULL;
    int donors = 0;

    for (int i = 0; i < w->count; i++) {
        struct ls_node *n = &w->nodes[i];
        if (!is_sound(w, n) || (n->srv.data ? n->srv.state != LS_NODE_SYNCED : joiner != NULL)) {
            return NULL;
        }
        joiner = n->srv.data ? joiner : n;
        donors += ls_server_ready(n);
    }
    return donors >= 2 ? joiner : NULL;
}

void ls_donors_lose(struct ls_world *w)
{
    const struct ls_node *joiner = w->undo_count == 0 ? find_joiner(w) : NULL;

    if (joiner == NULL || joiner->srv.sst_donor < 0 || w->now - joiner->srv.sst_from < SETTLED_US) {
        return;
    }
    struct ls_node *donor = &w->nodes[joiner->srv.sst_donor];
    ls_world_trace(w, donor, "--- fails as the donor of n%d", joiner->slot);
    if (ls_world_chance(w, 0.5)) {
        ls_fault_lose_disk(donor);
    } else {
        w->stats.crashes++;
        ls_host_crash(donor, donor->disk.marked && ls_world_chance(w, 0.5));
    }
    donor->start_at = LS_SIM_NEVER;
    w->donor_lost = true;
    ls_fault_undo_at(w, LS_UNDO_LOST_DONOR, donor->slot, 0, ALONE_US);
}

void ls_donors_check(struct ls_world *w, struct ls_node *donor)
{
    /* The end of the faults cuts the time short. */
    for (int i = 0; i < w->count && w->faults_on; i++) {
        const struct ls_node *n = &w->nodes[i];
        if (n != donor && !n->arbiter && !ls_server_ready(n)) {
            ls_oracle_fail(&w->oracle, "donor: node %d is not Synced %d s after donor %d failed", i,
                           ALONE_US / 1000000, donor->slot);
        }
    }
    w->donor_lost = false;
    donor->start_at = w->now + ls_world_between(w, 100000, 1000000);
}
