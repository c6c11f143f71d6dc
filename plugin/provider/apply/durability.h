/* What an applier does about rows that are not safe to apply twice (rule 61). It reads this node's
 * own definitions, because a write-set does not say so. */
#ifndef LS_PROVIDER_APPLY_DURABILITY_H
#define LS_PROVIDER_APPLY_DURABILITY_H

struct ls_provider;
struct ls_remote;

/* When the server has applied the rows and asks for the commit order. It still holds their tables'
 * locks. */
void ls_durability_classify(struct ls_remote *r);
/* In the commit order: plans the commit (order/commit_plan.h). */
void ls_durability_plan(struct ls_provider *p, struct ls_remote *r);
/* After the commit, and before its seqno passes the apply order. */
void ls_durability_finish(struct ls_provider *p, const struct ls_remote *r);

#endif
