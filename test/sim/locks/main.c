/* ls-sim-locks FIRST LAST | plants: the faults, the oracle `live`, and the command line. */
#include "test/sim/locks/model.h"

#include "wsrep/base/assert.h"

#include <stdio.h>
#include <stdlib.h>

#define STEPS 6000
#define HEALING_STEPS 40000
#define PLANT_SEEDS 5000
#define ALL_NODES ((1U << NODES) - 1)

static void admit(struct world *w, unsigned nodes)
{
    log_view(w, 0, nodes, false);
    for (unsigned n = 0; n < NODES; n++) {
        struct node *node = &w->nodes[n];
        if ((nodes >> n & 1) == 0) {
            continue;
        }
        if (node->needs_admission && (node->requests.last_id == 0 || below(w, 2) == 0)) {
            node_skip_to(w, n, w->last);
        }
        node->is_cut_off = node->needs_admission = false;
    }
}

static unsigned outsiders(const struct world *w)
{
    unsigned nodes = 0;

    for (unsigned n = 0; n < NODES; n++) {
        nodes |= (unsigned)(w->nodes[n].needs_admission || w->incarnations[n] == 0) << n;
    }
    return nodes;
}

/* A node that is removed notices that later, or only by its return. */
static void fault(struct world *w, unsigned n)
{
    const unsigned kind = below(w, 20);

    if (kind < 2) {
        node_start(w, n);
    } else if (kind < 5) {
        w->nodes[n].is_cut_off = below(w, 2) == 0;
        log_view(w, 1U << n, 0, false);
    } else if (kind < 7) {
        node_lose_quorum(w, n);
    } else if (kind == 7 && below(w, 4) == 0) {
        for (unsigned i = 0; i < NODES; i++) {
            node_lose_quorum(w, i);
        }
    } else if (kind == 8 || (kind < 12 && w->view.transparent_since == 0)) {
        log_view(w, 0, 0, true);
    } else if (kind >= 12) {
        admit(w, outsiders(w) & (below(w, 2) == 0 ? ALL_NODES : 1U << n));
    }
}

static void step(struct world *w, bool ends)
{
    const unsigned n = below(w, NODES), kind = below(w, 12);

    if (kind < 5) {
        node_deliver(w, n);
        node_deliver(w, n);
    } else if (kind < 7) {
        node_run_session(w, n, below(w, SESSIONS), ends);
    } else if (kind < 9) {
        node_flush(w, n);
    } else if (kind < 10) {
        node_apply(w, n);
    } else {
        log_order_one(w);
    }
}

static bool is_idle(const struct world *w)
{
    bool idle = w->flight_count == 0 && w->bids.count == 0;

    for (const struct node *n = w->nodes; n < w->nodes + NODES; n++) {
        idle = idle && n->delivered == w->last && n->requests.count == 0 &&
               n->requests.follower.knowledge == LS_LOCK_KNOWS;
    }
    return idle;
}

/* An adopted bid can close a cycle that only a time-out ends. */
static bool may_need_timeout(const struct world *w)
{
    bool found = false;

    for (size_t i = 0; i < w->bids.count; i++) {
        found |= w->bids.all[i].kind == LS_LOCK_ADOPT;
    }
    return found;
}

static void heal(struct world *w)
{
    for (unsigned n = 0; n < NODES; n++) {
        if (w->incarnations[n] == 0) {
            node_lose_quorum(w, n);
        }
    }
    if (outsiders(w) != 0) {
        admit(w, outsiders(w));
    }
    for (unsigned n = 0; n < NODES; n++) {
        w->nodes[n].is_cut_off = false;
    }
    for (unsigned i = 0; i < HEALING_STEPS && w->finding == NULL && !is_idle(w); i++) {
        step(w, !may_need_timeout(w) || below(w, 16) != 0);
    }
    if (!is_idle(w)) {
        fail(w, "live");
    }
    for (unsigned n = 0; w->verbose && n < NODES; n++) {
        const struct ls_lock_requests *q = &w->nodes[n].requests;
        printf("node %u: at %llu, knowledge %d, %zu requests, %zu bids\n", n,
               (unsigned long long)w->nodes[n].delivered, (int)q->follower.knowledge, q->count,
               q->follower.table.count);
    }
}

/* The oracle that has failed, or NULL. The counters of the world add up. */
static const char *run(struct world *w, uint64_t seed, enum plant plant)
{
    ls_prng_seed(&w->rng, seed);
    memset(w->nodes, 0, sizeof(w->nodes));
    memset(w->incarnations, 0, sizeof(w->incarnations));
    memset(&w->bids, 0, sizeof(w->bids));
    w->view = (struct ls_lock_view){0};
    w->plant = plant;
    w->finding = NULL;
    w->last = w->flight_count = 0;
    w->cert = ls_cert_create(0, 0);
    for (unsigned n = 0; n < NODES; n++) {
        node_start(w, n);
    }
    log_view(w, 0, 0, true);
    admit(w, 1 + below(w, ALL_NODES));

    const unsigned odds = 15U << below(w, 5);
    for (unsigned i = 0; i < STEPS && w->finding == NULL; i++) {
        if (below(w, odds) == 0) {
            fault(w, below(w, NODES));
        } else {
            step(w, false);
        }
    }
    heal(w);
    for (unsigned n = 0; n < NODES; n++) {
        ls_lock_requests_destroy(&w->nodes[n].requests);
    }
    ls_cert_destroy(w->cert);
    return w->finding;
}

static bool finds_plants(struct world *w)
{
    static const struct {
        enum plant plant;
        const char *name, *oracle;
    } plants[] = {
        {PLANT_NO_FLAG, "no-flag", "exclusive"},
        {PLANT_FORMER_HOLDER, "former-holder", "exclusive"},
        {PLANT_NO_WAIT, "no-wait", "visible"},
        {PLANT_OLD_ADMISSION, "old-admission", "equal"},
        {PLANT_OLD_SWITCH, "old-switch", "equal"},
        {PLANT_SINGLE_RELEASE, "single-release", "live"},
        {PLANT_KEEP_NOTHING, "keep-nothing", "equal"},
        {PLANT_ASSUME_EMPTY, "assume-empty", "equal"},
        {PLANT_NO_RELAY, "no-relay", "live"},
    };
    bool all = true;

    for (size_t i = 0; i < sizeof(plants) / sizeof(plants[0]); i++) {
        unsigned seed = 0;
        bool found = false;

        while (!found && ++seed <= PLANT_SEEDS) {
            const char *finding = run(w, seed, plants[i].plant);
            found = finding != NULL && strcmp(finding, plants[i].oracle) == 0;
        }
        printf("%s: %s by %s with seeds up to %u\n", plants[i].name, found ? "found" : "not found",
               plants[i].oracle, seed);
        all = all && found;
    }
    return all;
}

static bool passes(struct world *w, unsigned long long first, unsigned long long last)
{
    w->verbose = first == last;
    for (unsigned long long seed = first; seed <= last; seed++) {
        if (run(w, seed, PLANT_NONE) != NULL) {
            printf("the oracle %s fails. Replay: ls-sim-locks %llu %llu\n", w->finding, seed, seed);
            return false;
        }
    }
    printf(
        "%llu seeds passed: %u grants, %u deadlocks, %u parts of snapshots, %u refused commits\n",
        last - first + 1, w->grants, w->deadlocks, w->snapshots, w->refused_commits);
    return true;
}

int main(int argc, char **argv)
{
    static struct world w;

    if (argc == 2 && strcmp(argv[1], "plants") == 0) {
        return !finds_plants(&w);
    }
    const unsigned long long first = argc == 3 ? strtoull(argv[1], NULL, 10) : 0;
    const unsigned long long last = argc == 3 ? strtoull(argv[2], NULL, 10) : 0;
    if (first == 0 || last < first) {
        (void)fprintf(stderr, "usage: ls-sim-locks FIRST LAST | plants\n");
        return 2;
    }
    return !passes(&w, first, last);
}
