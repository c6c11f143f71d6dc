/* The transition table and the names of the node state. */
#include "plugin/provider/node/phase.h"

#include "plugin/provider/order/moves.h"

#include "wsrep/base/assert.h"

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
