/* Lets the nodes of a cluster of three fail in turn, and checks the two that run; see trios.h. */
#include "test/sim/trios.h"

#include "test/sim/fault.h"
#include "test/sim/hands.h"
#include "test/sim/host.h"
#include "test/sim/server.h"

#define NODES 3
#define STEP_US 100000
#define LIMIT_US 90000000 /* the longest time-out, the wait for a missing member, and some SSTs */
#define REFUSED_US 10000000

/* `down` has a bit for each node that is not started meanwhile. */
static void run_for(struct ls_world *w, unsigned down, int64_t duration_us)
{
    for (int64_t end = w->now + duration_us; w->now < end && !w->oracle.failed;) {
        for (int i = 0; i < NODES; i++) {
            if ((down >> i & 1) != 0) {
                w->nodes[i].start_at = LS_SIM_NEVER;
            }
        }
        ls_world_run_until(w, end - w->now > STEP_US ? w->now + STEP_US : end);
    }
}

static unsigned bit(const struct ls_node *n)
{
    return 1U << n->slot;
}

static struct ls_node *third(const struct ls_node *a, const struct ls_node *b)
{
    return &a->world->nodes[NODES - a->slot - b->slot];
}

/* Primary, Synced and a voter, with every commit that was acknowledged up to `acked`. */
static bool serves(const struct ls_node *n, uint64_t acked)
{
    struct ls_core_status st;

    if (!n->running || !n->srv.in_view || (!n->arbiter && !ls_server_ready(n))) {
        return false;
    }
    ls_core_get_status(n->core, &st);
    const struct ls_member *me = ls_config_find(st.old, &n->disk.id);
    return st.primary && n->srv.delivered >= acked && me != NULL && me->role == LS_MEMBER_VOTER;
}

/* An arbitrator does not lead, so the node beside it must be able to fetch what it lacks. */
static bool has_possible_leader(const struct ls_node *returning, const struct ls_node *survivor)
{
    return !survivor->arbiter ||
           ls_disk_base(&survivor->disk).index <= ls_host_position((struct ls_node *)returning);
}

/* Waits until the other two nodes have acknowledged a new commit, and serve. `returning` is the one
 * of them that was away, or NULL. An arbitrator may still purge what it was told to spare. */
static bool await_service(const struct ls_node *failed, const struct ls_node *returning)
{
    struct ls_world *w = failed->world;
    const struct ls_node *a = &w->nodes[(failed->slot + 1) % NODES];
    const struct ls_node *b = third(a, failed);
    const uint64_t before = w->oracle.order_count;

    for (int64_t end = w->now + LIMIT_US; w->now < end && !w->oracle.failed;) {
        run_for(w, bit(failed), STEP_US);
        if (w->oracle.acked_index > before && serves(a, before) && serves(b, before)) {
            return true;
        }
    }
    if (returning == NULL || has_possible_leader(returning, third(returning, failed))) {
        ls_oracle_fail(&w->oracle, "trio: nodes %d and %d do not serve without node %d", a->slot,
                       b->slot, failed->slot);
    }
    return false;
}

static void cut_off(struct ls_node *n, bool cut)
{
    for (int i = 0; i < NODES; i++) {
        if (i != n->slot) {
            ls_simnet_cut(n->world, i, n->slot, cut);
            ls_simnet_cut(n->world, n->slot, i, cut);
        }
    }
}

static void fail(struct ls_node *n)
{
    struct ls_world *w = n->world;

    ls_world_trace(w, n, "--- fails, and stays away");
    if (ls_world_chance(w, 0.3)) {
        cut_off(n, true);
    } else {
        ls_host_crash(n, n->disk.marked && ls_world_chance(w, 0.5));
    }
}

static void stop(struct ls_node *n, unsigned down)
{
    struct ls_world *w = n->world;

    ls_world_trace(w, n, "--- leaves");
    ls_host_leave(n);
    while (n->running && !w->oracle.failed) {
        n->start_at = LS_SIM_NEVER;
        run_for(w, down, 1000);
    }
}

/* The other nodes go on until their logs no longer reach back to this one's, if they purge. */
static void fall_behind(struct ls_node *n, const struct ls_node *survivor)
{
    struct ls_world *w = n->world;

    for (int64_t end = w->now + LIMIT_US / 3;
         w->now < end && !w->oracle.failed &&
         ls_disk_base(&survivor->disk).index <= ls_disk_last(&n->disk).index;) {
        run_for(w, bit(n), STEP_US);
    }
}

/* It stays cut off from the node that has failed since. */
static void bring_back(struct ls_node *n, const struct ls_node *survivor)
{
    struct ls_world *w = n->world;

    ls_world_trace(w, n, "--- returns");
    ls_simnet_cut(w, n->slot, survivor->slot, false);
    ls_simnet_cut(w, survivor->slot, n->slot, false);
    n->start_at = w->now;
}

/* Once the failed node is out of the view, the last node must go on alone, until the one that has
 * stopped is back. */
static bool stop_and_start(struct ls_node *n, const struct ls_node *failed)
{
    struct ls_world *w = n->world;
    struct ls_core_status st;

    stop(n, bit(failed));
    run_for(w, bit(failed) | bit(n), STEP_US);
    ls_core_get_status(third(n, failed)->core, &st);
    /* This network may lose the last acknowledgement of a process that ends. */
    const bool unconfirmed = st.config->count == 1 && st.old->count > 1;
    const uint64_t before = w->oracle.order_count;
    for (int64_t end = w->now + LIMIT_US; !unconfirmed && w->oracle.acked_index <= before;) {
        if (w->now >= end || w->oracle.failed) {
            ls_oracle_fail(&w->oracle, "trio: the last node does not serve after node %d has left",
                           n->slot);
            return false;
        }
        run_for(w, bit(failed) | bit(n), STEP_US);
    }
    n->start_at = w->now;
    return await_service(failed, NULL);
}

/* The node has no vote from before, so nothing is committed until the second one is back. */
static void return_empty(struct ls_node *n, const struct ls_node *second)
{
    struct ls_world *w = n->world;

    run_for(w, bit(n) | bit(second), 1000000);
    const uint64_t before = w->oracle.order_count;
    ls_fault_lose_disk(n);
    bring_back(n, third(n, second));
    run_for(w, bit(second), REFUSED_US);
    if (w->oracle.order_count > before) {
        ls_oracle_fail(&w->oracle, "trio: node %d has voted with an empty disk", n->slot);
    }
}

/* Whether the last configuration that this node's log has makes `first` the tiebreaker. */
static bool needs_tiebreaker(const struct ls_node *n, const struct ls_node *first)
{
    struct ls_core_status st;

    if (!n->running) {
        return false;
    }
    ls_core_get_status(n->core, &st);
    return ls_config_is_tiebreaker(st.old, &first->disk.id) &&
           ls_config_is_tiebreaker(st.config, &first->disk.id);
}

/* An operator forces the survivor, which commits and is rebooted. The other two start before it,
 * but by less than they wait, so they must not serve without those commits. */
static void force_and_reboot(struct ls_node *first, struct ls_node *second)
{
    struct ls_world *w = first->world;
    struct ls_node *survivor = third(first, second);
    struct ls_event force = {.type = LS_EV_FORCE_PRIMARY};
    const unsigned both = bit(first) | bit(second);

    ls_host_crash(first, false);
    ls_host_crash(second, false);
    cut_off(first, false);
    run_for(w, both, 2 * survivor->params.suspect_us);
    if (!survivor->running || !ls_hands_knows_all(w, survivor)) {
        return; /* the operator would lose commits */
    }
    ls_world_trace(w, survivor, "--- is forced");
    ls_host_step(survivor, &force);
    const uint64_t before = w->oracle.order_count;
    for (int64_t end = w->now + LIMIT_US; w->oracle.acked_index <= before && !w->oracle.failed;) {
        if (w->now >= end) {
            ls_oracle_fail(&w->oracle, "trio: node %d does not serve after it was forced",
                           survivor->slot);
        }
        run_for(w, both, STEP_US);
    }
    ls_host_crash(survivor, false);
    second->start_at = w->now;
    run_for(w, bit(first) | bit(survivor), ls_world_between(w, 0, 40000000));
    first->start_at = w->now;
    for (int64_t end = w->now + ls_world_between(w, 0, w->params.tiebreaker_wait_us * 9 / 10);
         w->now < end && !w->oracle.failed;) {
        run_for(w, bit(survivor), STEP_US);
    }
    survivor->start_at = w->now;
}

static bool is_well_and_equal(const struct ls_world *w)
{
    bool equal = ls_hands_all_well(w);

    for (uint32_t i = 0; equal && i < w->config.count; i++) {
        equal = w->config.members[i].weight == w->config.members[0].weight && !w->nodes[i].leaving;
    }
    return equal;
}

/* Returns the node that is away afterwards, or NULL if the run is to end. */
static struct ls_node *take_turn(struct ls_node *first)
{
    struct ls_world *w = first->world;
    struct ls_node *second = &w->nodes[(first->slot + ls_world_between(w, 1, 2)) % NODES];
    struct ls_node *survivor = third(first, second);

    if (ls_world_chance(w, 0.8)) { /* else the first one may still be in the view */
        for (int64_t end = w->now + LIMIT_US;
             w->config.count == NODES && w->now < end && !w->oracle.failed;) {
            run_for(w, bit(first), STEP_US);
        }
    }
    run_for(w, bit(first), ls_world_between(w, 0, ls_world_chance(w, 0.3) ? 20000000 : 2000000));
    if (ls_world_chance(w, 0.3)) {
        fall_behind(first, survivor);
    }
    if (!survivor->arbiter && w->config.count < NODES && ls_world_chance(w, 0.2) &&
        !stop_and_start(second, first)) {
        return NULL;
    }
    if (!survivor->arbiter && needs_tiebreaker(second, first) && ls_world_chance(w, 0.15)) {
        force_and_reboot(first, second);
        return NULL;
    }
    fail(second);
    if (ls_world_chance(w, 0.3)) {
        ls_host_crash(survivor, survivor->disk.marked && ls_world_chance(w, 0.5));
        survivor->start_at = w->now + ls_world_between(w, 0, 3000000);
    }
    if (ls_world_chance(w, 0.1)) {
        return_empty(first, second);
        return NULL;
    }
    run_for(w, bit(first) | bit(second), ls_world_between(w, STEP_US, 8000000));
    if (!has_possible_leader(first, survivor)) {
        return NULL;
    }
    bring_back(first, survivor);
    return await_service(second, first) ? second : NULL;
}

void ls_trios_run(struct ls_world *w)
{
    ls_fault_heal(w);
    for (int64_t end = w->now + LIMIT_US; !ls_hands_all_well(w) && w->now < end;) {
        run_for(w, 0, STEP_US);
        end = w->oracle.failed ? w->now : end;
    }
    if (w->count != NODES || !is_well_and_equal(w)) {
        return;
    }
    struct ls_node *away = ls_fault_random_node(w);

    w->one_writer = false; /* it might be the node that is away */
    for (int i = 0; i < NODES; i++) {
        w->nodes[i].next_submit = w->now;
    }
    if (ls_world_chance(w, 0.4)) {
        stop(away, 0);
    } else {
        fail(away);
    }
    away = await_service(away, NULL) ? away : NULL;
    for (int64_t turns = ls_world_between(w, 1, 3); turns > 0 && away != NULL; turns--) {
        away = take_turn(away);
    }
}

/* As a host would that knows only the members. */
bool ls_trios_plant(const struct ls_node *n, const struct ls_event *ev, const struct ls_msg *m)
{
    struct ls_core_status st;

    if (n->world->plant != LS_PLANT_VET_TIEBREAKER || m->type != LS_MSG_JOIN) {
        return false;
    }
    ls_core_get_status(n->core, &st);
    return ev->u.message.unvetted && st.role == LS_ROLE_LEADER &&
           ls_config_find(st.config, &ev->u.message.from) == NULL;
}
