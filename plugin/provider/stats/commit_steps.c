/* Reads the step from each transaction's state (order/trx.h). */
#include "plugin/provider/stats/commit_steps.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/node/node.h"

#include "wsrep/os/clock.h"

enum step { STEP_SEND, STEP_QUORUM, STEP_TURN, STEP_ENGINE, STEP_FINISH, STEP_NONE };

static const char *const names[LS_COMMIT_STEPS] = {"send", "quorum", "turn", "engine", "finish"};

static enum step step_of(enum ls_trx_state state)
{
    switch (state) {
    case LS_TRX_SUBMITTING:
        return STEP_SEND;
    case LS_TRX_SENT:
        return STEP_QUORUM;
    case LS_TRX_CERTIFIED:
    case LS_TRX_FAILED:
    case LS_TRX_MUST_REPLAY:
    case LS_TRX_REPLAYING:
        return STEP_TURN;
    case LS_TRX_COMMITTING:
        return STEP_ENGINE;
    case LS_TRX_COMMITTED:
        return STEP_FINISH;
    default:
        return STEP_NONE;
    }
}

static void count(struct ls_trx *trx, void *arg)
{
    struct ls_commit_steps *s = arg;

    ls_mutex_lock(&trx->lock);
    const enum step step = step_of(trx->state);
    if (step != STEP_NONE) {
        s->seen[step]++;
        if (s->committer_count < LS_COMMITTERS_MAX) {
            s->committers[s->committer_count++] = trx->conn;
        }
    }
    ls_mutex_unlock(&trx->lock);
}

void ls_commit_steps_sample(struct ls_provider *p, struct ls_commit_steps *s)
{
    s->last_us = ls_clock_us();
    s->last_commits = atomic_load(&p->counters.local_commits);
    if (s->samples++ == 0) {
        s->first_us = s->last_us;
        s->first_commits = s->last_commits;
    }
    s->committer_count = 0;
    ls_trx_each(&p->client->trxs, count, s);
}

void ls_commit_steps_add_row(const struct ls_commit_steps *s, struct ls_status_rows *rows)
{
    json_t *steps = json_object(), *committers = json_array();

    for (size_t i = 0; i < LS_COMMIT_STEPS; i++) {
        json_object_set_new(steps, names[i], json_real((double)s->seen[i] / (double)s->samples));
    }
    for (size_t i = 0; i < s->committer_count; i++) {
        json_array_append_new(committers, json_integer((json_int_t)s->committers[i]));
    }
    ls_rows_add(rows, json_pack("{s:s, s:f, s:I, s:o, s:o}", "kind", "commits", "seconds",
                                (double)(s->last_us - s->first_us) / 1e6, "commits",
                                (json_int_t)(s->last_commits - s->first_commits), "steps", steps,
                                "connections", committers));
}
