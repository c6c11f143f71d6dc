/* Keeps two nodes from answering as the writer (rule 64). */
#ifndef LS_CORE_WRITER_LEASE_H
#define LS_CORE_WRITER_LEASE_H

#include "gcomm/core/internal.h"

/* No option changes these, because all nodes must agree on them. */
#define WRITER_LEASE_US 500000
#define WRITER_PROMISE_US (WRITER_LEASE_US + LS_CORE_HOLD_US)

/* At the first step of this process. */
void core_writer_lease_start(struct ls_core *c);
void core_writer_lease_tick(struct ls_core *c);
void core_writer_lease_on_message(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_writer_lease_peer_down(struct ls_core *c, struct peer *p);
/* Before `next` replaces the committed configuration. */
void core_writer_lease_reconfigure(struct ls_core *c, const struct ls_config *next);
/* This node may answer as the writer until then; 0: it may not. */
int64_t core_writer_lease_until_us(const struct ls_core *c);

#endif
