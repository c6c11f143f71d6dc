/* With the faults of "calm", leadership moves and nodes are late, and the writer must answer all
 * the time, unless the seed has a stall that follows it or a slow disk. With any others, nodes also
 * take every write ability, and proxies come and go. */
#include "test/sim/writers.h"

#include "test/sim/host.h"
#include "test/sim/oracle.h"

#include <string.h>

#define REPEAT_US 100000 /* an answer is kept so long: LS_HEALTH_WRITER_FRESH_US */
#define JUMP_US 3000000  /* a clock that jumps keeps no promise */
#define FORMED_US 10000000
#define GAP_US 200000 /* less than a proxy needs for two checks */
#define END_US 8000000
#define JOB_US 20000000 /* longer than two waits for a stall, and shorter than the third */
#define JOB_MOVES 2
#define FAST_SYNC_US 1000
#define SLOW_SYNC_US 200000
#define FAULT_KINDS 15

enum trouble { NO_TROUBLE, LOCKING_JOB, SLOW_DISK, TROUBLES };

const struct ls_profile *ls_writers_faults(uint64_t seed)
{
    static const char *const names[FAULT_KINDS] = {
        "calm",    "storm", "elections", "partitions", "crashes", "churn",    "plans", "quorums",
        "formats", "wan",   "hands",     "odd",        "sites",   "replicas", "flaky"};

    return ls_profile_find(names[seed % FAULT_KINDS]);
}

static bool is_calm(const struct ls_world *w)
{
    return strcmp(w->profile.name, "calm") == 0;
}

static enum trouble trouble_of(const struct ls_world *w)
{
    return is_calm(w) ? (enum trouble)(w->seed / FAULT_KINDS % TROUBLES) : NO_TROUBLE;
}

/* The job begins again on each new writer, and stalls it until it has run for JOB_US. */
static bool is_stalled_by_job(struct ls_node *n)
{
    struct ls_world *w = n->world;
    int64_t ran_us = w->now - (w->answering_since > FORMED_US ? w->answering_since : FORMED_US);

    w->job_done |= ran_us >= JOB_US;
    return !w->job_done && w->answering == n - w->nodes && ran_us >= LS_WRITER_STALL_US;
}

static void report_trouble(struct ls_node *n)
{
    struct ls_world *w = n->world;
    struct ls_core_params params = n->params;

    if (trouble_of(w) == SLOW_DISK && w->slow_node == 0) {
        w->slow_node = w->answering + 1;
    }
    params.sync_grade =
        ls_sync_grade(w->slow_node == n - w->nodes + 1 ? SLOW_SYNC_US : FAST_SYNC_US);
    params.write_ability = trouble_of(w) == LOCKING_JOB && is_stalled_by_job(n)
                               ? LS_WRITE_ABILITY_STALLED
                               : LS_WRITE_ABILITY_ABLE;
    params.unwilling = params.write_ability != LS_WRITE_ABILITY_ABLE;
    if (params.write_ability != n->params.write_ability ||
        params.sync_grade != n->params.sync_grade) {
        ls_host_set_params(n, &params);
    }
}

static void report_write_ability(struct ls_node *n, const struct ls_core_status *st)
{
    struct ls_world *w = n->world;
    const struct ls_member *me = ls_config_find(st->config, &n->disk.id);
    struct ls_core_params params = n->params;

    if (n->arbiter || me == NULL || !ls_node_is_full(me->state)) {
        params.write_ability = LS_WRITE_ABILITY_NONE;
    } else if (trouble_of(w) != NO_TROUBLE && w->now > FORMED_US) {
        report_trouble(n);
        return;
    } else if (params.write_ability == LS_WRITE_ABILITY_NONE || !w->faults_on) {
        params.write_ability = LS_WRITE_ABILITY_ABLE;
    } else if (ls_world_chance(w, params.write_ability == LS_WRITE_ABILITY_ABLE ? 0.002 : 0.01)) {
        params.write_ability = params.write_ability != LS_WRITE_ABILITY_ABLE ? LS_WRITE_ABILITY_ABLE
                               : is_calm(w) ? LS_WRITE_ABILITY_LATE
                                            : (uint8_t)ls_world_between(w, LS_WRITE_ABILITY_LATE,
                                                                        LS_WRITE_ABILITY_REFUSES);
        params.proxy_checked = !is_calm(w) && ls_world_chance(w, 0.7);
    }
    if (params.write_ability != n->params.write_ability) {
        params.unwilling = params.write_ability > LS_WRITE_ABILITY_ABLE;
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
        static const uint32_t allowed[TROUBLES] = {[LOCKING_JOB] = JOB_MOVES, [SLOW_DISK] = 1};

        w->answering_since = w->now;
        if (is_calm(w) && ++w->writer_moves > allowed[trouble_of(w)]) {
            ls_oracle_fail(&w->oracle, "writers: move %u, to node %d, does not help",
                           w->writer_moves, i);
        }
    }
    w->answering = i;
    w->answered_at = w->now;
}

void ls_writers_turn(struct ls_node *n)
{
    struct ls_world *w = n->world;
    struct ls_core_status st;

    if (!w->profile.write_abilities || !n->running || n->paused) {
        return;
    }
    ls_core_get_status(n->core, &st);
    check_answer(n, &st);
    if (is_calm(w) && w->now > FORMED_US &&
        w->now - w->answered_at > (trouble_of(w) == NO_TROUBLE ? GAP_US : JUMP_US)) {
        ls_oracle_fail(&w->oracle, "writers: none answers, without a fault");
    }
    report_write_ability(n, &st);
}

/* Whether the nodes with a fast disk are a quorum. An arbitrator reports no speed. */
static bool fast_nodes_suffice(struct ls_world *w)
{
    struct ls_core_status st;
    uint32_t total = 0, fast = 0;

    ls_core_get_status(w->nodes[w->answering].core, &st);
    for (uint32_t i = 0; i < st.config->count; i++) {
        const struct ls_member *m = &st.config->members[i];

        total += m->weight;
        fast += m->no_data || ls_uuid_equal(&m->id, &w->nodes[w->slow_node - 1].disk.id)
                    ? 0
                    : m->weight;
    }
    return 2 * fast > total;
}

void ls_writers_check_end(struct ls_world *w)
{
    if (!w->profile.write_abilities || w->oracle.failed) {
        return;
    }
    ls_world_run_until(w, w->now + END_US);
    if (w->now - w->answered_at > GAP_US) {
        ls_oracle_fail(&w->oracle, "writers: none answers after all was healed");
    } else if (w->slow_node != 0 && w->now > FORMED_US + 2 * LS_WRITER_SLOW_US &&
               w->writer_moves != fast_nodes_suffice(w)) {
        ls_oracle_fail(&w->oracle, "writers: %u moves for a slow disk", w->writer_moves);
    }
}
