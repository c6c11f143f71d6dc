/* Rule 43: the core reads its log for another node only when the host has those bytes at hand.
 *
 * "Not at hand" delays a decision and never changes it. It is not "absent": a read that was not
 * announced here still answers, and waits for the disk. */
#ifndef LS_CORE_PREFETCH_H
#define LS_CORE_PREFETCH_H

#include "gcomm/core/internal.h"

/* Each returns false while the host reads. core_prefetch_resume() then repeats what has waited. */
bool core_prefetch_entry(struct ls_core *c, uint64_t index);
bool core_prefetch_payload(struct ls_core *c, const struct ls_entry *e);
bool core_prefetch_pos(struct ls_core *c, uint64_t index); /* for core_store_pos_at() */
/* Everything that the admission of this joiner reads, and what its WELCOME will. */
bool core_prefetch_admission(struct ls_core *c, struct peer *p);
/* The same once the admission is committed. */
bool core_prefetch_welcome(struct ls_core *c, struct peer *p);

/* An admission waits for the entry at the commit cut, which must not move on meanwhile. */
bool core_prefetch_holds_cut(const struct ls_core *c);
/* Answers this FETCH later, and asks the candidate to wait. */
void core_prefetch_defer_fetch(struct ls_core *c, const struct ls_uuid *from,
                               const struct ls_log_pos *pos);
void core_prefetch_resume(struct ls_core *c);

#endif
