/* Transition tables for state machines that are driven by events from several threads.
 *
 * An event that the table does not list for a state leaves the state as it is: the server and the
 * cluster decide when events come, so a late one is no fault. */
#ifndef LS_PROVIDER_ORDER_MOVES_H
#define LS_PROVIDER_ORDER_MOVES_H

#include <stddef.h>

#define LS_FROM(state) (1u << (state))
#define LS_FROM_ANY (~0u)

struct ls_move {
    unsigned event;
    unsigned from; /* LS_FROM() of each state in which the event counts */
    unsigned to;
};

unsigned ls_moves_next(const struct ls_move *moves, size_t count, unsigned state, unsigned event);
#define LS_MOVES_NEXT(table, state, event)                                                         \
    ls_moves_next(table, sizeof(table) / sizeof((table)[0]), state, event)

#endif
