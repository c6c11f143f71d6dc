/* The apply queue: what the delivery thread has decided, for the appliers to do.
 *
 * Items are small, and payloads stay in the log, pinned. The first LS_QUEUE_NEAR_ITEMS are in
 * memory, and the rest in the overflow (overflow.h), so the delivery thread never waits for an
 * applier. One thread puts. Any number of threads take, strictly in order. A barrier item (view,
 * control event) is handed out alone: later items stay in the queue until it is done, and its taker
 * drains the apply order itself.
 *
 * A local statement that its connection has abandoned after it was ordered is *handed* to the
 * appliers outside this order. All of them may already be waiting for it, or for a seqno that it
 * blocks. So an applier that waits in the order also checks for handed items. */
#ifndef LS_PROVIDER_ORDER_QUEUE_H
#define LS_PROVIDER_ORDER_QUEUE_H

#include "plugin/provider/order/item.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdint.h>

#define LS_QUEUE_NEAR_ITEMS 4096u
#define LS_QUEUE_SHARE_WHOLE 4096u /* a disk_share of 100 % */

struct ls_item_block;
struct ls_handed;
struct ls_overflow;

struct ls_queue {
    ls_mutex lock;
    ls_cond cond;
    struct ls_item_block *first, *last; /* `first` has item head, `last` the place of item tail */
    uint64_t head;                      /* counts items ever taken */
    uint64_t tail;                      /* and ever put into the blocks */
    struct ls_overflow *overflow; /* never called under `lock`, because it waits for the disk */
    uint64_t far;                 /* items in it, or on their way from there to the blocks */
    bool refilling;               /* a taker moves some of them */
    _Atomic uint64_t length;
    struct ls_handed *handed; /* by seqno */
    uint32_t handed_count;
    _Atomic int64_t first_handed; /* INT64_MAX: none */
    uint32_t sleepers;
    _Atomic uint32_t busy; /* appliers that hold an item, and will return for the next */
    bool waking;           /* a sleeper was signalled and does not run yet */
    bool blocked;          /* a barrier item is being done */
    bool closed;
    unsigned cpus;
    atomic_bool saves_cpu;       /* see ls_queue_save_cpu() */
    _Atomic uint32_t disk_share; /* of the recent items for which an applier used the disk */
    /* for the status variables, since the last reset */
    uint64_t max, min, sum, samples;
};

void ls_queue_init(struct ls_queue *q);
/* Must be empty. */
void ls_queue_destroy(struct ls_queue *q);
/* Opens it while it is empty, also after a close. dir: for the overflow's file. */
void ls_queue_reopen(struct ls_queue *q, const char *dir);

void ls_queue_put(struct ls_queue *q, const struct ls_item *item);
/* Puts an item that others may follow at once. A node that is short of CPU wakes no applier for it,
 * so call ls_queue_look_again() after the last. */
void ls_queue_put_one_of_many(struct ls_queue *q, const struct ls_item *item);
/* Blocks until there is something that the busy appliers would not get to soon. False when the
 * queue was closed. Each item that one got ends with ls_queue_done(). */
bool ls_queue_take(struct ls_queue *q, struct ls_item *item);
void ls_queue_done(struct ls_queue *q);
/* For an applier that holds an item: takes the next one too if `follows`, which is called under the
 * lock, accepts it. It never waits, and wakes no applier: call ls_queue_look_again() after the
 * last. One ls_queue_done() ends them all. */
bool ls_queue_take_following(struct ls_queue *q,
                             bool (*follows)(const void *ctx, const struct ls_item *next),
                             const void *ctx, struct ls_item *item);
/* Called every few ms by one thread: wakes another applier for items that wait behind a slow
 * one. */
void ls_queue_look_again(struct ls_queue *q);
/* Tells the queue whether the node is short of CPU. It then wakes fewer appliers, unless they wait
 * for the disk. */
void ls_queue_save_cpu(struct ls_queue *q, bool on);
/* False when the queue is closed: no applier would take it. */
bool ls_queue_hand(struct ls_queue *q, const struct ls_item *item);
/* One that was handed over, not above upto. All that the queue had below that must have been taken.
 */
bool ls_queue_take_handed(struct ls_queue *q, int64_t upto, struct ls_item *item);
/* After a barrier item was done. */
void ls_queue_unblock(struct ls_queue *q);
/* Wakes all takers. The remaining items are not handed out. */
void ls_queue_close(struct ls_queue *q);
/* What is left when no applier takes any more, one by one, but for the APPLY items in the overflow,
 * which are dropped. False: nothing. */
bool ls_queue_take_left(struct ls_queue *q, struct ls_item *item);

uint64_t ls_queue_length(const struct ls_queue *q);
void ls_queue_reset_stats(struct ls_queue *q);

#endif
