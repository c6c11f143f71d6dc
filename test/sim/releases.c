/* Old and new processes, their operators, and the oracle that keeps old ones out of the newest
 * format. */
#include "test/sim/releases.h"

#include "test/sim/fault.h"
#include "test/sim/host.h"

#include <inttypes.h>

static uint16_t release_of(const struct ls_node *n, uint64_t incarnation)
{
    return n->old[incarnation % LS_SIM_RELEASES] ? LS_RECORD_FORMAT_LOWEST : LS_RECORD_FORMAT;
}

static uint16_t release(const struct ls_node *n)
{
    return release_of(n, n->disk.incarnation);
}

static uint16_t format_of(const struct ls_node *n)
{
    struct ls_core_status st;

    ls_core_get_status(n->core, &st);
    return st.config != NULL && st.config->count > 0 ? st.config->format : 0;
}

/* The old release does not start on an identity file that says "raised". */
void ls_releases_choose(struct ls_node *n)
{
    struct ls_world *w = n->world;
    bool old = w->profile.raises > 0 && w->faults_on && format_of(n) < LS_RECORD_FORMAT &&
               ls_world_chance(w, n->run == 1 ? 0.5 : 0.3);

    n->old[n->disk.incarnation % LS_SIM_RELEASES] = old;
    if (old) {
        ls_world_trace(w, n, "--- runs the old release");
    }
}

bool ls_releases_may_connect(const struct ls_node *a, const struct ls_node *b)
{
    return a->world->profile.raises == 0 || a->world->plant == LS_PLANT_ADMIT_OLD ||
           (format_of(a) <= release(b) && format_of(b) <= release(a));
}

uint16_t ls_releases_agreed(const struct ls_node *n, int slot, uint64_t incarnation)
{
    uint16_t theirs = release_of(&n->world->nodes[slot], incarnation);

    if (n->world->plant == LS_PLANT_RAISE_EARLY) {
        return LS_RECORD_FORMAT;
    }
    if (n->world->plant == LS_PLANT_ADMIT_OLD && theirs < LS_RECORD_FORMAT) {
        return 0;
    }
    return theirs < release(n) ? theirs : release(n);
}

bool ls_releases_can_read(const struct ls_node *n, const struct ls_entry *e)
{
    struct ls_config c;

    return release(n) == LS_RECORD_FORMAT || e->type != LS_ENTRY_CONFIG ||
           ls_config_decode(e->payload, e->size, &c, NULL) != LS_OK || c.format <= release(n);
}

void ls_releases_raise(struct ls_world *w)
{
    struct ls_node *n = ls_fault_random_node(w);
    struct ls_event ev = {.type = LS_EV_RAISE_FORMAT, .u.format = LS_RECORD_FORMAT};

    if (n->running && !n->paused && release(n) == LS_RECORD_FORMAT) {
        ls_host_step(n, &ev);
    }
}

static void restart(struct ls_node *n)
{
    ls_host_stop(n);
    n->start_at = n->world->now + ls_world_between(n->world, 3000, 1000000);
}

void ls_releases_restart(struct ls_world *w)
{
    struct ls_node *n = ls_fault_random_node(w);

    if (n->running && (release(n) < LS_RECORD_FORMAT || ls_world_chance(w, 0.2))) {
        restart(n);
    }
}

void ls_releases_turn(struct ls_node *n)
{
    struct ls_world *w = n->world;

    for (int i = 0; !w->faults_on && n->running && release(n) < LS_RECORD_FORMAT && i < w->count;
         i++) {
        if (w->nodes[i].running && format_of(&w->nodes[i]) > release(n)) {
            restart(n);
        }
    }
}

void ls_releases_check(struct ls_world *w, const struct ls_entry *e)
{
    struct ls_config c;

    if (w->profile.raises == 0 || ls_config_decode(e->payload, e->size, &c, NULL) != LS_OK) {
        return;
    }
    for (uint32_t i = 0; i < c.count; i++) {
        const struct ls_member *m = &c.members[i];
        if (release_of(&w->nodes[m->id.b[15]], m->incarnation) < c.format) {
            ls_oracle_fail(&w->oracle,
                           "format: the configuration at index %" PRIu64
                           " has format %u, and %s an old process of node %d",
                           e->index, c.format, m->joined_index == e->index ? "admits" : "holds",
                           m->id.b[15]);
        }
    }
}
