/* See power.h. */
#include "test/sim/power.h"

#include "gcomm/core/database_past_log.h"
#include "test/sim/early.h"
#include "test/sim/fault.h"
#include "test/sim/server.h"

#include <inttypes.h>

/* This profile has one epoch. */
static const struct ls_uuid *epoch_of(const struct ls_node *n)
{
    return &n->world->oracle.members.epoch_id;
}

/* Whether the database has the write-sets of the order; also true while that is not known. */
static bool is_true(const struct ls_oracle *o, const struct ls_database *db)
{
    struct ls_database truth = {};

    for (uint64_t i = 0; i < o->order_count && truth.seqno < db->seqno; i++) {
        const struct ls_order_record *r = &o->order[i];

        if (r->type == LS_ENTRY_WRITESET && r->verdict == LS_VERDICT_UNKNOWN) {
            return true;
        }
        if ((r->flags & LS_EF_SEQNO) != 0) {
            ls_server_apply_to(&truth, r->seqno,
                               r->verdict == LS_VERDICT_FAIL ? 0 : r->payload_hash);
        }
    }
    return truth.seqno < db->seqno || truth.hash == db->hash;
}

/* Rule 56 takes the stored term for that of the entries which the log has lost. Fillers nearly
 * always hide it if that is wrong. */
static void check_term(struct ls_node *n)
{
    const struct ls_disk *d = &n->disk;

    if (d->term > d->db.term && !d->half && !is_true(&n->world->oracle, &d->db)) {
        ls_oracle_fail(&n->world->oracle,
                       "history: term %" PRIu64 " vouches for dropped rows of node %d", d->term,
                       n->slot);
    }
}

void ls_power_start(struct ls_node *n)
{
    struct ls_disk *d = &n->disk;
    const struct ls_core_log log = ls_disk_core_log(d);
    const struct ls_log_pos base = ls_disk_base(d), last = ls_disk_last(d);

    n->unproven = false;
    if (!n->world->profile.syncing || !d->db.valid || n->arbiter ||
        n->world->plant == LS_PLANT_TRUST_SEQNO) {
        return;
    }
    if (d->ahead.term == 0 && d->db.seqno > last.seqno) {
        d->ahead = (struct ls_ahead){d->term, *epoch_of(n), last};
        check_term(n);
    }
    n->unproven = d->ahead.term != 0 && ls_ahead_check(&d->ahead, d->db.seqno, &log, &base,
                                                       epoch_of(n)) != LS_LINEAGE_PROVEN;
}

/* Each node may lose power at once. This one may be cut off instead, or lose it in the election. */
static void strike(struct ls_node *n)
{
    struct ls_world *w = n->world;
    bool aimed = ls_early_aims_at_term(w);
    double share = aimed ? 1 : (double)ls_world_between(w, 0, 2) / 2;
    int64_t fate = aimed ? 1 : ls_world_between(w, 0, 3);

    for (int i = 0; i < w->count; i++) {
        if (i != n->slot && ls_world_chance(w, share)) {
            ls_fault_undo_at(w, LS_UNDO_POWER, i, 0, ls_world_between(w, 0, 100));
        }
        if (i != n->slot && fate <= 1) {
            ls_simnet_cut(w, n->slot, i, true);
            ls_fault_undo_at(w, LS_UNDO_CUT, n->slot, i, ls_world_between(w, 1000000, 8000000));
        }
    }
    if (fate == 1 && n->sync_target != 0) { /* with a sync that never ends */
        int64_t in_us = aimed ? 10000000 : ls_world_between(w, 0, 3000000);

        n->sync_done_at = w->now + in_us + 1;
        ls_fault_undo_at(w, LS_UNDO_POWER, n->slot, 1, in_us);
    } else if (fate != 0) {
        ls_fault_undo_at(w, LS_UNDO_POWER, n->slot, 1, ls_world_between(w, 0, 1000));
    }
}

uint64_t ls_power_delivery_limit(const struct ls_node *n)
{
    return n->world->profile.syncing && n->world->plant != LS_PLANT_OUTRUN_LOG
               ? ls_core_delivery_limit(n->core)
               : UINT64_MAX;
}

static bool is_ahead(const struct ls_node *n)
{
    const struct ls_disk_entry *synced = ls_disk_find(&n->disk, n->disk.synced);

    return synced != NULL && synced->e.seqno < n->disk.db.seqno;
}

/* The oracle "return": if all nodes lost power now, each quorum with this node would have one that
 * can lead. */
static void check_return(struct ls_node *n)
{
    struct ls_world *w = n->world;
    const struct ls_config *config = &w->oracle.members;
    const struct ls_member *me = ls_config_find(config, &n->disk.id);
    uint32_t votes = 0;

    if (w->params.commit_early || !is_ahead(n) || me == NULL || me->role != LS_MEMBER_VOTER) {
        return;
    }
    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_node *other = ls_world_find(w, &config->members[i].id);

        if (other != NULL && (other->arbiter || !other->disk.db.valid || is_ahead(other))) {
            votes += ls_member_votes(&config->members[i], ls_config_weight(config));
        }
    }
    if (2 * votes > ls_config_votes(config)) {
        ls_oracle_fail(&w->oracle,
                       "return: node %d is ahead of its log, in a quorum of which no node can lead",
                       n->slot);
    }
}

void ls_power_applied(struct ls_node *n, const struct ls_sim_apply *a)
{
    struct ls_world *w = n->world;
    /* Under a manager, some databases are far behind on disk. */
    bool lazy = n->params.managed && (w->seed >> (2 + n->slot) & 1) != 0;

    if (n->params.managed && a->view) {
        n->disk.db = n->srv.db;
    }
    if (!w->profile.syncing || !ls_world_chance(w, lazy ? 0.01 : 0.5)) {
        return;
    }
    n->disk.db = n->srv.db;
    check_return(n);
    double if_early = ls_early_aims_at_term(w) ? 1 : 0.1;
    if (w->faults_on && is_ahead(n) && ls_fault_undo_room(w, 2 * (uint32_t)w->count) &&
        ls_world_chance(w, n->srv.early > w->oracle.order_count ? if_early : 0.02)) {
        strike(n);
    }
}

void ls_power_check(struct ls_node *n)
{
    if (n->world->profile.syncing && !n->arbiter && !is_true(&n->world->oracle, &n->srv.db)) {
        ls_oracle_fail(&n->world->oracle,
                       "history: node %d has other rows than the cluster at seqno %" PRId64,
                       n->slot, n->srv.db.seqno);
    }
}

void ls_power_reset(struct ls_node *n, const struct ls_action *reset)
{
    if (n->unproven && reset->u.reset.fate == LS_DATA_CONTINUED && !n->disk.half) {
        n->srv.data = n->srv.db.valid = n->disk.db.valid = true;
        n->world->stats.seeded++;
    } else {
        n->world->stats.early_lost += n->unproven;
    }
    if (n->world->profile.syncing && n->disk.half) {
        n->disk.db.seqno = 0; /* real nodes sync before DDL, so none is ahead of the source */
    }
    n->unproven = false;
}

/* The node that the error logs advise to recover from; NULL if some database can lead. */
static struct ls_node *advised_source(struct ls_world *w)
{
    struct ls_node *best = NULL;

    for (int i = 0; i < w->count; i++) {
        struct ls_node *n = &w->nodes[i];

        if (!n->unproven && n->disk.db.valid && !n->arbiter) {
            return NULL;
        }
        if (n->unproven &&
            (best == NULL || ls_disk_last(&n->disk).seqno > ls_disk_last(&best->disk).seqno)) {
            best = n;
        }
    }
    return best;
}

bool ls_power_check_recovery(struct ls_world *w)
{
    const struct ls_node *source = w->params.commit_early ? advised_source(w) : NULL;
    struct ls_oracle *o = &w->oracle;

    if (source != NULL && o->acked_index != 0) {
        const struct ls_order_record *r = &o->order[o->acked_index - 1];
        const struct ls_database *db = &source->disk.db;

        if (db->seqno < r->seqno || db->term < r->term || !is_true(o, db)) {
            ls_oracle_fail(
                o, "advice: node %d at seqno %" PRId64 " lacks the acknowledged seqno %" PRId64,
                source->slot, db->seqno, r->seqno);
        }
    }
    return source != NULL;
}
