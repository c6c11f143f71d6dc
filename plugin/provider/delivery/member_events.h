/* Adds views, changes of state and SSTs to the timeline. On the delivery thread. */
#ifndef LS_PROVIDER_DELIVERY_MEMBER_EVENTS_H
#define LS_PROVIDER_DELIVERY_MEMBER_EVENTS_H

#include "gcomm/core/config.h"

struct ls_provider;
struct ls_transfer;

/* Before the view at this log index takes effect. */
void ls_member_events_view(struct ls_provider *p, const struct ls_config *view, uint64_t index);
/* The same for a configuration that is no view. */
void ls_member_events_roles(struct ls_provider *p, const struct ls_config *next);
/* Before the member's new state takes effect. t: its donation, or NULL. `lock` is held. */
void ls_member_events_state(struct ls_provider *p, const struct ls_member *m,
                            const struct ls_member_state *s, const struct ls_transfer *t);

#endif
