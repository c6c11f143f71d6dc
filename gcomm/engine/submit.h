/* The queue of local submissions and the table of those in flight. */
#ifndef LS_ENGINE_SUBMIT_H
#define LS_ENGINE_SUBMIT_H

#include "gcomm/engine/internal.h"

/* Feeds the queue to the core. Nothing is held back to make a batch larger. */
void engine_submit_take_queue(struct ls_engine *e);
struct slot *engine_submit_find_slot(struct ls_engine *e, uint64_t id); /* under mutex */
/* The bytes of an own submission: pieces (at most 4) stay valid until
 * engine_submit_release_pieces(). */
size_t engine_submit_acquire_pieces(struct ls_engine *e, uint64_t id, uint64_t hash,
                                    struct ls_piece pieces[4]);
void engine_submit_release_pieces(struct ls_engine *e, uint64_t id);
bool engine_submit_has_payload(struct ls_engine *e, const struct ls_entry *entry);
/* A reference to the payload as one buffer of ours; NULL when the submission is settled. */
struct blob *engine_submit_own_blob(struct ls_engine *e, uint64_t id, uint64_t *hash);
/* Under mutex. The first wakes waiters if there is capacity; the second wakes all, to check their
 * state. */
void engine_submit_capacity_changed(struct ls_engine *e);
void engine_submit_wake_all(struct ls_engine *e);
void engine_submit_committed(struct ls_engine *e, uint64_t id);
void engine_submit_rejected(struct ls_engine *e, uint64_t id);
/* Rejects all uncommitted submissions, or all. The outcome is unknown for those that the core
 * had. */
void engine_submit_fail_all(struct ls_engine *e, bool committed_too);
void engine_submit_destroy(struct ls_engine *e);
struct ls_submission *engine_submit_take_own(struct ls_engine *e, uint64_t id);

#endif
