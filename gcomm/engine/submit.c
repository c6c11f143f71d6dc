/* Local submissions: the queue that client threads fill, and the table of those in flight.
 *
 *   IDLE -> QUEUED -> BUSY -> ORDERING -> SETTLED      (states of struct ls_submission)
 *
 * QUEUED    in the queue; may be taken out again
 * BUSY      before_send and hashing. A big one is also copied; the submitting thread does all
 *           that, and QUEUED follows
 * ORDERING  in the table as a slot: the core has it. If its thread stops waiting, the slot
 *           outlives the submission, with a copy of the bytes
 * SETTLED   own was handed out, or rejected is being called
 *
 * The core takes ids within a window, so the queue is held back while the lowest id in flight is
 * LS_CORE_MAX_PENDING behind. A big one has a window of its own, and may take minutes. */
#include "gcomm/engine/submit.h"

#include "gcomm/engine/batching.h"
#include "gcomm/engine/blob.h"
#include "gcomm/engine/bulk_recv.h"
#include "gcomm/engine/disk_full.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/stats.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

/* ---- the table; all under mutex ---- */

static struct slot **slot_place(struct ls_engine *e, uint64_t id)
{
    struct slot **at = &e->submit.slots[id % SLOT_BUCKETS];

    while (*at != NULL && (*at)->id != id) {
        at = &(*at)->next;
    }
    return at;
}

struct slot *engine_submit_find_slot(struct ls_engine *e, uint64_t id)
{
    return *slot_place(e, id);
}

static struct slot *slot_add(struct ls_engine *e, uint64_t id)
{
    struct slot *s = e->submit.free_slots;
    struct slot **at;

    if (s != NULL) {
        e->submit.free_slots = s->next;
    } else {
        s = ls_alloc_raw(sizeof(*s));
    }
    memset(s, 0, sizeof(*s));
    s->id = id;
    at = slot_place(e, id);
    LS_ASSERT(*at == NULL);
    *at = s;
    return s;
}

/* Takes the slot out; its blob is the caller's. */
static struct blob *slot_remove(struct ls_engine *e, struct slot *s)
{
    struct slot **at = slot_place(e, s->id);
    struct blob *b = s->blob;

    LS_ASSERT(*at == s && !s->busy);
    *at = s->next;
    s->next = e->submit.free_slots;
    e->submit.free_slots = s;
    return b;
}

static bool is_big(const struct ls_engine *e, uint64_t size)
{
    return size > e->opt.params.big_bytes;
}

static uint64_t big_limit(const struct ls_engine *e)
{
    return e->opt.max_pending_bytes / 2;
}

/* One that may take minutes. */
static bool is_huge(const struct ls_engine *e, uint64_t size)
{
    return is_big(e, size) && size > big_limit(e);
}

/* A submission never waits for a larger class. Small ones are limited by their number, big ones by
 * their bytes, and huge ones go one at a time. */
static bool has_capacity(const struct ls_engine *e, uint64_t size)
{
    if (e->flow.active || (e->flow.big_active && is_big(e, size)) ||
        e->submit.pending >= e->opt.max_pending) {
        return false;
    }
    if (is_huge(e, size)) {
        return e->submit.pending_huge == 0;
    }
    return !is_big(e, size) || e->submit.pending_big_bytes == 0 ||
           e->submit.pending_big_bytes + size <= big_limit(e);
}

/* Wakes one small waiter. Thousands may wait, and each commit frees capacity for one. They all need
 * the same, so the woken thread wakes the next if capacity remains. Big waiters are few, and are
 * woken together. */
static void wake_small(struct ls_engine *e)
{
    if (e->submit.small_waiters > 0 && !e->submit.waking && has_capacity(e, 0)) {
        e->submit.waking = true;
        ls_cond_signal(&e->submit.capacity);
    }
}

static void wake_big(struct ls_engine *e)
{
    if (e->submit.big_waiters > 0 && has_capacity(e, 0)) {
        ls_cond_broadcast(&e->submit.big_capacity);
    }
}

void engine_submit_capacity_changed(struct ls_engine *e)
{
    wake_small(e);
    wake_big(e);
}

void engine_submit_wake_all(struct ls_engine *e)
{
    ls_cond_broadcast(&e->submit.capacity);
    ls_cond_broadcast(&e->submit.big_capacity);
}

static void reserve(struct ls_engine *e, uint64_t size)
{
    engine_disk_full_count(e, size, true);
    e->submit.pending++;
    e->submit.pending_huge += is_huge(e, size);
    e->submit.pending_big_bytes += is_big(e, size) && !is_huge(e, size) ? size : 0;
}

static void pending_done(struct ls_engine *e, uint64_t size)
{
    bool was_full = e->submit.pending >= e->opt.max_pending;

    LS_ASSERT(e->submit.pending > 0);
    engine_disk_full_count(e, size, false);
    e->submit.pending--;
    if (is_huge(e, size)) {
        LS_ASSERT(e->submit.pending_huge > 0);
        e->submit.pending_huge--;
    } else if (is_big(e, size)) {
        LS_ASSERT(e->submit.pending_big_bytes >= size);
        e->submit.pending_big_bytes -= size;
    }
    wake_small(e);
    if (was_full || is_big(e, size)) {
        wake_big(e);
    }
}

/* Appends it to the queue. Returns whether to wake the loop. */
static bool enqueue(struct ls_engine *e, struct ls_submission *s)
{
    const bool is_first = e->submit.queue == NULL;

    s->next = NULL;
    s->state = SUB_QUEUED;
    *e->submit.queue_tail = s;
    e->submit.queue_tail = &s->next;
    return engine_batching_note(e, s, is_first);
}

static void not_busy(struct ls_engine *e)
{
    if (e->submit.idle_waiters > 0) {
        ls_cond_broadcast(&e->submit.idle);
    }
}

static void dequeue(struct ls_engine *e, struct ls_submission *s)
{
    struct ls_submission **at = &e->submit.queue;

    while (*at != s) {
        LS_ASSERT(*at != NULL);
        at = &(*at)->next;
    }
    *at = s->next;
    if (e->submit.queue_tail == &s->next) {
        e->submit.queue_tail = at;
    }
}

/* ---- client threads ---- */

/* Copies and hashes a big submission, off the loop thread. Its capacity is reserved already. */
static void prepare_big(struct ls_submission *s)
{
    struct blob *copy = s->copy;

    if (s->before_send != NULL) {
        s->before_send(s);
    }
    engine_blob_fill(copy, s->pieces, s->piece_count);
    if (s->copied != NULL) {
        s->copied(s);
    }
    s->hash = ls_hash64(copy->bytes, copy->size);
}

/* Checks that the log has space, and reserves the copy of a big write-set. One can fail for want of
 * memory, or of disk, while its server goes on. */
static bool can_be_held(struct ls_engine *e, struct ls_submission *s)
{
    enum ls_rc rc = engine_disk_full_admits(e, s->size) ? LS_OK : LS_E_NOSPC;
    struct blob *copy = NULL;

    if (rc == LS_OK && is_big(e, s->size)) {
        rc = engine_blob_reserve((size_t)s->size, &copy);
    }
    s->copy = copy;
    if (rc == LS_E_NOSPC) {
        ls_warn("A write-set of %llu MiB is refused: it does not fit on the disk of the write-set "
                "log. Its transaction is rolled back. Free disk space, or split the transaction",
                (unsigned long long)(s->size >> 20 > 0 ? s->size >> 20 : 1));
    } else if (rc != LS_OK) {
        ls_warn("A write-set of %llu MiB is refused: there is no memory to send it. Its "
                "transaction is rolled back. Free memory, or split the transaction",
                (unsigned long long)(s->size >> 20));
    }
    return rc == LS_OK;
}

static void wait_for_capacity(struct ls_engine *e, uint64_t size)
{
    if (is_big(e, size)) {
        e->submit.big_waiters++;
        ls_cond_wait(&e->submit.big_capacity, &e->mutex);
        e->submit.big_waiters--;
    } else {
        e->submit.small_waiters++;
        ls_cond_wait(&e->submit.capacity, &e->mutex);
        e->submit.small_waiters--;
        e->submit.waking = false;
    }
}

enum ls_rc ls_engine_submit(struct ls_engine *e, struct ls_submission *s,
                            bool (*cancelled)(struct ls_submission *s), bool no_wait)
{
    enum ls_rc rc = LS_E_BUSY;
    bool wake = false;

    LS_ASSERT(s->rejected != NULL && s->piece_count <= 4 && s->size <= UINT32_MAX);
    const uint64_t size = s->size;
    engine_disk_full_count(e, size, true); /* until it is reserved: other clients check too */
    if (!can_be_held(e, s)) {
        rc = LS_E_TOOBIG;
    }
    while (rc == LS_E_BUSY) {
        unsigned kick = atomic_load(&e->submit.kick);
        bool gone = cancelled != NULL && cancelled(s);
        ls_mutex_lock(&e->mutex);
        if (gone) {
            rc = LS_E_INTERRUPTED;
        } else if (!e->open || e->unseen_losses > 0) {
            rc = LS_E_NOT_PRIMARY;
        } else if (no_wait || has_capacity(e, s->size)) {
            reserve(e, s->size);
            engine_disk_full_count(e, size, false);
            if (s->copy != NULL) {
                s->state = SUB_BUSY;
                ls_mutex_unlock(&e->mutex);
                prepare_big(s);
                ls_mutex_lock(&e->mutex);
                not_busy(e);
            }
            wake = enqueue(e, s);
            rc = LS_OK;
        } else if (kick == atomic_load(&e->submit.kick)) {
            wait_for_capacity(e, s->size);
        }
        if (rc != LS_E_BUSY) {
            wake_small(e);
        }
        ls_mutex_unlock(&e->mutex);
    }
    if (rc != LS_OK) {
        engine_disk_full_count(e, size, false);
        engine_blob_free(s->copy);
        s->copy = NULL;
    }
    if (wake) {
        engine_wake_loop(e);
    }
    return rc;
}

void ls_engine_submit_kick(struct ls_engine *e)
{
    ls_mutex_lock(&e->mutex);
    atomic_fetch_add(&e->submit.kick, 1);
    engine_submit_wake_all(e);
    ls_mutex_unlock(&e->mutex);
}

enum ls_rc ls_engine_submit_control(struct ls_engine *e, uint8_t entry_type, const void *data,
                                    size_t size)
{
    struct ls_piece piece = {.data = data, .len = size};
    struct control_submission *c;
    bool open;
    bool wake = false;

    if (size > UINT32_MAX) {
        return LS_E_TOOBIG;
    }
    c = calloc(1, sizeof(*c));
    if (c == NULL || (c->blob = engine_blob_create(&piece, 1, size)) == NULL) {
        free(c);
        return LS_E_NOMEM;
    }
    c->sub.entry_type = entry_type;
    c->sub.size = size;
    c->sub.user = c; /* marks it as a control entry, with rejected NULL */
    ls_mutex_lock(&e->mutex);
    open = e->open;
    if (open) {
        reserve(e, size);
        wake = enqueue(e, &c->sub);
    }
    ls_mutex_unlock(&e->mutex);
    if (!open) {
        engine_blob_free(c->blob);
        free(c);
        return LS_E_NOT_PRIMARY;
    }
    if (wake) {
        engine_wake_loop(e);
    }
    return LS_OK;
}

static void push_cancelled(struct ls_engine *e, uint64_t id)
{
    if (e->submit.cancelled_count == e->submit.cancelled_cap) {
        e->submit.cancelled_cap = e->submit.cancelled_cap == 0 ? 16 : 2 * e->submit.cancelled_cap;
        e->submit.cancelled = ls_resize(e->submit.cancelled,
                                        e->submit.cancelled_cap * sizeof(e->submit.cancelled[0]));
    }
    e->submit.cancelled[e->submit.cancelled_count++] = id;
}

/* Under mutex, while no thread reads the pieces: the slot continues without the submission. */
static void detach(struct ls_engine *e, struct ls_submission *s)
{
    struct slot *slot = engine_submit_find_slot(e, s->id);

    LS_ASSERT(slot != NULL && slot->sub == s);
    if (!slot->committed) {
        if (slot->blob == NULL) {
            slot->blob = engine_blob_create(s->pieces, s->piece_count, s->size);
            LS_ASSERT(slot->blob != NULL); /* the core may ask for the bytes again */
        }
        push_cancelled(e, s->id);
    }
    slot->sub = NULL;
    s->state = SUB_SETTLED;
}

enum ls_rc ls_engine_submit_state(struct ls_engine *e, enum ls_node_state state, bool desynced,
                                  int64_t seqno)
{
    uint8_t buf[64];
    struct ls_writer w = ls_writer_init(buf, sizeof(buf));
    struct ls_member_state s = {
        .id = e->stats.id, /* as it was created */
        .incarnation = e->stats.incarnation,
        .state = (uint8_t)state,
        .desynced = desynced,
        .seqno = seqno,
    };
    bool fits = ls_member_state_encode(&s, &w);

    LS_ASSERT(fits);
    return ls_engine_submit_control(e, LS_ENTRY_STATE, buf, (size_t)(w.pos - buf));
}

/* Under mutex: out of the queue without having been sent. */
static void settle_queued(struct ls_engine *e, struct ls_submission *s)
{
    dequeue(e, s);
    pending_done(e, s->size);
    s->state = SUB_SETTLED;
}

bool ls_engine_submit_withdraw(struct ls_engine *e, struct ls_submission *s)
{
    ls_mutex_lock(&e->mutex);
    bool untouched = s->state == SUB_QUEUED && s->copy == NULL;
    if (untouched) {
        settle_queued(e, s);
    }
    ls_mutex_unlock(&e->mutex);
    return untouched;
}

bool ls_engine_submit_forget(struct ls_engine *e, struct ls_submission *s)
{
    bool forgotten = true;
    struct blob *copy = NULL;

    ls_mutex_lock(&e->mutex);
    for (;;) {
        struct slot *slot = s->state == SUB_ORDERING ? engine_submit_find_slot(e, s->id) : NULL;
        if (s->state != SUB_BUSY && (slot == NULL || !slot->busy)) {
            break;
        }
        e->submit.idle_waiters++;
        ls_cond_wait(&e->submit.idle, &e->mutex);
        e->submit.idle_waiters--;
    }
    if (s->state == SUB_QUEUED) {
        settle_queued(e, s);
        copy = s->copy;
    } else if (s->state == SUB_ORDERING) {
        detach(e, s);
    } else {
        forgotten = false;
    }
    ls_mutex_unlock(&e->mutex);
    engine_blob_free(copy);
    if (forgotten) {
        engine_wake_loop(e);
    }
    return forgotten;
}

/* ---- loop thread ---- */

/* Takes the next submission from the queue, makes it BUSY and returns its id. NULL if no window has
 * capacity for any. Submissions behind a big one that must wait overtake it. */
static struct ls_submission *take_one(struct ls_engine *e, uint64_t *id)
{
    struct ls_submission *s;

    ls_mutex_lock(&e->mutex);
    s = e->submit.queue;
    while (s != NULL && (*id = ls_core_next_id(e->core, s->entry_type, s->size)) == 0) {
        s = s->next;
    }
    if (s != NULL) {
        dequeue(e, s);
        s->state = SUB_BUSY;
    }
    ls_mutex_unlock(&e->mutex);
    return s;
}

static void feed(struct ls_engine *e, struct ls_submission *s, uint64_t id)
{
    struct control_submission *control = s->rejected == NULL ? s->user : NULL;
    struct ls_event ev = {.type = LS_EV_SUBMIT};
    struct slot *slot;

    ev.u.submit.id = id;
    ev.u.submit.entry_type = s->entry_type;
    ev.u.submit.early = s->early;
    ev.u.submit.size = (uint32_t)s->size;
    if (control != NULL) {
        ev.u.submit.payload = control->blob->bytes;
        ev.u.submit.payload_hash = ls_hash64(control->blob->bytes, control->blob->size);
    } else if (s->copy != NULL) {
        ev.u.submit.payload_hash = s->hash;
    } else {
        if (s->before_send != NULL) {
            s->before_send(s);
        }
        ev.u.submit.payload_hash = ls_hash64_pieces(s->pieces, s->piece_count);
    }
    ls_mutex_lock(&e->mutex);
    slot = slot_add(e, id);
    slot->entry_type = s->entry_type;
    slot->size = s->size;
    slot->hash = ev.u.submit.payload_hash;
    slot->sent_us = ls_clock_us();
    if (control != NULL) {
        slot->blob = control->blob;
    } else {
        slot->sub = s;
        slot->blob = s->copy;
        s->id = id;
        s->state = SUB_ORDERING;
    }
    not_busy(e);
    ls_mutex_unlock(&e->mutex);
    free(control);
    engine_step(e, &ev);
}

/* What is still in the queue was never sent. */
static void reject_queue(struct ls_engine *e)
{
    for (;;) {
        struct ls_submission *s;

        ls_mutex_lock(&e->mutex);
        s = e->submit.queue;
        if (s != NULL) {
            settle_queued(e, s);
        }
        ls_mutex_unlock(&e->mutex);
        if (s == NULL) {
            return;
        }
        if (s->rejected == NULL) {
            struct control_submission *control = s->user;
            engine_blob_unref(e, control->blob);
            free(control);
        } else {
            engine_blob_unref(e, s->copy);
            s->rejected(s, LS_E_NOT_PRIMARY);
        }
    }
}

void engine_submit_take_queue(struct ls_engine *e)
{
    struct ls_submission *s;
    uint64_t id;

    if (e->left) {
        reject_queue(e); /* a big one may come as late as that */
        return;
    }
    while (!e->left && (s = take_one(e, &id)) != NULL) {
        feed(e, s, id);
    }
}

size_t engine_submit_acquire_pieces(struct ls_engine *e, uint64_t id, uint64_t hash,
                                    struct ls_piece pieces[4])
{
    struct slot *slot;
    size_t count = 0;

    ls_mutex_lock(&e->mutex);
    slot = engine_submit_find_slot(e, id);
    if (slot != NULL && slot->hash == hash && !slot->committed) {
        LS_ASSERT(!slot->busy);
        if (slot->blob != NULL) {
            pieces[0] = (struct ls_piece){.data = slot->blob->bytes, .len = slot->blob->size};
            count = 1;
        } else if (slot->sub != NULL) {
            count = slot->sub->piece_count;
            memcpy(pieces, slot->sub->pieces, count * sizeof(pieces[0]));
        }
        slot->busy = count > 0;
    }
    ls_mutex_unlock(&e->mutex);
    return count;
}

void engine_submit_release_pieces(struct ls_engine *e, uint64_t id)
{
    struct slot *slot;

    ls_mutex_lock(&e->mutex);
    slot = engine_submit_find_slot(e, id);
    LS_ASSERT(slot != NULL && slot->busy);
    slot->busy = false;
    not_busy(e);
    ls_mutex_unlock(&e->mutex);
}

bool engine_submit_has_payload(struct ls_engine *e, const struct ls_entry *entry)
{
    struct slot *slot;
    bool has;

    if (!ls_uuid_equal(&entry->sub.origin, &e->identity.id)) {
        return engine_bulk_recv_find(e, &entry->sub, entry->size, entry->payload_hash) != NULL;
    }
    ls_mutex_lock(&e->mutex);
    slot = entry->sub.incarnation == e->identity.incarnation
               ? engine_submit_find_slot(e, entry->sub.id)
               : NULL;
    has = slot != NULL && !slot->committed && slot->hash == entry->payload_hash &&
          slot->size == entry->size;
    ls_mutex_unlock(&e->mutex);
    return has;
}

struct blob *engine_submit_own_blob(struct ls_engine *e, uint64_t id, uint64_t *hash)
{
    struct ls_piece pieces[4];
    struct blob *made = NULL, *blob = NULL;
    struct slot *slot;
    size_t count = 0;
    bool copy;

    ls_mutex_lock(&e->mutex);
    slot = engine_submit_find_slot(e, id);
    copy = slot != NULL && !slot->committed && slot->blob == NULL;
    if (copy) {
        count = slot->sub->piece_count;
        memcpy(pieces, slot->sub->pieces, count * sizeof(pieces[0]));
        slot->busy = true;
    }
    ls_mutex_unlock(&e->mutex);
    if (copy) {
        /* The slot stays valid: only this thread removes slots in flight. */
        made = engine_blob_create(pieces, count, (size_t)slot->size);
        engine_submit_release_pieces(e, id);
    }
    ls_mutex_lock(&e->mutex);
    slot = engine_submit_find_slot(e, id);
    if (slot != NULL && !slot->committed) {
        if (slot->blob == NULL) {
            slot->blob = made;
            made = NULL;
        }
        blob = slot->blob;
        *hash = slot->hash;
    }
    if (blob != NULL) {
        blob->refs++;
    }
    ls_mutex_unlock(&e->mutex);
    engine_blob_free(made);
    return blob;
}

void engine_submit_committed(struct ls_engine *e, uint64_t id)
{
    struct blob *b = NULL;
    struct slot *slot;

    ls_mutex_lock(&e->mutex);
    slot = engine_submit_find_slot(e, id);
    if (slot != NULL && !slot->committed) {
        engine_stats_add_latency(&e->latency, (double)(e->now_us - slot->sent_us) / 1e6, e->now_us);
        pending_done(e, slot->size);
        b = slot->blob;
        slot->blob = NULL;
        slot->committed = true;
        if (slot->sub == NULL) {
            slot_remove(e, slot);
        }
    }
    ls_mutex_unlock(&e->mutex);
    engine_blob_unref(e, b);
}

/* Removes a slot and notifies its waiter, if any. */
static void settle(struct ls_engine *e, uint64_t id, enum ls_rc rc)
{
    struct ls_submission *s = NULL;
    struct blob *b = NULL;
    struct slot *slot;

    ls_mutex_lock(&e->mutex);
    slot = engine_submit_find_slot(e, id);
    if (slot != NULL) {
        if (!slot->committed) {
            pending_done(e, slot->size);
        }
        s = slot->sub;
        b = slot_remove(e, slot);
        if (s != NULL) {
            s->state = SUB_SETTLED;
        }
    }
    ls_mutex_unlock(&e->mutex);
    engine_blob_unref(e, b);
    if (s != NULL) {
        s->rejected(s, rc);
    }
}

void engine_submit_rejected(struct ls_engine *e, uint64_t id)
{
    settle(e, id, LS_E_NOT_PRIMARY);
}

/* An id of the bucket that is to be settled; 0: none. */
static uint64_t pick_lost(struct ls_engine *e, size_t bucket, bool committed_too)
{
    uint64_t id = 0;

    ls_mutex_lock(&e->mutex);
    for (struct slot *s = e->submit.slots[bucket]; s != NULL && id == 0; s = s->next) {
        if (committed_too || !s->committed) {
            id = s->id;
        }
    }
    ls_mutex_unlock(&e->mutex);
    return id;
}

void engine_submit_fail_all(struct ls_engine *e, bool committed_too)
{
    uint64_t id;

    reject_queue(e);
    for (size_t i = 0; i < SLOT_BUCKETS; i++) {
        while ((id = pick_lost(e, i, committed_too)) != 0) {
            settle(e, id, LS_E_UNKNOWN);
        }
    }
}

void engine_submit_destroy(struct ls_engine *e)
{
    struct slot *next;

    for (struct slot *s = e->submit.free_slots; s != NULL; s = next) {
        next = s->next;
        free(s);
    }
}

/* Consumer thread: the entry of this submission is handed out. */
struct ls_submission *engine_submit_take_own(struct ls_engine *e, uint64_t id)
{
    struct ls_submission *s = NULL;
    struct slot *slot;

    ls_mutex_lock(&e->mutex);
    slot = engine_submit_find_slot(e, id);
    if (slot != NULL && slot->committed) {
        s = slot->sub;
        slot_remove(e, slot);
        if (s != NULL) {
            s->state = SUB_SETTLED;
        }
    }
    ls_mutex_unlock(&e->mutex);
    return s;
}
