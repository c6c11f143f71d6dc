/* The transition table of a pause. */
#include "plugin/provider/node/pause_state.h"

#include "plugin/provider/order/moves.h"

static const struct ls_move moves[] = {
    {LS_PAUSE_ON_PAUSE, LS_FROM_ANY, LS_PAUSE_DRAINING},
    {LS_PAUSE_ON_DRAINED, LS_FROM(LS_PAUSE_DRAINING), LS_PAUSE_HELD},
    {LS_PAUSE_ON_RESUME, LS_FROM_ANY, LS_PAUSE_OFF},
};

enum ls_pause_state ls_pause_state_next(enum ls_pause_state state, enum ls_pause_state_event event)
{
    return (enum ls_pause_state)LS_MOVES_NEXT(moves, state, event);
}
