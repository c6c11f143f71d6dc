/* See failure_rule.h. */
#include "plugin/provider/apply/failure_rule.h"

/* Rows have succeeded once, so any error that is not of the data may end. A statement can also fail
 * for what its text meets on this node. Its client's session is one such cause, and an applier has
 * none. */
bool ls_failure_is_curable(const struct ls_own_outcome *own)
{
    return own->cause == LS_CAUSE_LOCAL && own->can_repeat &&
           (own->trace == LS_TRACE_NONE || own->trace == LS_TRACE_COVERED) &&
           (!own->is_statement || own->is_of_system || own->has_client);
}

static enum ls_failure_step before_result(const struct ls_own_outcome *own,
                                          const struct ls_others *others)
{
    const bool lacks_ok = own->has_client || others->state == LS_OTHERS_ORIGIN_FAILED;

    if (own->cause == LS_CAUSE_DATA || own->is_statement) {
        return LS_STEP_VOTE;
    }
    if (own->trace == LS_TRACE_LEFT) {
        return LS_STEP_LEAVE;
    }
    return ls_failure_is_curable(own) && !lacks_ok ? LS_STEP_REPEAT : LS_STEP_VOTE;
}

/* A statement keeps the mark of rule 22 until its result. Rows have none, but a node that
 * disconnects with an open vote keeps no position. */
static enum ls_failure_step without_answer(const struct ls_own_outcome *own,
                                           const struct ls_others *others)
{
    if (ls_failure_is_curable(own) && !(own->is_statement && own->has_client)) {
        return LS_STEP_REPEAT;
    }
    return own->is_statement || (own->cause == LS_CAUSE_DATA && others->state == LS_OTHERS_CLOSED)
               ? LS_STEP_ACCEPT
               : LS_STEP_LEAVE;
}

/* Two different errors of rows show different data. Those of a statement need not, and the
 * comparison of definitions tells. A shortage stops each node's rows at another place, so there
 * equal errors prove nothing. */
static enum ls_failure_step after_failure(const struct ls_own_outcome *own,
                                          const struct ls_others *others)
{
    if (others->is_alike && (own->is_statement || own->cause == LS_CAUSE_DATA)) {
        return LS_STEP_ACCEPT;
    }
    if (own->trace == LS_TRACE_NONE && others->is_traceless &&
        (own->is_statement || own->cause != LS_CAUSE_DATA || others->is_local)) {
        return LS_STEP_ACCEPT;
    }
    /* The statement has done a part of its work there, and must come as far here. */
    return own->is_statement && !others->is_local && ls_failure_is_curable(own) ? LS_STEP_REPEAT
                                                                                : LS_STEP_LEAVE;
}

enum ls_failure_step ls_failure_rule(const struct ls_own_outcome *own,
                                     const struct ls_others *others)
{
    if (own->trace == LS_TRACE_IMMATERIAL) {
        return LS_STEP_PASS;
    }
    switch (others->state) {
    case LS_OTHERS_PENDING:
    case LS_OTHERS_ORIGIN_FAILED:
        return before_result(own, others);
    case LS_OTHERS_CUT_OFF:
    case LS_OTHERS_CLOSED:
        return without_answer(own, others);
    case LS_OTHERS_APPLIED:
        return ls_failure_is_curable(own) ? LS_STEP_REPEAT : LS_STEP_LEAVE;
    case LS_OTHERS_FAILED:
        break;
    }
    return after_failure(own, others);
}
