/* Enforces rule 52 on the connections, and keeps the core informed of this node's key. It also
 * takes a running cluster from plain connections to TLS. */
#ifndef LS_ENGINE_TRUST_H
#define LS_ENGINE_TRUST_H

#include "gcomm/engine/internal.h"

/* Before the core's first event, and at each tick. */
void engine_trust_tick(struct ls_engine *e);
void engine_trust_config_changed(struct ls_engine *e);
/* Carries out socket.transition. Call it at each tick. */
void engine_transition_tick(struct ls_engine *e);

/* The network's callbacks `judge` and `refused`. */
const char *engine_trust_judge(void *ctx, const struct ls_uuid *peer, const struct ls_key_id *chain,
                               size_t count);
void engine_trust_refused(void *ctx, const char *addr, const char *text);
/* Ends the wait of a refused node at once, so that it forces no primary component. */
void engine_trust_leave_if_refused(struct ls_engine *e);

#endif
