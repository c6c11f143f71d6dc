/* What an applier does because a crash can make the node apply a write-set twice. */
#ifndef LS_PROVIDER_APPLY_REAPPLY_H
#define LS_PROVIDER_APPLY_REAPPLY_H

#include <stdint.h>

struct ls_provider;
struct ls_remote;

/* ---- rows that fail after a crash ---- */

/* Rows that fail while a node catches up after a crash (rule 26). The crash may have damaged the
 * same table on all nodes, and a vote would then discard commits that clients have seen succeed. */

/* Whether rows with this seqno were ordered before this node returned from a crash. */
bool ls_reapply_covers(const struct ls_provider *p, int64_t seqno);
/* Such rows have failed, and hold the commit order. True: they go to the vote. False: this node
 * leaves for an SST. If the server has not `stored` their position yet, the process may exit
 * instead, so that the next start applies them again. */
bool ls_reapply_failed(struct ls_provider *p, int64_t seqno, bool stored);

/* ---- rows that must not be applied twice ---- */

/* Makes an applier's commit durable if its rows are not safe to apply twice; see rule 61 (single
 * sync). The applier reads this node's own definitions, because a write-set does not say so. */

/* Sets r->needs_sync if the rows are not safe to apply twice. Call it when the server has applied
 * them and asks for the commit order, because it still holds their tables' locks then. */
void ls_durability_classify(struct ls_remote *r);
/* Plans the commit (order/commit_plan.h), and tells the server whether to skip InnoDB's sync. After
 * a crash it also notes full-text indexes that may be damaged. Call it in the commit order. */
void ls_durability_plan(struct ls_provider *p, struct ls_remote *r);
/* Syncs InnoDB if the plan leaves that to the provider. Call it after the commit, and before its
 * seqno passes the apply order. */
void ls_durability_finish(struct ls_provider *p, const struct ls_remote *r);

#endif
