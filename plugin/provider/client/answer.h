/* Holds back the OK of a transaction that the server has committed, until it is durable (rules 57
 * and 59). If that cannot be learnt, the client's connection is closed. */
#ifndef LS_PROVIDER_CLIENT_ANSWER_H
#define LS_PROVIDER_CLIENT_ANSWER_H

#include "wsrep/api/wsrep_api.h"

struct ls_provider;
struct ls_trx;

/* Whether the transaction may commit before a quorum has synced it. Call it before the write-set is
 * sent, with its flags set. */
bool ls_answer_may_commit_early(const struct ls_provider *p, const struct ls_trx *trx);
/* Plans the commit (order/commit_plan.h), and tells the server whether to skip InnoDB's sync. Call
 * it in the commit order. */
void ls_answer_plan(struct ls_provider *p, struct ls_trx *trx);
/* At the end of a replay, because the release that follows holds the connection's lock. */
void ls_answer_await_replayed(struct ls_provider *p, struct ls_trx *trx);
/* At the release: passes its seqno in the apply order, and then waits. */
void ls_answer_pass_and_await(struct ls_provider *p, struct ls_trx *trx);
/* Whether this is the transaction that this thread has last released as committed. */
bool ls_answer_was_commit(wsrep_trx_id_t id);
/* At the release of a transaction without a write-set. A statement such as INSERT IGNORE may have
 * changed nothing only because of an early commit, so the OK of its transaction waits for those. */
void ls_answer_await_unchanged(struct ls_provider *p);
/* False only if the present statement of this thread has committed no write. */
bool ls_answer_statement_may_have_committed(void);

/* ---- a commit that was voted down ---- */

/* Keeps the OK from a client whose commit or statement has succeeded on this node, if the node
 * knows that the cluster has voted it down, or no longer learns of that; see rule 26 (votes on
 * errors). */

/* Sets the error of this thread's statement in those cases. Call it after the last wait before the
 * answer. `was_voted_down` is ls_votes_failed() from before the seqno has passed; a later result
 * has made the node leave. */
void ls_voted_down_refuse_ok(struct ls_provider *p, bool was_voted_down);

#endif
