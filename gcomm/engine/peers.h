/* The table of peers, the callbacks of the network, and the report of what a non-primary node
 * waits for. */
#ifndef LS_ENGINE_PEERS_H
#define LS_ENGINE_PEERS_H

#include "gcomm/engine/internal.h"

extern const struct ls_net_callbacks engine_peers_callbacks;
struct engine_peer *engine_peers_find(struct ls_engine *e, const struct ls_uuid *id);
void engine_peers_report_resent(struct ls_engine *e);
void engine_peers_log_waiting(struct ls_engine *e);
void engine_peers_update_advice(struct ls_engine *e);

#endif
