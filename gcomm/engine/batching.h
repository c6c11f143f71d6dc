/* Lets batches grow, by beats or by yields, on a cluster that is short of CPU (rule 69). The
 * decisions are those of gcomm/core/batch_rule.h and batch_trial.h.
 *
 * Within a beat, clients do not wake the loop, and the leader neither sends nor syncs its new
 * entries. It tells its followers the period, and those that are starved too hold their own queue.
 */
#ifndef LS_ENGINE_BATCHING_H
#define LS_ENGINE_BATCHING_H

#include "gcomm/engine/internal.h"

/* Counts a submission that has entered the queue, under `mutex`. Returns whether to wake the
 * loop. */
bool engine_batching_note(struct ls_engine *e, const struct ls_submission *s, bool is_first);
/* Counts a wake-up of the stream's consumer, which took so long. */
void engine_batching_note_wakeup(struct ls_engine *e, int64_t took_us);
/* Any thread: the leader has set a period. */
bool engine_batching_is_on(struct ls_engine *e);

/* ---- loop thread ---- */

void engine_batching_appended(struct ls_engine *e, const struct ls_entry *entry);
void engine_batching_signal(struct ls_engine *e, const struct engine_peer *p, enum ls_signal signal,
                            uint64_t value);
void engine_batching_tick(struct ls_engine *e);
/* Takes the queue if the batch is due. Returns the first entry that this leader must neither send
 * nor sync in this turn of the loop, or 0. */
uint64_t engine_batching_take(struct ls_engine *e);
/* Asks the leader not to hold what engine_batching_take() has submitted, if that is urgent. Call it
 * after the FLUSH. */
void engine_batching_end_turn(struct ls_engine *e);

#endif
