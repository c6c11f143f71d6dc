/* Lets an origin commit its write-sets while the logs are being synced (rule 57). */
#ifndef LS_CORE_EARLY_COMMIT_H
#define LS_CORE_EARLY_COMMIT_H

#include "gcomm/core/internal.h"

/* Whether the database may have entries that this node does not know to be committed. */
static inline bool core_early_commit_is_open(const struct ls_core *c)
{
    return c->early.index > c->commit;
}

/* Whether some member could commit early while the members have these states. */
bool core_early_commit_is_possible(const struct ls_core *c, const struct ls_config *config);
void core_early_commit_on_append(struct ls_core *c, const struct ls_msg *m);
/* The leader has sent a write-set back to its origin. */
void core_early_commit_on_sent(struct ls_core *c, struct peer *origin);
void core_early_commit_on_written(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_early_commit_flush(struct ls_core *c);
/* Before the log drops its entries from index on. False: this node has left instead. */
bool core_early_commit_may_drop(struct ls_core *c, uint64_t index);

#endif
