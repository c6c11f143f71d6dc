/* Which members are readers, and so may hold a read lease (rule 32). */
#ifndef LS_CORE_READERS_H
#define LS_CORE_READERS_H

#include "gcomm/core/internal.h"

/* This node has a causal read that a lease serves, or would serve. */
void core_readers_note_use(struct ls_core *c);
void core_readers_tick(struct ls_core *c);
/* Leader: puts what the members want into `next`. False: it has that already. */
bool core_readers_apply(const struct ls_core *c, struct ls_config *next);

#endif
