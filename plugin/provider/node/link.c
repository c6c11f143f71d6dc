/* The transition table of the connection to the cluster. */
#include "plugin/provider/node/link.h"

#include "plugin/provider/order/moves.h"

#define RUNNING (LS_FROM(LS_LINK_OPEN) | LS_FROM(LS_LINK_LEAVING))

/* A fault on a connection that is already closing ends it in the ordinary way. */
static const struct ls_move moves[] = {
    {LS_LINK_ON_CONNECT, LS_FROM_ANY, LS_LINK_OPEN},
    {LS_LINK_ON_LEAVE, LS_FROM(LS_LINK_OPEN), LS_LINK_LEAVING},
    {LS_LINK_ON_DISCONNECT, RUNNING, LS_LINK_DISCONNECTING},
    {LS_LINK_ON_DISCONNECT, LS_FROM(LS_LINK_LEFT), LS_LINK_DISCONNECTED},
    {LS_LINK_ON_LEFT, RUNNING, LS_LINK_LEFT},
    {LS_LINK_ON_LEFT, LS_FROM(LS_LINK_DISCONNECTING), LS_LINK_DISCONNECTED},
    {LS_LINK_ON_FAULT, LS_FROM(LS_LINK_OPEN), LS_LINK_FAILED},
    {LS_LINK_ON_FAULT, LS_FROM(LS_LINK_LEAVING), LS_LINK_LEFT},
    {LS_LINK_ON_FAULT, LS_FROM(LS_LINK_DISCONNECTING), LS_LINK_DISCONNECTED},
};

enum ls_link_state ls_link_next(enum ls_link_state state, enum ls_link_event event)
{
    return (enum ls_link_state)LS_MOVES_NEXT(moves, state, event);
}

bool ls_link_is_closing(enum ls_link_state state)
{
    return state != LS_LINK_OPEN;
}

bool ls_link_has_left(enum ls_link_state state)
{
    return ls_link_was_lost(state) || state == LS_LINK_DISCONNECTED;
}

bool ls_link_was_lost(enum ls_link_state state)
{
    return state == LS_LINK_LEFT || state == LS_LINK_FAILED;
}
