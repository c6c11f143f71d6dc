/* Runs a step while all nodes are at the same seqno. Only what such a step reads can prove a
 * difference: nodes that are read at two seqnos differ in every row that was written in between,
 * and reading again does not help, because a row can change and change back.
 *
 * A quiet cluster is aligned by itself, which the seqnos before and after the step show. A busy one
 * is stopped by a barrier: each node's control connection locks the name of a table that does not
 * exist (BACKUP LOCK, which appliers do not break), and DROP TABLE IF EXISTS of that name is sent.
 * As a TOI statement, it begins on each node after all earlier seqnos and holds back all later
 * ones until the locks are released. If lockstepctl is frozen or cut off meanwhile, wait_timeout
 * makes the servers release them.
 *
 * A replica may be far away or behind, so the pause does not wait for it. Its own lock still holds
 * it at the barrier, and it runs the step there after the other nodes have gone on. */
#ifndef LS_CTL_COMPARE_ALIGN_H
#define LS_CTL_COMPARE_ALIGN_H

#include "plugin/ctl/compare/peers.h"

#define LS_VERIFY_BARRIER "verify_barrier_" /* begins that table's name */

enum ls_verify_alignment {
    LS_VERIFY_ALIGNED, /* the last run of the step was at v->seqno on all nodes */
    LS_VERIFY_BUSY,    /* writes go on, and no barrier was possible */
    LS_VERIFY_FAILED,  /* as after ls_verify_each() */
};

/* The step may run several times. It must use only the reader, and be short if may_pause. */
enum ls_verify_alignment ls_verify_aligned(struct ls_verify *v, ls_verify_step *step, void *ctx,
                                           bool may_pause);

/* One attempt at a barrier, also on a quiet cluster. After the step has run on all nodes at
 * v->seqno, `then` runs on this thread while commits are still paused. If there are late peers,
 * both run for the prompt ones first and then for those; v->part says which. */
enum ls_verify_alignment ls_verify_paused(struct ls_verify *v, ls_verify_step *step,
                                          bool (*then)(void *ctx), void *ctx);
/* For a step of `then`: the node is still at v->seqno, and the pause has time left. Limits the
 * reader's next query to that time. */
bool ls_verify_is_paused(const struct ls_verify *v, struct ls_verify_peer *p);

#endif
