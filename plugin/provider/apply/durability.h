/* Makes an applier's commit durable if its rows are not safe to apply twice; see rule 61 (single
 * sync). The applier reads this node's own definitions, because a write-set does not say so. */
#ifndef LS_PROVIDER_APPLY_DURABILITY_H
#define LS_PROVIDER_APPLY_DURABILITY_H

struct ls_provider;
struct ls_remote;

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
