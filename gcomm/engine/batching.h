/* Builds larger batches on a CPU-saturated node, without a timer.
 *
 * The kernel runs the loop as soon as the first write-set wakes it, ahead of the client threads
 * that are about to submit theirs. Each write-set then pays for a sync and a round of messages on
 * every node, which takes the CPU from the clients. So the loop yields its CPU once before it takes
 * the queue. With no other thread ready to run, that returns at once.
 *
 * A long query keeps the CPU for a whole time slice and submits nothing. The loop therefore keeps
 * an account of the time that its yields take and save, and stops yielding while they do not pay.
 */
#ifndef LS_ENGINE_BATCHING_H
#define LS_ENGINE_BATCHING_H

#include "gcomm/engine/internal.h"

#define BATCHING_PAUSE_US 1000000

void engine_batching_init(struct ls_engine *e);
/* For each write-set that enters the queue. */
void engine_batching_note(struct ls_engine *e, const struct ls_submission *s);
/* Loop thread, before it takes the queue. */
void engine_batching_yield(struct ls_engine *e);

#endif
