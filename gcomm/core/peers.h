/* The table of peers: connections and acknowledgements. */
#ifndef LS_CORE_PEERS_H
#define LS_CORE_PEERS_H

#include "gcomm/core/internal.h"

#define PEERS_MAX (2 * LS_MAX_MEMBERS)

struct peer *core_peers_find(const struct ls_core *c, const struct ls_uuid *id);
struct peer *core_peers_get(struct ls_core *c, const struct ls_uuid *id);
void core_peers_on_up(struct ls_core *c, const struct ls_uuid *id, uint64_t incarnation,
                      uint16_t format);
void core_peers_on_down(struct ls_core *c, const struct ls_uuid *id, bool unreachable);
void core_peers_on_arriving(struct ls_core *c, const struct ls_uuid *id, uint8_t type);
/* Whether the node is in a configuration in force: `old`, or a pending `latest`. */
bool core_peers_is_member(const struct ls_core *c, const struct ls_uuid *id);
void core_peers_recheck_acks(struct ls_core *c);

#endif
