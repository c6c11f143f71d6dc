/* An order monitor: which seqnos have passed, and waiting for them.
 *
 * The provider has two: the commit order (a seqno passes when it leaves the commit critical
 * section) and the apply order (a seqno passes when its changes are visible). Seqnos may pass in
 * any order; the position is the highest one up to which all have passed.
 *
 *   commit order   enter(n) = wait(n - 1)            leave(n) = pass(n)
 *   apply order    start when depends_on is reached  done     = pass(n)
 *
 * Every seqno passes exactly once. A waiter sleeps on the slot of the seqno that it waits for, and
 * only the slots that the position moved over are woken. */
#ifndef LS_PROVIDER_ORDER_MONITOR_H
#define LS_PROVIDER_ORDER_MONITOR_H

#include "wsrep/base/error.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdint.h>

#define LS_MONITOR_SLOTS 1024 /* more than there are clients, or each number wakes several */

struct ls_monitor_slot {
    ls_cond cond;
    uint32_t waiters;
};

struct ls_monitor {
    ls_mutex lock;
    _Atomic int64_t position;
    uint64_t *passed;   /* ring of bits for the numbers above the position */
    uint64_t ring_bits; /* its size, a power of two */
    int64_t highest;    /* highest number that passed */
    /* for the status variables, since the last reset */
    uint64_t passes;
    uint64_t out_of_order; /* passed while a lower one had not */
    uint64_t window_sum;   /* of highest - position at each pass */
    struct ls_monitor_slot slots[LS_MONITOR_SLOTS];
};

/* Asked with the monitor's lock held: must be quick and take no lock that is held while one calls
 * into the monitor. */
typedef bool (*ls_monitor_cancel)(void *arg);

void ls_monitor_init(struct ls_monitor *o, int64_t position);
/* No thread may wait on it. */
void ls_monitor_destroy(struct ls_monitor *o);
bool ls_monitor_has_waiters(struct ls_monitor *o);

/* A new start: everything at or below position counts as passed. No seqno may be in flight. */
void ls_monitor_reset(struct ls_monitor *o, int64_t position);

/* The highest number up to which all have passed. */
int64_t ls_monitor_position(const struct ls_monitor *o);

/* True if a thread was waiting for the new position. */
bool ls_monitor_pass(struct ls_monitor *o, int64_t number);

/* Until position >= number. deadline_us < 0: for ever. cancel may be NULL; it is asked at the start
 * and after each ls_monitor_kick(). LS_OK, LS_E_TIMEOUT or LS_E_INTERRUPTED. A number already
 * reached is LS_OK whatever cancel would say. */
enum ls_rc ls_monitor_wait(struct ls_monitor *o, int64_t number, int64_t deadline_us,
                           ls_monitor_cancel cancel, void *arg);
/* Waits until position >= number, without a deadline, and cannot be cancelled. */
void ls_monitor_await(struct ls_monitor *o, int64_t number);

/* Makes the threads that wait for this number call their cancel function. */
void ls_monitor_kick(struct ls_monitor *o, int64_t number);
void ls_monitor_kick_all(struct ls_monitor *o);

void ls_monitor_reset_stats(struct ls_monitor *o);

#endif
