/* The apply queue's blocks of items, and which applier is woken when. */
#include "plugin/provider/order/queue.h"

#include "plugin/provider/order/overflow.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

#define BLOCK_ITEMS 512u
#define REFILL_ITEMS 64u
/* Applying a small write-set takes less time than waking another thread, which would then wait for
 * its turn in the commit order. So a busy applier takes the next ones too, unless they exceed these
 * limits. */
#define ALONE_ITEMS 12u /* a good deal less than gcs.fc_limit */
constexpr int64_t ALONE_US = 500;
/* On a node that is short of CPU, every item is soon that old. Appliers on more than half of the
 * CPUs then only hand the commit order to each other, so the limits for them are these. */
#define SAVING_ITEMS 64u
constexpr int64_t SAVING_US = 20'000;
/* Appliers that wait for the disk do gain from each other. */
constexpr uint64_t DISK_SHARE_MAX = LS_QUEUE_SHARE_WHOLE / 8;
#define DISK_SHARE_ITEMS 32u /* the last so many weigh most */

struct ls_item_block {
    struct ls_item_block *next;
    struct ls_item items[BLOCK_ITEMS];
};

struct ls_handed {
    struct ls_handed *next;
    struct ls_item item;
};

static struct ls_item_block *block_new(void)
{
    struct ls_item_block *b = ls_alloc_raw(sizeof(*b));
    b->next = NULL;
    return b;
}

void ls_queue_init(struct ls_queue *q)
{
    memset(q, 0, sizeof(*q));
    ls_mutex_init(&q->lock);
    ls_cond_init(&q->cond);
    q->first = q->last = block_new();
    q->closed = true;
    q->cpus = ls_thread_cpu_count();
    atomic_store(&q->first_handed, INT64_MAX);
}

void ls_queue_destroy(struct ls_queue *q)
{
    LS_ASSERT(q->head == q->tail && q->handed == NULL);
    ls_overflow_destroy(q->overflow);
    free(q->first);
    ls_cond_destroy(&q->cond);
    ls_mutex_destroy(&q->lock);
}

void ls_queue_reopen(struct ls_queue *q, const char *dir)
{
    ls_overflow_destroy(q->overflow);
    ls_mutex_lock(&q->lock);
    LS_ASSERT(q->far == 0);
    q->overflow = ls_overflow_create(dir);
    q->refilling = false;
    q->blocked = false;
    q->closed = false;
    ls_mutex_unlock(&q->lock);
}

static void sample(struct ls_queue *q)
{
    uint64_t length = q->tail - q->head + q->far;
    q->sum += length;
    q->samples++;
    q->max = length > q->max ? length : q->max;
    q->min = length < q->min ? length : q->min;
}

static bool needs_refill(const struct ls_queue *q)
{
    return q->far > 0 && !q->refilling && q->tail - q->head < REFILL_ITEMS;
}

static bool has_enough_appliers(const struct ls_queue *q)
{
    return atomic_load(&q->saves_cpu) && atomic_load(&q->busy) >= q->cpus / 2 &&
           atomic_load(&q->disk_share) < DISK_SHARE_MAX;
}

static bool needs_another(const struct ls_queue *q)
{
    const struct ls_item *next = &q->first->items[q->head % BLOCK_ITEMS];

    if (q->head == q->tail && q->far > 0) {
        return false; /* a handed item may belong behind those of the overflow */
    }
    if (q->handed != NULL) {
        return true;
    }
    if (q->head == q->tail) {
        return false;
    }
    if (atomic_load(&q->busy) == 0 || ls_item_is_barrier(next)) {
        return true;
    }
    const bool saves = has_enough_appliers(q);
    return ls_clock_us() - next->put_us >= (saves ? SAVING_US : ALONE_US) ||
           q->tail - q->head >= (saves ? SAVING_ITEMS : ALONE_ITEMS);
}

/* Unlocks. One sleeper is woken at a time, and wakes the next when it leaves too much behind. */
static void release(struct ls_queue *q)
{
    bool wake =
        q->sleepers > 0 && !q->waking && !q->blocked && (needs_refill(q) || needs_another(q));

    q->waking = q->waking || wake;
    ls_mutex_unlock(&q->lock);
    if (wake) {
        ls_cond_signal(&q->cond);
    }
}

static void note_length(struct ls_queue *q)
{
    atomic_store(&q->length, q->tail - q->head + q->far + q->handed_count);
}

static void append(struct ls_queue *q, const struct ls_item *item, int64_t put_us)
{
    q->last->items[q->tail % BLOCK_ITEMS] = *item;
    q->last->items[q->tail % BLOCK_ITEMS].put_us = put_us;
    if (++q->tail % BLOCK_ITEMS == 0) {
        q->last = q->last->next = block_new();
    }
}

/* The lock is held, except while the overflow takes the item. */
static void put(struct ls_queue *q, const struct ls_item *item)
{
    LS_ASSERT(!q->closed);
    sample(q);
    if (q->far == 0 && q->tail - q->head < LS_QUEUE_NEAR_ITEMS) {
        append(q, item, ls_clock_us());
    } else {
        ls_mutex_unlock(&q->lock);
        ls_overflow_push(q->overflow, item);
        ls_mutex_lock(&q->lock);
        q->far++;
    }
    note_length(q);
}

void ls_queue_put(struct ls_queue *q, const struct ls_item *item)
{
    ls_mutex_lock(&q->lock);
    put(q, item);
    release(q);
}

/* An applier that is woken now would take this thread's CPU, for a group of one. */
void ls_queue_put_one_of_many(struct ls_queue *q, const struct ls_item *item)
{
    ls_mutex_lock(&q->lock);
    put(q, item);
    if (atomic_load(&q->saves_cpu)) {
        ls_mutex_unlock(&q->lock);
    } else {
        release(q);
    }
}

bool ls_queue_hand(struct ls_queue *q, const struct ls_item *item)
{
    struct ls_handed *h = ls_alloc_raw(sizeof(*h));
    struct ls_handed **link = &q->handed;

    h->item = *item;
    ls_mutex_lock(&q->lock);
    bool open = !q->closed;
    if (open) {
        while (*link != NULL && (*link)->item.seqno < item->seqno) {
            link = &(*link)->next;
        }
        h->next = *link;
        *link = h;
        atomic_store(&q->first_handed, q->handed->item.seqno);
        q->handed_count++;
        note_length(q);
    }
    release(q);
    if (!open) {
        free(h);
    }
    return open;
}

static bool take_handed(struct ls_queue *q, int64_t upto, struct ls_item *item)
{
    struct ls_handed *h = q->handed;

    if (h == NULL || h->item.seqno > upto) {
        return false;
    }
    *item = h->item;
    q->handed = h->next;
    atomic_store(&q->first_handed, h->next != NULL ? h->next->item.seqno : INT64_MAX);
    free(h);
    q->handed_count--;
    note_length(q);
    return true;
}

bool ls_queue_take_handed(struct ls_queue *q, int64_t upto, struct ls_item *item)
{
    ls_mutex_lock(&q->lock);
    bool got = take_handed(q, upto, item);
    ls_mutex_unlock(&q->lock);
    return got;
}

/* The seqno of the head item. A handed item up to it goes first, since the head may wait for it. */
static int64_t before_head(const struct ls_queue *q)
{
    return q->head != q->tail ? q->first->items[q->head % BLOCK_ITEMS].seqno : INT64_MAX;
}

static void take_next(struct ls_queue *q, struct ls_item *item)
{
    if (take_handed(q, before_head(q), item)) {
        return;
    }
    *item = q->first->items[q->head % BLOCK_ITEMS];
    if (++q->head % BLOCK_ITEMS == 0) {
        struct ls_item_block *done = q->first;
        q->first = done->next;
        free(done);
    }
    note_length(q);
}

/* Moves the next items from the overflow to the blocks. Unlocks meanwhile. After a failure
 * `refilling` stays set, so that nothing passes the items that are lost. */
static void refill(struct ls_queue *q)
{
    struct ls_item items[REFILL_ITEMS];
    size_t wanted = q->far < REFILL_ITEMS ? (size_t)q->far : REFILL_ITEMS;
    size_t count = 0;

    q->refilling = true;
    ls_mutex_unlock(&q->lock);
    while (count < wanted && ls_overflow_pop(q->overflow, &items[count])) {
        count++;
    }
    ls_mutex_lock(&q->lock);
    for (size_t i = 0; i < count; i++) {
        append(q, &items[i], 0);
    }
    q->far -= count;
    q->refilling = count < wanted;
    if (count < wanted) {
        append(q, &(struct ls_item){.type = LS_ITEM_LOST}, 0);
    }
}

bool ls_queue_take(struct ls_queue *q, struct ls_item *item)
{
    bool got;

    ls_mutex_lock(&q->lock);
    while (!q->closed && (q->blocked || needs_refill(q) || !needs_another(q))) {
        if (!q->blocked && needs_refill(q)) {
            refill(q);
            continue;
        }
        q->sleepers++;
        ls_cond_wait(&q->cond, &q->lock);
        q->sleepers--;
        q->waking = false;
    }
    got = !q->closed;
    if (got) {
        take_next(q, item);
        q->blocked = ls_item_is_barrier(item);
        atomic_fetch_add(&q->busy, 1);
    }
    release(q);
    return got;
}

bool ls_queue_take_following(struct ls_queue *q,
                             bool (*follows)(const void *ctx, const struct ls_item *next),
                             const void *ctx, struct ls_item *item)
{
    ls_mutex_lock(&q->lock);
    const struct ls_item *next = &q->first->items[q->head % BLOCK_ITEMS];
    const bool got = !q->closed && !q->blocked && q->handed == NULL && q->head != q->tail &&
                     !ls_item_is_barrier(next) && follows(ctx, next);
    if (got) {
        take_next(q, item);
    }
    ls_mutex_unlock(&q->lock);
    return got;
}

bool ls_queue_take_left(struct ls_queue *q, struct ls_item *item)
{
    bool got;

    ls_mutex_lock(&q->lock);
    got = q->head != q->tail || q->handed != NULL;
    q->far = 0;
    if (got) {
        take_next(q, item);
    }
    note_length(q);
    ls_mutex_unlock(&q->lock);
    return got || (q->overflow != NULL && ls_overflow_pop_left(q->overflow, item));
}

/* Updates disk_share with the item that this applier has done. Two appliers may overwrite each
 * other's update, which only loses a sample. */
static void note_disk_use(struct ls_queue *q)
{
    static thread_local uint64_t blocks_before;
    const uint64_t blocks = ls_thread_disk_blocks();
    const uint32_t share = atomic_load(&q->disk_share),
                   now = blocks != blocks_before ? LS_QUEUE_SHARE_WHOLE : 0;

    blocks_before = blocks;
    atomic_store(&q->disk_share, (share * (DISK_SHARE_ITEMS - 1) + now) / DISK_SHARE_ITEMS);
}

void ls_queue_save_cpu(struct ls_queue *q, bool on)
{
    atomic_store(&q->saves_cpu, on);
}

void ls_queue_done(struct ls_queue *q)
{
    if (atomic_load(&q->saves_cpu)) {
        note_disk_use(q);
    }
    atomic_fetch_sub(&q->busy, 1);
}

void ls_queue_look_again(struct ls_queue *q)
{
    if (ls_queue_length(q) > 0) {
        ls_mutex_lock(&q->lock);
        release(q);
    }
}

void ls_queue_unblock(struct ls_queue *q)
{
    ls_mutex_lock(&q->lock);
    LS_ASSERT(q->blocked || q->closed);
    q->blocked = false;
    release(q);
}

void ls_queue_close(struct ls_queue *q)
{
    ls_mutex_lock(&q->lock);
    q->closed = true;
    ls_cond_broadcast(&q->cond);
    ls_mutex_unlock(&q->lock);
}

uint64_t ls_queue_length(const struct ls_queue *q)
{
    return atomic_load(&q->length);
}

void ls_queue_reset_stats(struct ls_queue *q)
{
    ls_mutex_lock(&q->lock);
    q->max = q->min = q->tail - q->head + q->far;
    q->sum = q->samples = 0;
    ls_mutex_unlock(&q->lock);
}
