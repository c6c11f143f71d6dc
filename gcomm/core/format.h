/* Raises the cluster format (rule 27): a configuration entry without a view, which the leader
 * proposes on an operator's request while every member is connected and supports the new format.
 * From that entry on, no node that lacks it is admitted. */
#ifndef LS_CORE_FORMAT_H
#define LS_CORE_FORMAT_H

#include "gcomm/core/internal.h"

/* A bootstrap keeps the format of the log, if that is of this cluster. wanted: 0 is the newest. */
uint16_t core_format_at_bootstrap(const struct ls_core *c, const struct ls_uuid *group,
                                  uint16_t wanted);
/* On any member. The request is not repeated, and expires if it cannot be met. */
void core_format_request(struct ls_core *c, uint16_t format);
/* Leader: raises the format of `next` if that was asked for and is possible. */
bool core_format_apply(struct ls_core *c, struct ls_config *next);
/* Leader: refuses a joiner that is too old. */
bool core_format_refuses(struct ls_core *c, struct peer *p);

#endif
