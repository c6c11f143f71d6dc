/* ls-sim-sequences FIRST LAST | plants: the log, the faults, the oracles and the command line. */
#include "test/sim/sequences/model.h"

#include "wsrep/base/assert.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define STEPS 3000
#define HEALING_STEPS 3000
#define PLANT_SEEDS 5000

static void fail(struct world *w, const char *oracle)
{
    w->finding = w->finding != NULL ? w->finding : oracle;
}

/* ---- the log ---- */

static void append(struct world *w, const struct entry *e)
{
    static const char *const kinds[] = {"view", "report", "reservation"};

    LS_ASSERT(w->last + 1 < ENTRIES_MAX);
    w->log[++w->last] = *e;
    if (w->verbose) {
        printf("%lld: %s, node %u, sequence %u, report %d, mark %llu, the switch since %lld\n",
               (long long)w->last, kinds[e->kind], e->origin, e->sequence, (int)e->report.kind,
               (unsigned long long)(e->report.ceiling.at + e->until.at), (long long)w->view.since);
    }
}

static void append_view(struct world *w)
{
    append(w, &(struct entry){VIEW, .view = w->view});
}

void submit(struct world *w, unsigned n, struct entry e)
{
    LS_ASSERT(w->flight_count < FLIGHTS_MAX);
    e.origin = n;
    e.joined = w->nodes[n].joined;
    w->flights[w->flight_count++] = e;
}

/* What a node has sent is lost while it is no member, and may be ordered after its return. */
static void order_one(struct world *w)
{
    if (w->flight_count == 0) {
        return;
    }
    struct entry *e = &w->flights[below(w, (unsigned)w->flight_count)];
    if (w->view.joined[e->origin] != 0) {
        append(w, e);
    }
    *e = w->flights[--w->flight_count];
}

/* ---- the oracles ---- */

/* Whether the node has been a member from the view that turned the switch on, up to that seqno. */
static bool has_stayed(const struct world *w, unsigned n, int64_t since, int64_t until)
{
    const uint64_t joined = w->log[since].view.joined[n];

    while (w->log[until].kind != VIEW) {
        until--;
    }
    return joined != 0 && w->log[until].view.joined[n] == joined;
}

static bool have_all(const struct world *w, unsigned sequence)
{
    bool have = true;

    for (unsigned n = 0; n < NODES; n++) {
        have = have && w->nodes[n].rows[sequence].exists;
    }
    return have;
}

/* Rule 67 promises nothing about a node that has missed the exchange, or a sequence that one lacks.
 * The values of such a node still must not repeat among themselves. */
void check_value(struct world *w, unsigned n, unsigned sequence, uint64_t value)
{
    const struct node *node = &w->nodes[n];
    const int64_t since = node->applied_since;
    bool repeats = w->handed_out_in[sequence][value] == since;

    for (unsigned other = 0; other < NODES && have_all(w, sequence); other++) {
        repeats |= (w->drawn_by[sequence][value] >> other & 1) != 0 &&
                   has_stayed(w, n, since, node->delivered) &&
                   has_stayed(w, other, since, node->delivered) && w->view.since == since;
    }
    if (repeats) {
        fail(w, "unique");
    }
    w->handed_out_in[sequence][value] = since;
    w->values++;
}

void check_raise(struct world *w, unsigned n, unsigned sequence)
{
    const struct node *node = &w->nodes[n];

    for (unsigned other = 0; other < NODES; other++) {
        if (!w->nodes[other].rows[sequence].exists &&
            has_stayed(w, other, node->part.since, node->delivered)) {
            fail(w, "applies");
        }
    }
}

/* ---- a run ---- */

/* A node that is removed notices that only when it delivers the view. */
static void fault(struct world *w, unsigned n)
{
    const unsigned kind = below(w, 8);

    if (kind < 3) {
        w->view.since = w->view.since == 0 ? w->last + 1 : 0;
    } else if (kind < 5 && w->view.joined[n] != 0) {
        w->view.joined[n] = 0;
        if (kind == 3) {
            node_disconnect(w, n);
        }
    } else if (w->view.joined[n] == 0) {
        node_disconnect(w, n);
        w->nodes[n].joined = w->view.joined[n] = (uint64_t)w->last + 1;
    }
    append_view(w);
}

static void step(struct world *w)
{
    const unsigned n = below(w, NODES), kind = below(w, 12);

    if (kind < 4) {
        node_deliver(w, n);
        node_deliver(w, n);
    } else if (kind < 7) {
        node_apply(w, n);
        node_apply(w, n);
    } else if (kind < 10) {
        node_exchange(w, n);
    } else if (kind < 11) {
        node_draw(w, n, below(w, SEQUENCES));
    } else {
        order_one(w);
    }
}

static void start(struct world *w, uint64_t seed, enum plant plant)
{
    ls_prng_seed(&w->rng, seed);
    memset(w->nodes, 0, sizeof(w->nodes));
    memset(w->drawn_by, 0, sizeof(w->drawn_by));
    memset(w->handed_out_in, 0, sizeof(w->handed_out_in));
    w->plant = plant;
    w->finding = NULL;
    w->last = w->view.since = 0;
    w->flight_count = 0;
    for (unsigned n = 0; n < NODES; n++) {
        w->nodes[n].joined = w->view.joined[n] = 1;
        for (unsigned s = 0; s < SEQUENCES; s++) {
            w->nodes[n].rows[s] = (struct row){.exists = s > 0 || below(w, 4) > 0, .ceiling.at = 1};
        }
    }
    append_view(w);
}

/* Returns the oracle that has failed, or NULL. The counters of the world add up. */
static const char *run(struct world *w, uint64_t seed, enum plant plant)
{
    start(w, seed, plant);
    const unsigned odds = 25U << below(w, 5);
    for (unsigned i = 0; i < STEPS + HEALING_STEPS && w->finding == NULL; i++) {
        if (i < STEPS && below(w, odds) == 0) {
            fault(w, below(w, NODES));
        } else {
            step(w);
        }
    }
    for (unsigned n = 0; n < NODES; n++) {
        if (ls_exchange_awaited(&w->nodes[n].exchange) != NULL) {
            fail(w, "live");
        }
    }
    return w->finding;
}

static bool finds_plants(struct world *w)
{
    static const struct {
        enum plant plant;
        const char *name, *oracle;
    } plants[] = {
        {PLANT_LISTED_EARLY, "listed-early", "unique"},
        {PLANT_ROWS_EARLY, "rows-early", "unique"},
        {PLANT_RAISE_EARLY, "raise-early", "unique"},
        {PLANT_READY_EARLY, "ready-early", "unique"},
        {PLANT_DRAW_EARLY, "draw-early", "unique"},
        {PLANT_OLD_REPORT, "old-report", "unique"},
        {PLANT_RAISE_ANY, "raise-any", "applies"},
        {PLANT_AWAIT_LEFT, "await-left", "live"},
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
            printf("the oracle %s fails. Replay: ls-sim-sequences %llu %llu\n", w->finding, seed,
                   seed);
            return false;
        }
    }
    printf("%llu seeds passed: %u parts of exchanges, %u raised rows, %u values\n",
           last - first + 1, w->exchanges, w->raises, w->values);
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
        (void)fprintf(stderr, "usage: ls-sim-sequences FIRST LAST | plants\n");
        return 2;
    }
    return !passes(&w, first, last);
}
