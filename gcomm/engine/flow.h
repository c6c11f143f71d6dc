/* Flow control. */
#ifndef LS_ENGINE_FLOW_H
#define LS_ENGINE_FLOW_H

#include "gcomm/engine/internal.h"

constexpr int64_t FLOW_REPEAT_US = 150'000; /* a node repeats its request for a pause */
constexpr int64_t FLOW_LOG_US = 500'000;    /* a pause this long is logged */
constexpr int64_t FLOW_VALID_US = 600'000;  /* a request that was not repeated expires */

void engine_flow_init(struct ls_engine *e);
void engine_flow_update(struct ls_engine *e);
void engine_flow_peer_up(struct ls_engine *e, const struct ls_uuid *peer);

#endif
