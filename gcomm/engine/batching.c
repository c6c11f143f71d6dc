#include "gcomm/engine/batching.h"

#include <string.h>

/* The wait before each run of the loop's thread, seen with two processors under three servers: 24
 * us with one client, 70 and more where 16 clients keep both busy. */
#define CROWDED_NS 60000
#define CALM_NS 30000

/* A single write-set more, as the group's own entries are, must not have a lonely client wait for
 * company: what one look in sixteen saw counts. */
#define RARE 16

static uint32_t usual_most(const struct ls_gather *g)
{
    uint32_t looks = 0, above = 0, most = LS_GATHER_MOST;

    for (uint32_t n = 0; n <= LS_GATHER_MOST; n++) {
        looks += g->seen[n];
    }
    while (most > 0 && (above += g->seen[most]) * RARE < looks) {
        most--;
    }
    return most;
}

/* Few clients have little to gain, and one that writes row by row pays the wait for each. */
static int64_t longest_hold_us(uint32_t all)
{
    int64_t us = all > 1 ? (int64_t)(all - 1) * LS_GATHER_EACH_US : 0;

    return us < LS_GATHER_HOLD_US ? us : LS_GATHER_HOLD_US;
}

void ls_gather_look(struct ls_gather *g, uint64_t waited_ns, uint64_t runs, int64_t now_us)
{
    if (runs > g->runs) {
        uint64_t each_ns = (waited_ns - g->waited_ns) / (runs - g->runs);
        g->crowded = each_ns >= (g->crowded ? CALM_NS : CROWDED_NS);
    }
    g->waited_ns = waited_ns;
    g->runs = runs;
    g->all = usual_most(g);
    int64_t longest_us = longest_hold_us(g->all);
    g->hold_us = g->passed > 0 ? LS_GATHER_ENOUGH * (now_us - g->look_us) / g->passed : 0;
    g->hold_us = g->hold_us < longest_us ? g->hold_us : longest_us;
    g->passed = 0;
    g->look_us = now_us;
    memset(g->seen, 0, sizeof(g->seen));
}

int64_t ls_gather_hold(struct ls_gather *g, uint32_t under_way, int64_t now_us)
{
    int64_t due_us = g->taken_us + g->hold_us;

    g->seen[under_way < LS_GATHER_MOST ? under_way : LS_GATHER_MOST]++;
    if (g->crowded && under_way < g->all && now_us < due_us) {
        return due_us - now_us;
    }
    g->taken_us = now_us;
    return 0;
}
