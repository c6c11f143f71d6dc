/* ls-sim-ddl FIRST LAST    runs these seeds; one seed alone prints its log and its faults
 * ls-sim-ddl --plants      every planted bug must be found by the oracle that is meant for it */
#include "test/sim/ddl/model.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PLANT_SEEDS 3000

static const struct {
    const char *name, *oracle;
} plants[PLANTS] = {
    [PLANT_GUESS] = {"guess", "guess"},
    [PLANT_TRUST_ERROR] = {"trust-error", "equal"},
    [PLANT_TRUST_SEQNO] = {"trust-seqno", "equal"},
    [PLANT_REPEAT] = {"repeat", "once"},
    [PLANT_UNSYNCED] = {"unsynced", "once"},
    [PLANT_SILENT_SOURCE] = {"silent-source", "equal"},
    [PLANT_KEEP_STREAM] = {"keep-stream", "equal"},
    [PLANT_IMPATIENT] = {"impatient", "refused"},
    [PLANT_NO_VOTE] = {"no-vote", "equal"},
    [PLANT_NO_REPORT] = {"no-report", "mismatch"},
    [PLANT_UNMARKED_DROP] = {"unmarked-drop", "table"},
    [PLANT_LOCAL_DROP] = {"local-drop", "table"},
    [PLANT_FORGET_MISMATCH] = {"forget-mismatch", "source"},
    [PLANT_HASTY] = {"hasty", "hiccup"},
    [PLANT_EARLY_ANSWER] = {"early-answer", "abandoned"},
    [PLANT_NEVER_LONG] = {"never-long", "runaway"},
    [PLANT_HASTY_FINISH] = {"hasty-finish", "built"},
    [PLANT_LATE_CANCEL] = {"late-cancel", "cancelled"},
    [PLANT_ORPHAN_BUILD] = {"orphan-build", "orphan"},
    [PLANT_STALE_POSITION] = {"stale-position", "once"},
    [PLANT_SHORTAGE_VOTES] = {"shortage-votes", "taken-back"},
    [PLANT_ORIGIN_ASSUMED] = {"origin-assumed", "taken-back"},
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
    for (uint64_t seed = 1; seed <= PLANT_SEEDS; seed++) {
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
