/* Membership events and state entries, on the delivery thread. */
#ifndef LS_PROVIDER_DELIVERY_MEMBERSHIP_H
#define LS_PROVIDER_DELIVERY_MEMBERSHIP_H

#include "gcomm/engine/engine.h"

struct ls_provider;

void ls_membership_config(struct ls_provider *p, struct ls_stream_event *ev);
void ls_membership_state(struct ls_provider *p, const struct ls_entry *e);
void ls_membership_connected(struct ls_provider *p, struct ls_stream_event *ev);
void ls_membership_nonprimary(struct ls_provider *p, struct ls_stream_event *ev);
/* Aborts the process if the log or the disk has failed under a running server. */
void ls_membership_left(struct ls_provider *p, const struct ls_stream_event *ev);

#endif
