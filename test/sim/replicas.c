/* See replicas.h. Each machine has a name of its own, by which the oracles follow its role. */
#include "test/sim/replicas.h"

#include "test/sim/fault.h"
#include "test/sim/hands.h"
#include "test/sim/host.h"
#include "test/sim/server.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define REQUEST_US 3000000 /* no disk is lost while a request may still take effect */
#define STEP_US 100000
#define WELL_STEPS 600
#define HARM_STEPS 200
#define COMMIT_US 1000000 /* less than any wait for a silent member */
#define BEHIND_STEPS 40   /* the commit cut and the purge follow within seconds */

void ls_replicas_create(struct ls_world *w)
{
    for (int i = 1; i < w->count; i++) {
        w->nodes[i].asks_replica = !w->nodes[i].arbiter && ls_world_chance(w, 0.45);
    }
}

static int slot_named(const char *name)
{
    return (int)strtol(name + 1, NULL, 10);
}

/* 1: a replica; 0: a voter; -1: the configuration does not know the machine. */
static int role_in(const struct ls_config *c, int slot)
{
    for (uint32_t i = 0; i < c->count; i++) {
        if (slot_named(c->members[i].name) == slot) {
            return c->members[i].replica;
        }
    }
    for (uint32_t i = 0; i < c->missing_count; i++) {
        if (slot_named(c->missing[i].name) == slot) {
            return c->missing[i].replica;
        }
    }
    return -1;
}

bool ls_replicas_is(const struct ls_node *n)
{
    return role_in(&n->world->config, n->slot) == 1;
}

bool ls_replicas_has_other_voter(const struct ls_node *n)
{
    for (int i = 0; i < n->world->count; i++) {
        const struct ls_node *other = &n->world->nodes[i];

        if (other != n && !other->arbiter && !ls_replicas_is(other)) {
            return true;
        }
    }
    return false;
}

void ls_replicas_change_role(struct ls_world *w)
{
    struct ls_node *asked = ls_fault_random_node(w), *n = ls_fault_random_node(w);
    struct ls_event ev = {.type = LS_EV_ROLE, .u.role = {n->disk.id, !ls_replicas_is(n)}};

    if (asked->running && !asked->paused && !n->arbiter && ls_fault_undo_room(w, 1)) {
        ls_world_trace(w, asked, "--- n%d is to be a %s", n->slot,
                       ev.u.role.replica ? "replica" : "voter");
        n->role_requests[ev.u.role.replica]++;
        ls_fault_undo_at(w, LS_UNDO_ROLE, n->slot, 0, REQUEST_US);
        ls_host_step(asked, &ev);
    }
}

/* ---- planted bugs ---- */

static void count_as_absent_voter(const struct ls_node *n, struct ls_uuid *from, struct ls_msg *m)
{
    for (int i = 0; i < n->world->count; i++) {
        const struct ls_node *absent = &n->world->nodes[i];

        if (absent != n && !n->up[i] && role_in(&n->world->config, i) == 0) {
            *from = absent->disk.id;
            m->u.ack.pos = ls_disk_last(&n->disk);
        }
    }
}

void ls_replicas_plant(const struct ls_node *n, struct ls_uuid *from, struct ls_msg *m)
{
    const struct ls_world *w = n->world;

    if (m->type == LS_MSG_JOIN && w->plant == LS_PLANT_PROMOTE_UNASKED) {
        m->u.join.me.replica = 0;
    } else if (m->type == LS_MSG_JOIN && w->plant == LS_PLANT_TRUST_OPTION) {
        m->u.join.me.asks_replica = w->nodes[from->b[15]].run % 2; /* as if it had been edited */
    } else if (m->type == LS_MSG_ACK && w->plant == LS_PLANT_COUNT_REPLICA &&
               ls_replicas_is(&w->nodes[from->b[15]])) {
        count_as_absent_voter(n, from, m);
    }
}

int64_t ls_replicas_plant_applied(const struct ls_node *n, int64_t seqno)
{
    for (int i = 0; n->world->plant == LS_PLANT_AWAIT_REPLICA && i < n->world->count; i++) {
        const struct ls_node *other = &n->world->nodes[i];

        if (ls_replicas_is(other) && other->srv.data && other->srv.db.seqno < seqno) {
            seqno = other->srv.db.seqno;
        }
    }
    return seqno;
}

/* ---- what is decided ---- */

/* A role changes only on request, whatever happens to the machine and whatever its option says. */
static void check_roles(struct ls_world *w, const struct ls_config *before,
                        const struct ls_entry *e)
{
    struct ls_config after;

    if (ls_config_decode(e->payload, e->size, &after, NULL) != LS_OK) {
        return; /* another oracle's finding */
    }
    for (uint32_t i = 0; i < after.count; i++) {
        const struct ls_member *m = &after.members[i];
        struct ls_node *n = &w->nodes[slot_named(m->name)];
        int was = role_in(before, n->slot);

        if (was < 0 ? n->asks_replica && !m->replica
                    : was != m->replica && (e->flags & LS_EF_SEQNO) != 0 &&
                          ls_config_find(before, &m->id) == NULL) {
            ls_oracle_fail(&w->oracle, "role: %s is admitted as a %s at index %" PRIu64, m->name,
                           m->replica ? "replica" : "voter", e->index);
        } else if (was >= 0 && was != m->replica && n->role_requests[m->replica]-- == 0) {
            ls_oracle_fail(&w->oracle, "role: %s becomes a %s unasked at index %" PRIu64, m->name,
                           m->replica ? "replica" : "voter", e->index);
        }
    }
}

/* A disk that is lost, or a log that starts later, may have had it. */
static bool may_hold(const struct ls_world *w, const struct ls_member *m, const struct ls_entry *e)
{
    const struct ls_disk *disk = &w->nodes[m->id.b[15]].disk;
    const struct ls_disk_entry *d = ls_disk_find((struct ls_disk *)disk, e->index);

    return !ls_uuid_equal(&disk->id, &m->id) || ls_disk_base(disk).index >= e->index ||
           (d != NULL && ls_hash128_equal(d->e.chain, e->chain));
}

static void check_quorum(struct ls_world *w, const struct ls_config *c, const struct ls_entry *e)
{
    uint32_t weight = 0, held = 0, voters = 0, holders = 0;

    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];

        if (m->role == LS_MEMBER_VOTER && !m->replica) {
            voters++;
            weight += m->weight;
            holders += may_hold(w, m, e);
            held += may_hold(w, m, e) ? m->weight : 0;
        }
    }
    const struct ls_missing *t = ls_config_tiebreaker(c);
    const uint32_t tie = t != NULL && may_hold(w, &(struct ls_member){.id = t->id}, e);

    if (weight > 0 ? 2 * held + tie <= weight : 2 * holders + tie <= voters) {
        ls_oracle_fail(&w->oracle, "voters: index %" PRIu64 " is decided, and %u of %u have it",
                       e->index, holders, voters);
    }
}

void ls_replicas_check_decided(struct ls_world *w, const struct ls_entry *e)
{
    if (!w->profile.replicas || e->index != w->oracle.order_count + 1) {
        return;
    }
    if (e->type == LS_ENTRY_CONFIG) {
        check_roles(w, &w->oracle.members, e);
    } else if (e->type == LS_ENTRY_WRITESET && w->profile.lost_majorities == 0) {
        check_quorum(w, &w->oracle.members, e);
    }
}

/* ---- the voters do not notice ---- */

enum harm { STOPPED, DEAF, SLOW, FLAPPING, CRASHING, REBUILT, HARMS };

static void harm(struct ls_world *w, struct ls_node *n, enum harm kind, int step)
{
    n->troubled_at = w->now;
    n->paused = kind == STOPPED && n->running;
    n->slowness = kind == SLOW ? 1000 : 1;
    for (int i = 0; i < w->count; i++) {
        if (i != n->slot && kind == DEAF && step == 0) {
            ls_simnet_cut(w, i, n->slot, true);
        } else if (i != n->slot && kind == FLAPPING && ls_world_chance(w, 0.2)) {
            ls_simnet_break(w, i, n->slot);
        }
    }
    if (kind >= CRASHING && n->running && ls_world_chance(w, 0.04)) {
        kind == REBUILT ? ls_fault_lose_disk(n) : ls_host_crash(n, false);
        n->start_at = w->now + ls_world_between(w, 50000, 2000000);
    }
}

/* `then`: the end of the decided log some seconds ago. */
static void check_voter(struct ls_world *w, const struct ls_node *n, const struct ls_log_pos *then)
{
    struct ls_core_status st;

    if (!n->running || !n->srv.in_view) {
        ls_oracle_fail(&w->oracle, "unnoticed: the voter n%d is out of the cluster", n->slot);
        return;
    }
    for (uint32_t i = 0; i < n->sub_count; i++) {
        if (w->now - n->subs[i].asked_at > COMMIT_US) {
            ls_oracle_fail(&w->oracle, "unnoticed: a commit of the voter n%d waits", n->slot);
        }
    }
    ls_core_get_status(n->core, &st);
    if (st.cut < then->seqno) {
        ls_oracle_fail(&w->oracle, "unnoticed: the commit cut of n%d stays at %" PRId64, n->slot,
                       st.cut);
    }
    if (st.role == LS_ROLE_LEADER && w->now - n->led_from > COMMIT_US &&
        ls_core_needed_index(n->core, 0) < then->index) {
        ls_oracle_fail(&w->oracle, "unnoticed: the leader n%d keeps its log", n->slot);
    }
}

/* Options that make the voters slow by themselves would hide what the replicas do. */
static bool becomes_well(struct ls_world *w)
{
    ls_fault_heal(w);
    w->profile.spike = 0;
    for (int step = 0; step < WELL_STEPS && !w->oracle.failed; step++) {
        ls_world_run_until(w, w->now + STEP_US);
        if (step >= BEHIND_STEPS && ls_hands_all_well(w)) {
            ls_world_run_until(w, w->now + REQUEST_US);
            return ls_hands_all_well(w) && !w->profile.odd_options &&
                   w->params.window_entries > 100 && w->params.window_bytes > 100000;
        }
    }
    return false;
}

void ls_replicas_run(struct ls_world *w)
{
    struct ls_log_pos ends[BEHIND_STEPS] = {};
    enum harm kinds[LS_SIM_MAX_NODES] = {};

    if (!becomes_well(w)) {
        return;
    }
    ls_world_trace(w, NULL, "--- the replicas are harmed");
    for (int i = 0; i < w->count; i++) {
        kinds[i] = (enum harm)ls_prng_below(&w->rng, HARMS);
    }
    for (int step = 0; step < HARM_STEPS && !w->oracle.failed; step++) {
        struct ls_log_pos *then = &ends[step % BEHIND_STEPS];

        for (int i = 0; i < w->count; i++) {
            struct ls_node *n = &w->nodes[i];

            if (ls_replicas_is(n)) {
                harm(w, n, kinds[i], step);
            } else {
                check_voter(w, n, then);
            }
        }
        then->index = w->oracle.order_count;
        then->seqno = w->oracle.order[w->oracle.order_count - 1].seqno;
        ls_world_run_until(w, w->now + STEP_US);
    }
    for (int i = 0; i < w->count; i++) {
        if (w->nodes[i].paused) {
            ls_fault_undo_at(w, LS_UNDO_PAUSE, i, 0, 0);
        }
    }
}
