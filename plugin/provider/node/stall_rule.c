/* Evaluates the samples of the apply order. */
#include "plugin/provider/node/stall_rule.h"

#define THROTTLING_SAMPLES 8

struct ls_stall_verdict ls_stall_rule_step(struct ls_stall_rule *r, const struct ls_stall_sample *s)
{
    bool pending = s->delivered > s->applied;
    bool stands = pending && r->pending && s->applied == r->applied;
    struct ls_stall_verdict v;

    r->applied = s->applied;
    r->pending = pending;
    if (!stands) {
        r->moved_us = s->now_us;
    }
    if (!stands || (!s->locked_out && !s->behind)) {
        r->clear_us = s->now_us;
    }
    if (s->triggers && r->triggered < THROTTLING_SAMPLES) {
        r->triggered++;
    } else if (!s->triggers && r->triggered > 0) {
        r->triggered--;
    }
    v.waited_us = s->now_us - r->moved_us;
    v.waiting = v.waited_us >= LS_STALL_US;
    v.stalled = v.waiting && s->now_us - r->clear_us >= LS_STALL_CAUSE_US;
    v.throttling = pending && r->triggered == THROTTLING_SAMPLES;
    return v;
}
