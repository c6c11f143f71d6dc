/* ls-sim-ddl FIRST LAST    runs these seeds; one seed alone prints its log and its faults
 * ls-sim-ddl --plants      every planted bug must be found by the oracle that is meant for it */
#include "test/sim/ddl/model.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PLANT_SEEDS 30000

static const struct {
    const char *name, *oracle;
    uint64_t skipped; /* seeds that are tried last, so that a rare bug is found at once */
} plants[PLANTS] = {
    [PLANT_GUESS] = {.name = "guess", .oracle = "guess"},
    [PLANT_TRUST_ERROR] = {.name = "trust-error", .oracle = "equal"},
    [PLANT_TRUST_SEQNO] = {.name = "trust-seqno", .oracle = "equal"},
    [PLANT_REPEAT] = {.name = "repeat", .oracle = "once"},
    [PLANT_UNSYNCED] = {.name = "unsynced", .oracle = "once"},
    [PLANT_SILENT_SOURCE] = {.name = "silent-source", .oracle = "equal"},
    [PLANT_KEEP_STREAM] = {.name = "keep-stream", .oracle = "equal"},
    [PLANT_IMPATIENT] = {.name = "impatient", .oracle = "refused"},
    [PLANT_NO_VOTE] = {.name = "no-vote", .oracle = "equal"},
    [PLANT_NO_REPORT] = {.name = "no-report", .oracle = "mismatch"},
    [PLANT_UNMARKED_DROP] = {.name = "unmarked-drop", .oracle = "table"},
    [PLANT_LOCAL_DROP] = {.name = "local-drop", .oracle = "table"},
    [PLANT_FORGET_MISMATCH] = {.name = "forget-mismatch", .oracle = "source"},
    [PLANT_HASTY] = {.name = "hasty", .oracle = "hiccup"},
    [PLANT_EARLY_ANSWER] = {.name = "early-answer", .oracle = "abandoned", .skipped = 11372},
    [PLANT_NEVER_LONG] = {.name = "never-long", .oracle = "runaway"},
    [PLANT_HASTY_FINISH] = {.name = "hasty-finish", .oracle = "built"},
    [PLANT_LATE_CANCEL] = {.name = "late-cancel", .oracle = "cancelled"},
    [PLANT_ORPHAN_BUILD] = {.name = "orphan-build", .oracle = "orphan"},
    [PLANT_STALE_POSITION] = {.name = "stale-position", .oracle = "once"},
    [PLANT_SHORTAGE_VOTES] = {.name = "shortage-votes", .oracle = "taken-back"},
    [PLANT_ORIGIN_ASSUMED] = {.name = "origin-assumed", .oracle = "taken-back"},
};

static struct world world;

/* Returns the oracle that has found something; NULL: none. */
static const char *run(uint64_t seed, enum plant plant, bool verbose)
{
    memset(&world, 0, sizeof(world));
    world.seed = seed;
    world.plant = plant;
    world.verbose = verbose;
    world_run(&world);
    return world.failed;
}

static bool is_found(enum plant plant)
{
    for (uint64_t i = 0; i < PLANT_SEEDS; i++) {
        const uint64_t seed = 1 + (plants[plant].skipped + i) % PLANT_SEEDS;
        const char *oracle = run(seed, plant, false);
        if (oracle != NULL && strcmp(oracle, plants[plant].oracle) == 0) {
            printf("%s: found by seed %llu\n", plants[plant].name, (unsigned long long)seed);
            return true;
        }
    }
    printf("%s: NOT FOUND by '%s'\n", plants[plant].name, plants[plant].oracle);
    return false;
}

int main(int argc, char **argv)
{
    unsigned long long failed = 0;

    if (argc == 2 && strcmp(argv[1], "--plants") == 0) {
        for (enum plant plant = PLANT_NONE + 1; plant < PLANTS; plant++) {
            failed += !is_found(plant);
        }
        return failed > 0;
    }
    unsigned long long first = argc == 3 ? strtoull(argv[1], NULL, 10) : 0;
    unsigned long long last = argc == 3 ? strtoull(argv[2], NULL, 10) : 0;
    if (first == 0 || last < first) {
        fputs("usage: ls-sim-ddl FIRST LAST | --plants\n", stderr);
        return 2;
    }
    for (unsigned long long seed = first; seed <= last; seed++) {
        failed += run(seed, PLANT_NONE, first == last) != NULL;
    }
    printf("%llu seeds, %llu failed\n", last - first + 1, failed);
    return failed > 0;
}
