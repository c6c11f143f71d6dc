/* An SST copies the donor's events with their status, and the server disables them only if its
 * server_id differs. This disables them in any case, before the node takes statements. */
#ifndef LS_PROVIDER_TRANSFER_COPIED_EVENTS_H
#define LS_PROVIDER_TRANSFER_COPIED_EVENTS_H

#include "wsrep/base/uuid.h"

struct ls_provider;

/* Before an SST is recorded as complete. It outlasts a crash. */
void ls_copied_events_note(struct ls_provider *p, const struct ls_uuid *cluster);
/* Once the storage engines are up. It does nothing unless an SST was noted. */
void ls_copied_events_disable(struct ls_provider *p);

#endif
