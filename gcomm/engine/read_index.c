/* Read index for causal reads (wsrep_sync_wait, rule 25). Threads that arrive between two turns of
 * the loop share a batch. They sleep on it, not on the engine's lock, so a finished batch wakes
 * only its own threads and the loop does not queue behind them.
 *
 * A batch goes to the core in the next turn, before that acknowledges anything, and so waits for no
 * later entry. While an earlier batch waits, the new one could not end either, and wakes no loop.
 */
#include "gcomm/engine/read_index.h"

#include "gcomm/engine/corruption.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/loop.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>

struct read_batch {
    ls_mutex mutex;
    ls_cond done;
    _Atomic uint32_t refs;
    struct read_batch *next; /* in reads_asked; only the loop thread uses these two */
    uint64_t token;
    bool ready;
    enum ls_rc rc;
    uint64_t index;
    int64_t seqno; /* in force there; undefined: purged since */
};

static struct read_batch *batch_create(void)
{
    struct read_batch *b = ls_alloc(sizeof(*b));

    ls_mutex_init(&b->mutex);
    ls_cond_init(&b->done);
    atomic_init(&b->refs, 1);
    return b;
}

static void batch_drop(struct read_batch *b)
{
    if (atomic_fetch_sub(&b->refs, 1) == 1) {
        ls_cond_destroy(&b->done);
        ls_mutex_destroy(&b->mutex);
        free(b);
    }
}

static void batch_finish(struct read_batch *b, enum ls_rc rc, uint64_t index, int64_t seqno)
{
    if (b == NULL) {
        return;
    }
    ls_mutex_lock(&b->mutex);
    b->ready = true;
    b->rc = rc;
    b->index = index;
    b->seqno = seqno;
    ls_mutex_unlock(&b->mutex);
    ls_cond_broadcast(&b->done); /* after the unlock: a woken thread needs the lock at once */
    batch_drop(b);
}

static enum ls_rc batch_wait(struct read_batch *b, int64_t timeout_us, uint64_t *index,
                             int64_t *seqno)
{
    int64_t due = ls_clock_us() + timeout_us;
    enum ls_rc rc = LS_E_TIMEOUT;

    ls_mutex_lock(&b->mutex);
    while (!b->ready) {
        if (timeout_us < 0) {
            ls_cond_wait(&b->done, &b->mutex);
        } else if (!ls_cond_wait_until(&b->done, &b->mutex, due)) {
            break;
        }
    }
    if (b->ready) {
        rc = b->rc;
        *index = b->index;
        *seqno = b->seqno;
    }
    ls_mutex_unlock(&b->mutex);
    batch_drop(b);
    return rc;
}

enum ls_rc ls_engine_read_index(struct ls_engine *e, int64_t timeout_us, uint64_t *index,
                                int64_t *seqno)
{
    struct read_batch *b;

    ls_mutex_lock(&e->mutex);
    if (!e->open || e->unseen_losses > 0) { /* the local data may have been discarded since */
        ls_mutex_unlock(&e->mutex);
        return LS_E_NOT_PRIMARY;
    }
    if (e->leased.until_us != 0 && ls_clock_us() < e->leased.until_us) {
        *index = e->leased.index;
        *seqno = e->leased_seqno;
        ls_mutex_unlock(&e->mutex);
        return LS_OK;
    }
    const bool wakes = e->reads_new == NULL && !e->reads_wait;
    if (e->reads_new == NULL) {
        e->reads_new = batch_create();
    }
    b = e->reads_new;
    atomic_fetch_add(&b->refs, 1);
    ls_mutex_unlock(&e->mutex);
    if (wakes) {
        engine_wake_loop(e);
    }
    return batch_wait(b, timeout_us, index, seqno);
}

static bool is_published(const struct ls_engine *e, const struct ls_leased_read *now)
{
    return now->index == e->leased.index && now->until_us == e->leased.until_us;
}

void engine_read_index_withdraw(struct ls_engine *e)
{
    if (e->leased.until_us == 0) {
        return;
    }
    struct ls_leased_read now = ls_core_leased_read(e->core);
    if (!is_published(e, &now)) {
        ls_mutex_lock(&e->mutex);
        e->leased = (struct ls_leased_read){};
        ls_mutex_unlock(&e->mutex);
    }
}

void engine_read_index_publish(struct ls_engine *e)
{
    struct ls_leased_read now = ls_core_leased_read(e->core);
    struct ls_entry entry;

    if (!e->left && now.until_us > e->now_us && !is_published(e, &now) &&
        engine_corruption_entry_get(e, now.index, &entry)) {
        ls_mutex_lock(&e->mutex);
        e->leased = now;
        e->leased_seqno = entry.seqno;
        ls_mutex_unlock(&e->mutex);
    }
}

static struct read_batch *take_new(struct ls_engine *e)
{
    struct read_batch *b;

    ls_mutex_lock(&e->mutex);
    b = e->reads_new;
    e->reads_new = NULL;
    e->reads_wait |= b != NULL;
    ls_mutex_unlock(&e->mutex);
    return b;
}

void engine_read_index_issue(struct ls_engine *e)
{
    struct ls_event ev = {.type = LS_EV_READ};

    if (e->left) {
        engine_read_index_fail(e);
        return;
    }
    struct read_batch *b = take_new(e);
    if (b != NULL) {
        b->next = e->reads_asked;
        e->reads_asked = b;
        ev.u.token = b->token = ++e->read_token;
        engine_step(e, &ev);
    }
}

void engine_read_index_done(struct ls_engine *e, uint64_t token, enum ls_rc rc, uint64_t index)
{
    struct read_batch **at = &e->reads_asked;
    struct ls_entry entry = {.seqno = LS_SEQNO_UNDEFINED};

    while (*at != NULL && (*at)->token != token) {
        at = &(*at)->next;
    }
    struct read_batch *b = *at;
    if (b == NULL) {
        return;
    }
    *at = b->next;
    if (rc == LS_OK && !engine_corruption_entry_get(e, index, &entry)) {
        entry.seqno = LS_SEQNO_UNDEFINED;
    }
    batch_finish(b, rc, index, entry.seqno);
    ls_mutex_lock(&e->mutex);
    e->reads_wait = e->reads_asked != NULL;
    if (e->reads_new != NULL) {
        engine_wake_loop(e); /* this turn may be past engine_read_index_issue() */
    }
    ls_mutex_unlock(&e->mutex);
}

void engine_read_index_fail(struct ls_engine *e)
{
    while (e->reads_asked != NULL) {
        engine_read_index_done(e, e->reads_asked->token, LS_E_NOT_PRIMARY, 0);
    }
    batch_finish(take_new(e), LS_E_NOT_PRIMARY, 0, LS_SEQNO_UNDEFINED);
}
