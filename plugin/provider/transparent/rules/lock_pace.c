/* See lock_pace.h. */
#include "plugin/provider/transparent/rules/lock_pace.h"

constexpr int DOUBLINGS_MAX = 10;

enum progress { UNKNOWN, KEEPS_UP, LAGS };

/* Measures whether the node keeps up, by how long it takes to apply one needed seqno after another.
 * Under load `needed` rises all the time, so even a node that keeps up may never reach it. */
static enum progress measure(struct ls_lock_pace *pace, const struct ls_lock_pace_facts *f)
{
    if (f->applied >= f->needed) {
        pace->awaited = 0;
        return KEEPS_UP;
    }
    const bool is_timed = pace->awaited != 0;
    const bool is_late = is_timed && f->now_us - pace->awaited_us > LS_LOCK_LAG_US;

    if (f->applied < pace->awaited) {
        if (f->stage == LS_LOCK_STAGE_GRANTED) {
            pace->awaited = f->needed;
        }
        return is_late ? LAGS : UNKNOWN;
    }
    pace->awaited = f->needed;
    pace->awaited_us = f->now_us;
    return !is_timed ? UNKNOWN : is_late ? LAGS : KEEPS_UP;
}

/* Whether the request's entry is overdue. The whole cluster may be that slow, so the limit doubles
 * with each late answer, and the session gets its lock in the end. */
static bool is_answer_late(const struct ls_lock_pace *pace, int64_t now_us)
{
    const unsigned doublings =
        pace->late_answers < DOUBLINGS_MAX ? pace->late_answers : DOUBLINGS_MAX;

    return now_us - pace->asked_us > (int64_t)LS_LOCK_ANSWER_US << doublings;
}

enum ls_lock_step ls_lock_pace_step(struct ls_lock_pace *pace, const struct ls_lock_pace_facts *f)
{
    const enum progress progress = measure(pace, f);

    if (f->stage == LS_LOCK_STAGE_OUTSIDE) {
        if (f->is_paused || f->is_table_stale || (progress != KEEPS_UP && !f->is_in_vain)) {
            return LS_LOCK_STEP_WAIT;
        }
        pace->asked_us = f->now_us;
        return LS_LOCK_STEP_ASK;
    }
    if (f->is_paused) {
        return LS_LOCK_STEP_WITHDRAW;
    }
    if (f->stage != LS_LOCK_STAGE_UNANSWERED) {
        return progress == LAGS ? LS_LOCK_STEP_WITHDRAW : LS_LOCK_STEP_WAIT;
    }
    if (!is_answer_late(pace, f->now_us)) {
        return LS_LOCK_STEP_WAIT;
    }
    pace->late_answers++;
    return LS_LOCK_STEP_WITHDRAW;
}
