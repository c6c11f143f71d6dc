/* The leader's part of rule 40: why a member has gone, and requests to forget a missing node. */
#ifndef LS_CORE_MISSING_H
#define LS_CORE_MISSING_H

#include "gcomm/core/internal.h"

/* Completes a configuration that is to follow `latest`. */
void core_missing_record(struct ls_core *c, struct ls_config *next);
/* Passes the request on to the leader. It may be lost; the caller repeats it. */
void core_missing_request_forget(struct ls_core *c, const struct ls_uuid *id);
/* Whether such a request is due, or one of rule 52, so that a configuration is needed. */
bool core_missing_has_request(const struct ls_core *c);

#endif
