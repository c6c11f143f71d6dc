/* The holder of a read lease: causal reads without a round trip (rule 32). */
#ifndef LS_CORE_READ_LEASE_H
#define LS_CORE_READ_LEASE_H

#include "gcomm/core/internal.h"

/* A causal read begins. True: it may go ahead once *index is committed here, provided that
 * core_read_lease_view() stays the same until then. */
bool core_read_lease_read(struct ls_core *c, uint64_t *index);
bool core_read_lease_is_held(const struct ls_core *c);
/* The term and the configurations, which a lease does not outlast. */
struct read_view core_read_lease_view(const struct ls_core *c);
bool core_read_lease_is_current(const struct ls_core *c, const struct read_view *view);
void core_read_lease_tick(struct ls_core *c);
/* False: it answers another kind of round. */
bool core_read_lease_on_response(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_read_lease_drop(struct ls_core *c);

#endif
