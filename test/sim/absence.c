/* Puts a cluster at a disadvantage, removes a node, and checks the survivors; see absence.h. */
#include "test/sim/absence.h"

#include "test/sim/fault.h"
#include "test/sim/host.h"
#include "test/sim/server.h"

#define STEP_US 100000
#define ABSENT_US 40000000 /* the longest time-out, and some SSTs */

static void run_for(struct ls_world *w, int64_t least_us, int64_t most_us)
{
    ls_world_run_until(w, w->now + ls_world_between(w, least_us, most_us));
}

/* One node is heard but receives nothing, for as long as logs take to be purged. Other nodes
 * decline to lead, and the clients may pause until the commit cut has caught up. */
static void weaken(struct ls_world *w)
{
    int straggler = ls_fault_random_node(w)->slot;

    ls_fault_heal(w);
    run_for(w, 0, 10000000);
    for (int i = 0; i < w->count; i++) {
        struct ls_node *n = &w->nodes[i];
        if (i != straggler) {
            ls_simnet_cut(w, i, straggler, true);
        }
        if (n->running && !n->arbiter && ls_world_chance(w, 0.4)) {
            struct ls_core_params params = n->params;
            params.unwilling = true;
            ls_host_set_params(n, &params);
        }
    }
    run_for(w, 5000000, 12000000);
    w->workload_on = ls_world_chance(w, 0.5);
    run_for(w, 0, 4000000);
    for (int i = 0; i < w->count; i++) {
        if (i != straggler) {
            ls_simnet_break(w, i, straggler); /* or what was sent would arrive after all */
        }
    }
}

/* One whose log ends before another's begins may have been refused, and then waits for an SST. */
static bool has_current_data(const struct ls_world *w, const struct ls_node *n)
{
    for (int i = 0; i < w->count; i++) {
        if (ls_disk_last(&n->disk).index < ls_disk_base(&w->nodes[i].disk).index) {
            return false;
        }
    }
    return !n->arbiter && n->srv.data;
}

static bool is_quorum_up(struct ls_world *w, const struct ls_config *config)
{
    uint32_t voters = 0, weight = 0, voters_up = 0, weight_up = 0;
    bool can_lead = false;

    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_member *m = &config->members[i];
        const struct ls_node *n = ls_world_find(w, &m->id);
        bool up = n != NULL && n->running;

        if (m->role == LS_MEMBER_VOTER) {
            voters++;
            weight += m->weight;
            voters_up += up;
            weight_up += up ? m->weight : 0;
            can_lead = can_lead || (up && has_current_data(w, n));
        }
    }
    return can_lead && (weight > 0 ? 2 * weight_up > weight : 2 * voters_up > voters);
}

/* By every configuration that a running node knows. */
static bool survivors_suffice(struct ls_world *w)
{
    bool any = false;

    for (int i = 0; i < w->count; i++) {
        struct ls_core_status st;
        if (!w->nodes[i].running) {
            continue;
        }
        ls_core_get_status(w->nodes[i].core, &st);
        if (st.config->count > 0 && (!is_quorum_up(w, st.old) || !is_quorum_up(w, st.config))) {
            return false;
        }
        any = any || st.config->count > 0;
    }
    return any;
}

/* A running node that has no quorum, or waits for a commit or a read; NULL if there is none. */
static const struct ls_node *find_waiting(const struct ls_world *w)
{
    for (int i = 0; i < w->count; i++) {
        const struct ls_node *n = &w->nodes[i];
        struct ls_core_status st;
        if (!n->running) {
            continue;
        }
        ls_core_get_status(n->core, &st);
        if (!st.primary || st.commit != st.last.index || n->sub_count > 0 || n->read_count > 0) {
            return n;
        }
    }
    return NULL;
}

static void run_without(struct ls_world *w, struct ls_node *absent, int64_t duration_us)
{
    for (int64_t t = 0; t < duration_us; t += STEP_US) {
        absent->start_at = LS_SIM_NEVER;
        ls_world_run_until(w, w->now + STEP_US);
    }
}

static struct ls_node *choose_absent(struct ls_world *w)
{
    for (int i = 0; i < w->count; i++) {
        if (w->nodes[i].role == LS_ROLE_LEADER && ls_world_chance(w, 0.5)) {
            return &w->nodes[i];
        }
    }
    return ls_fault_random_node(w);
}

/* The node leaves while large payloads are in flight to it. */
static void leave_before_payloads(struct ls_world *w, struct ls_node *n)
{
    for (int i = 0; i < w->count; i++) {
        w->net.dir[i][n->slot].bulk_last_at = w->now + ABSENT_US / 8;
    }
    run_for(w, 0, 500000);
    if (n->running && !n->leaving) {
        ls_host_leave(n);
    }
}

void ls_absence_run(struct ls_world *w)
{
    if (ls_world_chance(w, 0.6)) {
        weaken(w);
    }
    ls_fault_heal(w);
    struct ls_node *absent = choose_absent(w);
    ls_world_trace(w, absent, "--- stays down");
    if (ls_server_ready(absent) && ls_world_chance(w, 0.5)) {
        leave_before_payloads(w, absent);
    } else {
        ls_host_crash(absent, false);
    }
    run_without(w, absent, ABSENT_US / 8);
    w->workload_on = false;
    run_without(w, absent, ABSENT_US);

    const struct ls_node *waiting = find_waiting(w);
    if (waiting != NULL && survivors_suffice(w)) {
        ls_oracle_fail(&w->oracle, "absence: node %d still waits %d s after node %d went down",
                       waiting->slot, ABSENT_US / 1000000, absent->slot);
    }
    w->workload_on = true;
}
