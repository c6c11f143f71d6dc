/* ls-forming FIRST LAST | plants: the faults, the oracle `live`, and the command line. */
#include "test/sim/forming/model.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define STEPS 3000
#define HEALING_ROUNDS 30
#define PLANT_SEEDS 20000

static unsigned below(struct world *w, unsigned bound)
{
    return (unsigned)ls_prng_below(&w->rng, bound);
}

static void replace_disk(struct world *w, unsigned i)
{
    struct disk *d = &w->machines[i].disk;

    machine_stop(w, i);
    *d = (struct disk){.system_tables = below(w, 4) != 0};
    d->standalone = d->system_tables && below(w, 20) == 0;
}

static void fault(struct world *w, unsigned i, unsigned j)
{
    struct machine *m = &w->machines[i];
    unsigned kind = below(w, 20);

    if (kind < 4) {
        machine_stop(w, i);
    } else if (kind < 13) {
        replace_disk(w, i);
    } else if (kind < 15) {
        m->links[j] = (struct link){0};
    } else if (kind < 17 && j < m->listed) {
        unsigned k = below(w, m->listed);
        unsigned at = m->resolves[j];
        m->resolves[j] = m->resolves[k];
        m->resolves[k] = below(w, 2) == 0 ? at : m->resolves[k];
    } else if (kind == 17) {
        machine_stop(w, i);
        m->disk.grastate = false;
    } else if (kind == 18 && w->listed < MACHINES && below(w, 4) == 0) {
        w->listed++;
        w->expect = below(w, 2) == 0 ? w->listed : w->expect;
    }
}

/* Some pairs of machines do not hear each other for a long time. */
static void run_faults(struct world *w)
{
    bool slow[MACHINES][MACHINES] = {{false}};
    unsigned odds = 10 + below(w, 100);

    for (unsigned n = 0; n < STEPS && w->finding == NULL; n++) {
        unsigned i = below(w, MACHINES);
        unsigned j = below(w, MACHINES);

        if (below(w, odds) == 0) {
            fault(w, i, j);
        } else if (below(w, 20) == 0) {
            slow[i][j] = below(w, 4) == 0;
        } else if (below(w, 4) == 0) {
            machine_start(w, i);
            machine_tick(w, i);
        } else if (!slow[i][j]) {
            machine_notice(w, i, below(w, 2) == 0 ? j : i);
            machine_connect(w, i, slow[j][i] ? i : j);
            machine_receive(w, i, j);
            machine_join(w, i, j);
        }
    }
}

/* The operator empties what cannot start, and the disks of a cluster that has no grastate.dat. */
static void heal(struct world *w)
{
    w->expect = w->listed;
    for (unsigned i = 0; i < MACHINES; i++) {
        struct disk *d = &w->machines[i].disk;

        machine_stop(w, i);
        if (d->standalone || (d->seeded && i != 0) || (d->cluster != 0 && !d->grastate)) {
            *d = (struct disk){0};
        }
    }
    for (unsigned n = 0; n < HEALING_ROUNDS * MACHINES * MACHINES; n++) {
        unsigned i = n / MACHINES % MACHINES;
        unsigned j = n % MACHINES;

        machine_start(w, i);
        machine_notice(w, i, j);
        machine_connect(w, i, j);
        machine_receive(w, i, j);
        machine_join(w, i, j);
        machine_tick(w, i);
    }
    for (unsigned i = 0; i < w->listed && w->finding == NULL; i++) {
        if (w->machines[i].cluster == 0 || w->machines[i].cluster != w->machines[0].cluster) {
            w->finding = "live";
        }
    }
}

/* The oracle that has failed, or NULL. */
static const char *run(uint64_t seed, enum plant plant, bool verbose)
{
    struct world w = {.plant = plant, .verbose = verbose};

    ls_prng_seed(&w.rng, seed);
    w.listed = w.expect = 1 + below(&w, 3);
    for (unsigned i = 0; i < MACHINES; i++) {
        replace_disk(&w, i);
    }
    run_faults(&w);
    heal(&w);
    return w.finding;
}

static bool is_found(enum plant plant, const char *name, const char *oracle)
{
    for (unsigned seed = 1; seed <= PLANT_SEEDS; seed++) {
        const char *finding = run(seed, plant, false);

        if (finding != NULL && strcmp(finding, oracle) == 0) {
            printf("%s: found by %s with seed %u\n", name, oracle, seed);
            return true;
        }
    }
    printf("%s: not found by %s\n", name, oracle);
    return false;
}

int main(int argc, char **argv)
{
    if (argc == 2 && strcmp(argv[1], "plants") == 0) {
        return !(is_found(PLANT_COUNT_ANY, "count-any", "second") &&
                 is_found(PLANT_TRUST_STALE, "trust-stale", "second") &&
                 is_found(PLANT_JOIN_UNLISTED, "join-unlisted", "second") &&
                 is_found(PLANT_IGNORE_DATABASES, "ignore-databases", "kept"));
    }
    unsigned long long first = argc == 3 ? strtoull(argv[1], NULL, 10) : 0;
    unsigned long long last = argc == 3 ? strtoull(argv[2], NULL, 10) : 0;
    if (first == 0 || last < first) {
        (void)fprintf(stderr, "usage: ls-forming FIRST LAST | plants\n");
        return 2;
    }
    for (unsigned long long seed = first; seed <= last; seed++) {
        const char *finding = run(seed, PLANT_NONE, first == last);

        if (finding != NULL) {
            printf("the oracle %s fails. Replay: ls-forming %llu %llu\n", finding, seed, seed);
            return 1;
        }
    }
    printf("%llu seeds passed\n", last - first + 1);
    return 0;
}
