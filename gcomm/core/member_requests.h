/* Changes of weight and evictions that members request. */
#ifndef LS_CORE_MEMBER_REQUESTS_H
#define LS_CORE_MEMBER_REQUESTS_H

#include "gcomm/core/internal.h"

constexpr int64_t CHANGE_INTERVAL_US = 200'000;

void core_member_requests_set_weight(struct ls_core *c, uint8_t weight);
void core_member_requests_evict(struct ls_core *c, const struct ls_uuid *id);
void core_member_requests_on_message(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_member_requests_tick(struct ls_core *c);
bool core_member_requests_is_evicted(const struct ls_core *c, const struct ls_uuid *id);
void core_member_requests_evictions_committed(struct ls_core *c);
bool core_member_requests_apply_weights(struct ls_core *c, struct ls_config *next);

#endif
