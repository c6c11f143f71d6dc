/* The progress of state transfers. That of this node's SST, as joiner or donor, is measured,
 * logged, and kept for the status. */
#ifndef LS_PROVIDER_TRANSFER_WATCH_H
#define LS_PROVIDER_TRANSFER_WATCH_H

#include "sst/transport/meter.h"
#include "wsrep/base/uuid.h"

#include <stdint.h>

struct ls_provider;

/* The joiner's applier, in this order. Without the request the method is not known yet. */
void ls_watch_begin_joiner(struct ls_provider *p);
void ls_watch_granted(struct ls_provider *p, const char *method, const struct ls_uuid *donor);
/* Often; measures the data directory when that is due. */
void ls_watch_measure(struct ls_provider *p);

void ls_watch_begin_donor(struct ls_provider *p, const char *method, const struct ls_uuid *joiner);
/* Either role; does nothing if no SST is watched. Any thread. */
void ls_watch_end(struct ls_provider *p, bool succeeded);

/* `lock` is held. Takes the tunnel's counts, if there is one. */
void ls_watch_follow_tunnel(struct ls_provider *p);

/* On the replication engine's thread. */
void ls_watch_once_a_second(struct ls_provider *p);
void ls_watch_reported(void *ctx, const struct ls_uuid *peer, uint64_t bytes);

/* This node's SST or IST; its phase is LS_METER_OFF if there is none. */
void ls_watch_get(struct ls_provider *p, struct ls_meter *out);

/* ---- the ISTs of other nodes ---- */

/* Logs the progress of other nodes' ISTs on the leader, whose log serves them. */

/* On the replication engine's thread. */
void ls_ist_sender_once_a_second(struct ls_provider *p);

#endif
