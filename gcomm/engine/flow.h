/* Flow control. */
#ifndef LS_ENGINE_FLOW_H
#define LS_ENGINE_FLOW_H

#include "gcomm/engine/internal.h"

#define FLOW_REPEAT_US 150000 /* a node repeats its request for a pause */
#define FLOW_LOG_US 500000    /* a pause this long is logged */
#define FLOW_VALID_US 600000  /* a request that was not repeated expires */

void engine_flow_init(struct ls_engine *e);
void engine_flow_update(struct ls_engine *e);
void engine_flow_peer_up(struct ls_engine *e, const struct ls_uuid *peer);

#endif
