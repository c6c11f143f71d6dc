/* Keeps the OK from a client whose commit or statement has succeeded on this node, if the node
 * knows that the cluster has voted it down, or no longer learns of that; see rule 26 (votes on
 * errors). */
#ifndef LS_PROVIDER_CLIENT_VOTED_DOWN_H
#define LS_PROVIDER_CLIENT_VOTED_DOWN_H

struct ls_provider;

/* Sets the error of this thread's statement in those cases. Call it after the last wait before the
 * answer. `was_voted_down` is ls_votes_failed() from before the seqno has passed; a later result
 * has made the node leave. */
void ls_voted_down_refuse_ok(struct ls_provider *p, bool was_voted_down);

#endif
