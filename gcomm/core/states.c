/* The transition tables of states.h: a row for each state, a column for each event. */
#include "gcomm/core/states.h"

/* The callers' own conditions rule this event out in this state. */
#define NEVER (-1)

/* clang-format off */
static const int join_table[JOIN_STATES][JOIN_EVENTS] = {
    /*                        ASK                   NEED_SST        DIVERGE        CHOSEN                ADMIT */
    [JOIN_NONE]            = {JOIN_ASKING,          JOIN_NEEDS_SST, JOIN_DIVERGED, NEVER,                NEVER},
    [JOIN_ASKING]          = {JOIN_ASKING,          JOIN_NEEDS_SST, JOIN_DIVERGED, NEVER,                JOIN_NONE},
    [JOIN_NEEDS_SST]       = {JOIN_NEEDS_SST,       JOIN_NEEDS_SST, JOIN_DIVERGED, JOIN_ASKING,          JOIN_NONE},
    [JOIN_DIVERGED]        = {JOIN_DIVERGED,        JOIN_DIVERGED,  JOIN_DIVERGED, JOIN_DIVERGED_SOURCE, JOIN_NONE},
    [JOIN_DIVERGED_SOURCE] = {JOIN_DIVERGED_SOURCE, JOIN_DIVERGED,  JOIN_DIVERGED, NEVER,                JOIN_NONE},
};

static const int view_table[VIEW_STATES][VIEW_EVENTS] = {
    /*                   ADMIT         NONPRIMARY       LEFT */
    [VIEW_NONE]       = {VIEW_PRIMARY, NEVER,           VIEW_NONE},
    [VIEW_PRIMARY]    = {NEVER,        VIEW_NONPRIMARY, VIEW_NONE},
    [VIEW_NONPRIMARY] = {VIEW_PRIMARY, NEVER,           VIEW_NONPRIMARY},
};

static const int leave_table[LEAVE_STATES][LEAVE_EVENTS] = {
    /*                 ASK           REMOVAL */
    [LEAVE_NONE]    = {LEAVE_ASKING, NEVER},
    [LEAVE_ASKING]  = {NEVER,        LEAVE_REMOVED},
    [LEAVE_REMOVED] = {NEVER,        LEAVE_REMOVED},
};
/* clang-format on */

/* An unexpected event changes no state, and fails ls_core_check_invariants(). It is no assertion,
 * because most events follow from a peer's message. */
static bool is_expected(struct states *s, int next)
{
    s->unexpected_event |= next == NEVER;
    return next != NEVER;
}

void core_states_join(struct states *s, enum join_event event)
{
    int next = join_table[s->join][event];

    if (is_expected(s, next)) {
        s->join = (enum join_state)next;
    }
}

void core_states_view(struct states *s, enum view_event event)
{
    int next = view_table[s->view][event];

    if (is_expected(s, next)) {
        s->view = (enum view_state)next;
    }
}

void core_states_leave(struct states *s, enum leave_event event)
{
    int next = leave_table[s->leave][event];

    if (is_expected(s, next)) {
        s->leave = (enum leave_state)next;
    }
}
