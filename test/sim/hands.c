#include "test/sim/hands.h"

#include "test/sim/fault.h"
#include "test/sim/host.h"
#include "test/sim/replicas.h"
#include "test/sim/server.h"

/* All is well: every node is in the view, synced but for arbitrators, votes, and nothing ends
 * later. */
bool ls_hands_all_well(const struct ls_world *w)
{
    for (int i = 0; i < w->count; i++) {
        const struct ls_node *n = &w->nodes[i];
        if (!n->running || n->paused || !n->srv.in_view || (!n->arbiter && !ls_server_ready(n)) ||
            n->crash_after >= 0) {
            return false;
        }
    }
    for (uint32_t i = 0; i < w->config.count; i++) {
        if (w->config.members[i].role != LS_MEMBER_VOTER && !w->config.members[i].replica) {
            return false;
        }
    }
    return w->undo_count == 0 && !ls_fault_disk_is_lost(w) && w->help_at == LS_SIM_NEVER &&
           w->config.count == (uint32_t)w->count;
}

void ls_hands_plan(struct ls_world *w)
{
    struct ls_node *n = &w->nodes[ls_prng_below(&w->rng, (uint64_t)w->count)];
    const struct ls_node *writer = &w->nodes[ls_prng_below(&w->rng, (uint64_t)w->count)];
    uint8_t kind = (uint8_t)(LS_RECONFIG_WRITER + ls_prng_below(&w->rng, 5));
    struct ls_event ev = {.type = LS_EV_PLAN};
    struct ls_core_status st;

    if (n->running && !n->paused) {
        ls_core_get_status(n->core, &st);
        if (kind == LS_RECONFIG_TRANSPARENT_OFF && st.config->plan.transparent_since == 0) {
            kind = (uint8_t)(LS_RECONFIG_ENGINES_CONVERT + st.config->plan.version % 3);
        }
        ev.u.plan = (struct ls_plan_request){
            kind, kind == LS_RECONFIG_WRITER ? writer->disk.id : n->disk.id,
            st.config->plan.version};
        ls_world_trace(w, n, "--- plan %u", kind);
        ls_host_step(n, &ev);
    }
}

void ls_hands_reweigh(struct ls_world *w)
{
    struct ls_node *n = &w->nodes[ls_prng_below(&w->rng, (uint64_t)w->count)];
    struct ls_event ev = {.type = LS_EV_WEIGHT};

    if (n->running && !n->paused) {
        ev.u.weight = (uint8_t)ls_world_between(w, 0, 3);
        ls_world_trace(w, n, "--- weight %u", ev.u.weight);
        ls_host_step(n, &ev);
    }
}

void ls_hands_change_options(struct ls_world *w)
{
    struct ls_node *n = &w->nodes[ls_prng_below(&w->rng, (uint64_t)w->count)];
    struct ls_core_params params = n->params;

    if (!n->running || n->paused) {
        return;
    }
    switch (ls_prng_below(&w->rng, 4)) {
    case 0:
        params.sync_majority = !params.sync_majority;
        break;
    case 1:
        params.ack_all = !params.ack_all;
        params.unwilling = params.ack_all; /* no draw of its own: seeds keep their course */
        break;
    case 2:
        params.window_entries = (uint32_t)ls_world_between(w, 1, 100);
        params.cut_interval = ls_world_between(w, 1, 256);
        break;
    default:
        ls_world_draw_timeouts(w, &params);
        break;
    }
    ls_world_trace(w, n, "--- options: log.sync %s, ack.level %s, silence %lld us",
                   params.sync_majority ? "majority" : "none", params.ack_all ? "all" : "majority",
                   (long long)params.suspect_us);
    ls_host_set_params(n, &params);
}

void ls_hands_lose_database(struct ls_world *w)
{
    struct ls_node *n = &w->nodes[ls_prng_below(&w->rng, (uint64_t)w->count)];

    if (n->arbiter || w->count < 2 || !ls_hands_all_well(w) || !ls_replicas_has_other_voter(n)) {
        return;
    }
    ls_host_crash(n, false);
    ls_world_trace(w, n, "--- loses its database");
    n->disk.db = (struct ls_database){0};
    n->start_at = w->now + ls_world_between(w, 50000, 4000000);
}

/* The node takes a new key, and asks to revoke one that the other may use, or have just
 * announced. */
static void change_keys(struct ls_world *w, struct ls_node *n, const struct ls_node *other)
{
    struct ls_event own = {.type = LS_EV_KEY}, revoke = {.type = LS_EV_REMOVE};

    own.u.node.key.b[0] = (uint8_t)(n->slot + 1);
    own.u.node.key.b[1] = (uint8_t)(w->now / 10000000);
    revoke.u.node.key = own.u.node.key;
    revoke.u.node.key.b[0] = (uint8_t)(other->slot + 1);
    ls_host_step(n, &own);
    if (n->running) {
        ls_host_step(n, &revoke);
    }
}

/* evs.evict: a member that runs or does not is kept out, and later let in again. */
void ls_hands_evict(struct ls_world *w)
{
    struct ls_node *n = &w->nodes[ls_prng_below(&w->rng, (uint64_t)w->count)];
    struct ls_node *out = &w->nodes[ls_prng_below(&w->rng, (uint64_t)w->count)];
    struct ls_event ev = {.type = LS_EV_EVICT, .u.id = out->disk.id};

    if (n != out && n->running && !n->paused && w->count > 2 && ls_fault_undo_room(w, 1)) {
        ls_world_trace(w, n, "--- shuts node %d out", out->slot);
        ls_host_step(n, &ev);
        ls_fault_undo_at(w, LS_UNDO_EVICTION, n->slot, 0, ls_world_between(w, 100000, 15000000));
        if (n->running) {
            change_keys(w, n, out);
        }
    }
}

void ls_hands_let_in(struct ls_world *w, struct ls_node *n)
{
    struct ls_event ev = {.type = LS_EV_EVICT};

    if (n->running && !n->paused) {
        ls_world_trace(w, n, "--- lets everybody in");
        ls_host_step(n, &ev);
    }
}

bool ls_hands_knows_all(const struct ls_world *w, const struct ls_node *n)
{
    uint64_t last = w->oracle.order_count;
    const struct ls_disk_entry *e = ls_disk_find(&n->disk, last);

    return !n->arbiter && e != NULL &&
           ls_hash128_equal(e->e.chain, w->oracle.order[last - 1].chain);
}

static void tell_to_go_on(struct ls_node *n, bool on)
{
    struct ls_core_params params = n->params;

    params.ignore_quorum = on;
    ls_host_set_params(n, &params);
}

/* The survivors stay up, the others come back with nothing. Somebody tells the survivors to go on
 * without them, before (pc.ignore_quorum) or after (pc.bootstrap). A leaving node is no survivor:
 * once removed it refuses both, and only `lockstepctl recover` starts a cluster from its data. */
void ls_hands_lose_majority(struct ls_world *w)
{
    int keep = (int)ls_world_between(w, 1, (w->count + 1) / 2), kept = 0;
    bool ignore = ls_world_chance(w, 0.4);
    int first = (int)ls_prng_below(&w->rng, (uint64_t)w->count);

    if (w->count < 2 || !ls_hands_all_well(w)) {
        return;
    }
    for (int i = 0; i < w->count; i++) {
        struct ls_node *n = &w->nodes[(first + i) % w->count];
        n->survives = kept < keep && !n->leaving && !ls_replicas_is(n) && ls_hands_knows_all(w, n);
        kept += n->survives;
    }
    if (kept == 0) {
        return;
    }
    for (int i = 0; i < w->count; i++) {
        struct ls_node *n = &w->nodes[i];
        if (n->survives) {
            tell_to_go_on(n, ignore);
            continue;
        }
        uint64_t incarnation = n->disk.incarnation;
        w->stats.wipes++;
        ls_host_crash(n, false);
        ls_world_trace(w, n, "--- loses its disk for good");
        ls_disk_wipe(&n->disk);
        n->disk.incarnation = incarnation;
        n->start_at = w->now + ls_world_between(w, 100000, 15000000);
    }
    w->help_at = w->now + ls_world_between(w, 100000, 12000000);
}

void ls_hands_help(struct ls_world *w)
{
    struct ls_event ev = {.type = LS_EV_FORCE_PRIMARY};
    struct ls_core_status st;

    for (int i = 0; i < w->count; i++) {
        struct ls_node *n = &w->nodes[i];
        if (n->running) {
            ls_core_get_status(n->core, &st);
            if (st.role == LS_ROLE_LEADER && st.primary && !ls_fault_disk_is_lost(w)) {
                w->help_at = LS_SIM_NEVER; /* not needed, or not any more */
            }
        }
    }
    for (int i = 0; i < w->count; i++) {
        struct ls_node *n = &w->nodes[i];
        if (n->survives && n->running && w->help_at == LS_SIM_NEVER) {
            tell_to_go_on(n, false);
        }
    }
    if (w->help_at == LS_SIM_NEVER) {
        return;
    }
    w->help_at = w->now + ls_world_between(w, 500000, 4000000);
    for (int tries = 0; tries < 20; tries++) {
        struct ls_node *n = &w->nodes[ls_prng_below(&w->rng, (uint64_t)w->count)];
        if (n->survives && n->running) {
            ls_host_step(n, &ev);
            return;
        }
    }
}
