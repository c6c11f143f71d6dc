/* Looks an event up in a transition table. */
#include "plugin/provider/order/moves.h"

unsigned ls_moves_next(const struct ls_move *moves, size_t count, unsigned state, unsigned event)
{
    for (size_t i = 0; i < count; i++) {
        if (moves[i].event == event && (moves[i].from & LS_FROM(state)) != 0) {
            return moves[i].to;
        }
    }
    return state;
}
