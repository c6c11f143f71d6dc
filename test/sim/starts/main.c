/* ls-starts [mistakes] FIRST LAST [PLANT | verbose]: runs these seeds.
 * ls-starts plants: each planted bug must be found by the oracle that is meant for it. */
#include "test/sim/starts/sites.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PLANT_SEEDS 300

static const struct {
    const char *name, *oracle;
} plants[PLANT_COUNT] = {
    [PLANT_NONE] = {"none", ""},
    [PLANT_JOIN_ANYONE] = {"join-anyone", "site:"},
    [PLANT_KEEP_ADDRESSES] = {"keep-addresses", "site:"},
    [PLANT_FORGET_HOME] = {"forget-home", "snapshot:"},
    [PLANT_TRUST_SEQNO] = {"trust-seqno", "history:"},
    [PLANT_SKIP_VIEW] = {"skip-view", "history:"},
    [PLANT_NEVER_REFUSE] = {"never-refuse", "kept:"},
    [PLANT_FORGET_MACHINE] = {"forget-machine", "returns:"},
    [PLANT_TRUST_MACHINE] = {"trust-machine", "site:"},
    [PLANT_DIAL_NO_MISSING] = {"dial-no-missing", "returns:"},
    [PLANT_DIAL_ALL_MISSING] = {"dial-all-missing", "site:"},
    [PLANT_TRUST_AHEAD] = {"trust-ahead", "history:"},
    [PLANT_KEEP_NOTHING] = {"keep-nothing", "erased:"},
    [PLANT_FORGET_HARDWARE] = {"forget-hardware", "copies:"},
    [PLANT_ASK_ANY_EPOCH] = {"ask-any-epoch", "serves:"},
    [PLANT_IGNORE_RIVAL] = {"ignore-rival", "second:"},
};

static struct sites world;
static bool mistakes;

void sites_fail(struct sites *w, const char *fmt, ...)
{
    va_list ap;

    if (w->finding[0] == '\0') {
        va_start(ap, fmt);
        (void)vsnprintf(w->finding, sizeof(w->finding), fmt, ap);
        va_end(ap);
        sites_trace(&w->machines[0], "FINDING %s", w->finding);
    }
}

void sites_trace(const struct machine *m, const char *fmt, ...)
{
    va_list ap;

    if (m->world->verbose) {
        printf("%8.2f m%d (site %d) ", (double)m->world->now_us / 1e6, m->address, m->site);
        va_start(ap, fmt);
        vprintf(fmt, ap);
        va_end(ap);
        putchar('\n');
    }
}

static bool passes(uint64_t seed, enum plant plant, bool verbose)
{
    memset(&world, 0, sizeof(world));
    world.now_us = 1000000;
    world.plant = plant;
    world.verbose = verbose;
    world.queue_end = &world.queue;
    ls_prng_seed(&world.rng, seed);
    if (mistakes) {
        mistakes_play(&world);
    } else if (seed % 4 == 0) {
        turnover_play(&world);
    } else {
        operators_play(&world);
    }
    return world.finding[0] == '\0';
}

static int check_plants(void)
{
    int missed = 0;

    for (int p = PLANT_NONE + 1; p < PLANT_COUNT; p++) {
        uint64_t seed = 1;

        mistakes = p >= PLANT_KEEP_NOTHING;
        while (seed <= PLANT_SEEDS &&
               (passes(seed, (enum plant)p, false) ||
                strncmp(world.finding, plants[p].oracle, strlen(plants[p].oracle)) != 0)) {
            seed++;
        }
        missed += seed > PLANT_SEEDS;
        printf("%s: seed %llu, %s\n", plants[p].name, (unsigned long long)seed,
               seed > PLANT_SEEDS ? "NOT FOUND" : world.finding);
    }
    return missed > 0;
}

/* Seeds in which every node waits or refuses would pass every oracle, so each plan must occur. */
static int run_seeds(uint64_t first, uint64_t last, enum plant plant, bool verbose)
{
    unsigned plans[LS_START_REFUSE + 1] = {0};
    unsigned proven = 0, applied = 0, recoveries = 0, failed = 0;
    bool varied = true;

    for (uint64_t seed = first; seed <= last; seed++) {
        if (!passes(seed, plant, verbose)) {
            failed++;
            printf("FAILED seed %llu: %s\n", (unsigned long long)seed, world.finding);
        }
        for (int i = LS_START_CONTINUE; i <= LS_START_REFUSE; i++) {
            plans[i] += world.plans[i];
        }
        proven += world.proven;
        applied += world.applied;
        recoveries += world.recoveries;
    }
    for (int i = LS_START_CONTINUE; i <= LS_START_REFUSE; i++) {
        varied = varied && plans[i] > 0;
    }
    printf("%u failed. Plans: %u continue, %u new member, %u SST, %u new log, %u refuse. %u "
           "databases proven, %u entries applied, %u recoveries\n",
           failed, plans[LS_START_CONTINUE], plans[LS_START_NEW_MEMBER], plans[LS_START_SST],
           plans[LS_START_NEW_LOG], plans[LS_START_REFUSE], proven, applied, recoveries);
    return failed > 0 || (last - first >= 20 && (!varied || (proven == 0 && !mistakes)));
}

int main(int argc, char **argv)
{
    mistakes = argc > 1 && strcmp(argv[1], "mistakes") == 0;
    argc -= mistakes;
    argv += mistakes;
    bool verbose = argc == 4 && strcmp(argv[3], "verbose") == 0;
    int plant = PLANT_NONE;

    if (argc == 2 && strcmp(argv[1], "plants") == 0) {
        return check_plants();
    }
    while (argc == 4 && !verbose && plant < PLANT_COUNT &&
           strcmp(argv[3], plants[plant].name) != 0) {
        plant++;
    }
    if (argc < 3 || argc > 4 || plant == PLANT_COUNT) {
        (void)fprintf(
            stderr,
            "usage: ls-starts [mistakes] FIRST LAST [PLANT | verbose], or ls-starts plants\n");
        return 2;
    }
    return run_seeds(strtoull(argv[1], NULL, 10), strtoull(argv[2], NULL, 10), (enum plant)plant,
                     verbose);
}
