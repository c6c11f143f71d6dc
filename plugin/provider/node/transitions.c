/* The transition tables of the state machines that transitions.h draws, and the names of the node
 * state. */
#include "plugin/provider/node/transitions.h"

#include "plugin/provider/order/moves.h"

#include "wsrep/base/assert.h"

/* ---- the node state ---- */

#define CONNECTED (~LS_FROM(LS_PHASE_CLOSED))
#define HAS_DATA (LS_FROM(LS_PHASE_JOINED) | LS_FROM(LS_PHASE_SYNCED) | LS_FROM(LS_PHASE_DONOR))

/* An applier raises LS_PHASE_ON_SST some time after the admission that called for it, and the
 * delivery thread may have moved the state on meanwhile. */
static const struct ls_move moves[] = {
    {LS_PHASE_ON_CONNECT, LS_FROM_ANY, LS_PHASE_OPEN},
    {LS_PHASE_ON_ADMITTED, CONNECTED, LS_PHASE_PRIMARY},
    {LS_PHASE_ON_NONPRIMARY, CONNECTED, LS_PHASE_OPEN},
    {LS_PHASE_ON_CONFIG, LS_FROM(LS_PHASE_OPEN), LS_PHASE_PRIMARY},
    {LS_PHASE_ON_SST, CONNECTED, LS_PHASE_JOINER},
    {LS_PHASE_ON_JOINED, CONNECTED, LS_PHASE_JOINED},
    {LS_PHASE_ON_SYNCED, LS_FROM(LS_PHASE_JOINED), LS_PHASE_SYNCED},
    {LS_PHASE_ON_DONOR, HAS_DATA, LS_PHASE_DONOR},
    {LS_PHASE_ON_CHOSEN, CONNECTED, LS_PHASE_DONOR},
    {LS_PHASE_ON_LEFT, LS_FROM_ANY, LS_PHASE_CLOSED},
};

static const char *const names[LS_PHASE_COUNT] = {
    "CLOSED", "OPEN", "PRIMARY", "JOINER", "JOINED", "SYNCED", "DONOR/DESYNCED",
};

const char *ls_phase_name(enum ls_phase phase)
{
    LS_ASSERT(phase < LS_PHASE_COUNT);
    return names[phase];
}

enum ls_phase ls_phase_next(enum ls_phase state, enum ls_phase_event event)
{
    return (enum ls_phase)LS_MOVES_NEXT(moves, state, event);
}

/* ---- the connection ---- */

#define RUNNING (LS_FROM(LS_LINK_OPEN) | LS_FROM(LS_LINK_LEAVING))

/* A fault on a connection that is already closing ends it in the ordinary way. */
static const struct ls_move link_moves[] = {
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
    return (enum ls_link_state)LS_MOVES_NEXT(link_moves, state, event);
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

/* ---- a pause ---- */

static const struct ls_move pause_moves[] = {
    {LS_PAUSE_ON_PAUSE, LS_FROM_ANY, LS_PAUSE_DRAINING},
    {LS_PAUSE_ON_DRAINED, LS_FROM(LS_PAUSE_DRAINING), LS_PAUSE_HELD},
    {LS_PAUSE_ON_RESUME, LS_FROM_ANY, LS_PAUSE_OFF},
};

enum ls_pause_state ls_pause_state_next(enum ls_pause_state state, enum ls_pause_state_event event)
{
    return (enum ls_pause_state)LS_MOVES_NEXT(pause_moves, state, event);
}
