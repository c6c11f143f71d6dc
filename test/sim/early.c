/* See early.h. */
#include "test/sim/early.h"

#include "test/sim/host.h"
#include "test/sim/server.h"

#include <inttypes.h>

void ls_early_create(struct ls_world *w)
{
    if (w->profile.defaults) {
        w->params.managed = 1;
        w->params.early_window = LS_CORE_MAX_EARLY;
        w->params.reader_idle_us = 5000000;
        return;
    }
    w->params.managed = w->profile.syncing && w->seed / 2 % 2 == 0;
    if (w->profile.syncing && w->seed % 5 != 0) {
        w->params.commit_early = 1;
        w->params.early_window = w->seed % 7 == 0 ? LS_CORE_MAX_EARLY : (uint32_t)(w->seed % 7);
        w->params.reader_idle_us = w->seed % 3 == 0 ? 5000000 : 0;
    }
}

static void check_alone(const struct ls_node *n)
{
    struct ls_world *w = n->world;

    for (int i = 0; i < w->count; i++) {
        const struct ls_server *other = &w->nodes[i].srv;

        if (i != n->slot && other->early_term == n->srv.early_term &&
            other->early > w->oracle.order_count && n->srv.early > w->oracle.order_count) {
            ls_oracle_fail(&w->oracle,
                           "early: nodes %d and %d are both ahead of the commit index %" PRIu64,
                           n->slot, i, w->oracle.order_count);
        }
    }
}

void ls_early_offer(struct ls_node *n, uint64_t index)
{
    n->srv.early = index;
    n->srv.early_term = ls_disk_last(&n->disk).term;
    n->world->stats.early++;
    check_alone(n);
    ls_server_commit(n, n->srv.commit); /* wakes the delivery */
}

static bool is_planted(const struct ls_node *n, const struct ls_entry *e)
{
    switch (n->world->plant) {
    case LS_PLANT_EARLY_FOREIGN:
        return true;
    case LS_PLANT_APPLY_ORDERED:
        return n->slot == 1 && n->role == LS_ROLE_FOLLOWER && !ls_host_is_own(n, &e->sub);
    case LS_PLANT_EARLY_LEASED: /* of three nodes, a quorum has written it */
        return n->params.commit_early && n->params.reader_idle_us != 0 &&
               n->role == LS_ROLE_FOLLOWER && ls_host_is_own(n, &e->sub);
    default:
        return false;
    }
}

void ls_early_plant(struct ls_node *n, const struct ls_entry *e)
{
    if (is_planted(n, e) && e->type == LS_ENTRY_WRITESET && e->index == n->srv.commit + 1 &&
        ls_server_ready(n)) {
        ls_early_offer(n, e->index);
    }
}

bool ls_early_aims_at_term(const struct ls_world *w)
{
    return w->params.commit_early && w->faults_on && w->seed % 31 == 0;
}

void ls_early_persist(struct ls_node *n)
{
    if (ls_early_aims_at_term(n->world) && n->srv.early > n->srv.commit && n->disk.marked) {
        n->crash_after = 0;
        n->crash_power = n->crash_soon_back = true;
    }
    if (n->srv.early > n->srv.commit && n->srv.early > n->disk.synced &&
        n->world->plant != LS_PLANT_TERM_UNSYNCED) {
        ls_disk_sync(&n->disk, n->srv.early);
        if (n->sync_target == 0) { /* the core has yet to hear of it */
            n->sync_target = n->srv.early;
            n->sync_done_at = n->world->now;
        }
    }
}

void ls_early_check_read(struct ls_node *n)
{
    if (n->srv.early > n->world->oracle.order_count) {
        ls_oracle_fail(&n->world->oracle,
                       "early: a causal read on node %d sees index %" PRIu64
                       ", which is not committed",
                       n->slot, n->srv.early);
    }
}

void ls_early_check_decided(struct ls_world *w, const struct ls_entry *e)
{
    if (!w->params.commit_early || (e->flags & LS_EF_SEQNO) == 0 || ls_entry_is_filler(e)) {
        return;
    }
    for (int i = 0; i < w->count; i++) {
        const struct ls_database *db = &w->nodes[i].srv.db; /* of its last process */

        if (db->seqno >= e->seqno && db->term < e->term) {
            ls_oracle_fail(&w->oracle,
                           "gap: seqno %" PRId64
                           " is used again, which node %d has committed early",
                           e->seqno, i);
        }
    }
}
