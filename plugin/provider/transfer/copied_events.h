/* Disables the events that an SST has brought, before the node takes statements. An SST copies the
 * donor's events with their status, and the server disables them only if its server_id differs. */
#ifndef LS_PROVIDER_TRANSFER_COPIED_EVENTS_H
#define LS_PROVIDER_TRANSFER_COPIED_EVENTS_H

#include "wsrep/base/uuid.h"

struct ls_provider;

/* Records on disk that the events must be disabled. Call it before an SST is recorded as
 * complete. */
void ls_copied_events_note(struct ls_provider *p, const struct ls_uuid *cluster);
/* Disables the events if that is recorded, and removes the record. Call it once the storage engines
 * are up. */
void ls_copied_events_disable(struct ls_provider *p);

#endif
