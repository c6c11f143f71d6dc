/* The transition table of the joiner's wait. */
#include "plugin/provider/transfer/sst_state.h"

#include "plugin/provider/order/moves.h"

#define NO_DONOR (LS_FROM(LS_SST_ASKING) | LS_FROM(LS_SST_REFUSED))

static const struct ls_move moves[] = {
    {LS_SST_ON_BEGIN, LS_FROM_ANY, LS_SST_ASKING},
    {LS_SST_ON_ASK, LS_FROM(LS_SST_REFUSED), LS_SST_ASKING},
    {LS_SST_ON_REFUSED, NO_DONOR, LS_SST_REFUSED},
    {LS_SST_ON_GRANTED, NO_DONOR, LS_SST_GRANTED},
    {LS_SST_ON_SENT, LS_FROM(LS_SST_GRANTED), LS_SST_SENT},
    {LS_SST_ON_RECEIVED, ~LS_FROM(LS_SST_IDLE), LS_SST_RECEIVED},
    {LS_SST_ON_END, LS_FROM_ANY, LS_SST_IDLE},
};

bool ls_sst_state_move(enum ls_sst_state *state, enum ls_sst_state_event event)
{
    enum ls_sst_state from = *state;

    *state = (enum ls_sst_state)LS_MOVES_NEXT(moves, from, event);
    return *state != from;
}

bool ls_sst_state_needs_donor(enum ls_sst_state state)
{
    return (NO_DONOR & LS_FROM(state)) != 0;
}
