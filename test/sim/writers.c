/* With the faults of "calm", leadership moves and nodes are late, and the writer must answer all
 * the time. With any others, nodes also take every standing, and proxies come and go. */
#include "test/sim/writers.h"

#include "test/sim/host.h"
#include "test/sim/oracle.h"

#include <string.h>

#define REPEAT_US 100000 /* an answer is kept so long: LS_HEALTH_WRITER_FRESH_US */
#define JUMP_US 3000000  /* a clock that jumps keeps no promise */
#define FORMED_US 10000000
#define GAP_US 200000 /* less than a proxy needs for two checks */
#define END_US 8000000

const struct ls_profile *ls_writers_faults(uint64_t seed)
{
    static const char *const names[] = {"calm",  "storm", "elections", "partitions", "crashes",
                                        "churn", "plans", "quorums",   "formats",    "wan",
                                        "hands", "odd",   "sites",     "replicas",   "flaky"};

    return ls_profile_find(names[seed % (sizeof(names) / sizeof(names[0]))]);
}

static bool is_calm(const struct ls_world *w)
{
    return strcmp(w->profile.name, "calm") == 0;
}

static void report_standing(struct ls_node *n, const struct ls_core_status *st)
{
    struct ls_world *w = n->world;
    const struct ls_member *me = ls_config_find(st->config, &n->disk.id);
    struct ls_core_params params = n->params;

    if (n->arbiter || me == NULL || !ls_node_is_full(me->state)) {
        params.standing = LS_STANDING_NONE;
    } else if (params.standing == LS_STANDING_NONE || !w->faults_on) {
        params.standing = LS_STANDING_ABLE;
    } else if (ls_world_chance(w, params.standing == LS_STANDING_ABLE ? 0.002 : 0.01)) {
        params.standing = params.standing != LS_STANDING_ABLE ? LS_STANDING_ABLE
                          : is_calm(w)
                              ? LS_STANDING_LATE
                              : (uint8_t)ls_world_between(w, LS_STANDING_LATE, LS_STANDING_REFUSES);
        params.proxy_checked = !is_calm(w) && ls_world_chance(w, 0.7);
    }
    if (params.standing != n->params.standing) {
        params.unwilling = params.standing > LS_STANDING_ABLE;
        ls_host_set_params(n, &params);
    }
}

static void check_answer(struct ls_node *n, const struct ls_core_status *st)
{
    struct ls_world *w = n->world;
    int i = (int)(n - w->nodes);

    if (ls_node_clock_us(n) > st->writer_until_us || w->oracle.apart[i]) {
        return;
    }
    if (w->answered_at > 0 && w->answering != i) {
        if (w->now < w->answered_at + REPEAT_US && w->now - w->jumped_at > JUMP_US) {
            ls_oracle_fail(&w->oracle, "writers: node %d answers %lld us after node %d", i,
                           (long long)(w->now - w->answered_at), w->answering);
        }
        if (is_calm(w)) {
            ls_oracle_fail(&w->oracle, "writers: it has moved to node %d without a fault", i);
        }
    }
    w->answering = i;
    w->answered_at = w->now;
}

void ls_writers_turn(struct ls_node *n)
{
    struct ls_world *w = n->world;
    struct ls_core_status st;

    if (!w->profile.standings || !n->running || n->paused) {
        return;
    }
    ls_core_get_status(n->core, &st);
    check_answer(n, &st);
    if (is_calm(w) && w->now > FORMED_US && w->now - w->answered_at > GAP_US) {
        ls_oracle_fail(&w->oracle, "writers: none answers, without a fault");
    }
    report_standing(n, &st);
}

void ls_writers_check_end(struct ls_world *w)
{
    if (!w->profile.standings || w->oracle.failed) {
        return;
    }
    ls_world_run_until(w, w->now + END_US);
    if (w->now - w->answered_at > GAP_US) {
        ls_oracle_fail(&w->oracle, "writers: none answers after all was healed");
    }
}
