/* A ring of bits for the seqnos that passed early, and slots on which waiters sleep. */
#include "plugin/provider/order/monitor.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"

#include <stdlib.h>
#include <string.h>

#define RING_BITS_MIN 4096u
/* More numbers than this between the lowest open one and the highest passed one can only be a bug:
 * the submissions and appliers that could be open are counted in thousands. */
constexpr uint64_t RING_BITS_MAX = UINT64_C(1) << 34;

static struct ls_monitor_slot *slot_of(struct ls_monitor *o, int64_t number)
{
    return &o->slots[(uint64_t)number % LS_MONITOR_SLOTS];
}

static uint64_t *ring_alloc(uint64_t bits)
{
    return ls_alloc_array(bits / 64, sizeof(uint64_t));
}

static bool ring_get(const struct ls_monitor *o, int64_t number)
{
    uint64_t bit = (uint64_t)number & (o->ring_bits - 1);
    return (o->passed[bit / 64] >> (bit % 64)) & 1;
}

static void ring_put(struct ls_monitor *o, int64_t number, bool on)
{
    uint64_t bit = (uint64_t)number & (o->ring_bits - 1);
    uint64_t mask = UINT64_C(1) << (bit % 64);
    o->passed[bit / 64] = on ? o->passed[bit / 64] | mask : o->passed[bit / 64] & ~mask;
}

/* Numbers position+1 .. number must have a bit each. */
static void ring_grow(struct ls_monitor *o, int64_t position, int64_t number)
{
    uint64_t *old = o->passed;
    uint64_t old_bits = o->ring_bits;
    uint64_t bits = old_bits;

    while ((uint64_t)(number - position) > bits) {
        bits *= 2;
        LS_ASSERT(bits <= RING_BITS_MAX);
    }
    o->passed = ring_alloc(bits);
    o->ring_bits = bits;
    for (int64_t n = position + 1; n <= o->highest; n++) {
        uint64_t bit = (uint64_t)n & (old_bits - 1);
        if ((old[bit / 64] >> (bit % 64)) & 1) {
            ring_put(o, n, true);
        }
    }
    free(old);
}

void ls_monitor_init(struct ls_monitor *o, int64_t position)
{
    memset(o, 0, sizeof(*o));
    ls_mutex_init(&o->lock);
    for (int i = 0; i < LS_MONITOR_SLOTS; i++) {
        ls_cond_init(&o->slots[i].cond);
    }
    o->ring_bits = RING_BITS_MIN;
    o->passed = ring_alloc(o->ring_bits);
    o->highest = position;
    atomic_store(&o->position, position);
}

void ls_monitor_destroy(struct ls_monitor *o)
{
    for (int i = 0; i < LS_MONITOR_SLOTS; i++) {
        LS_ASSERT(o->slots[i].waiters == 0);
        ls_cond_destroy(&o->slots[i].cond);
    }
    ls_mutex_destroy(&o->lock);
    free(o->passed);
    o->passed = NULL;
}

bool ls_monitor_has_waiters(struct ls_monitor *o)
{
    bool found = false;

    ls_mutex_lock(&o->lock);
    for (int i = 0; i < LS_MONITOR_SLOTS && !found; i++) {
        found = o->slots[i].waiters > 0;
    }
    ls_mutex_unlock(&o->lock);
    return found;
}

static void wake_slot(struct ls_monitor_slot *s)
{
    if (s->waiters > 0) {
        ls_cond_broadcast(&s->cond);
    }
}

void ls_monitor_reset(struct ls_monitor *o, int64_t position)
{
    ls_mutex_lock(&o->lock);
    memset(o->passed, 0, o->ring_bits / 8);
    o->highest = position;
    atomic_store(&o->position, position);
    for (int i = 0; i < LS_MONITOR_SLOTS; i++) {
        wake_slot(&o->slots[i]);
    }
    ls_mutex_unlock(&o->lock);
}

int64_t ls_monitor_position(const struct ls_monitor *o)
{
    return atomic_load(&o->position);
}

bool ls_monitor_pass(struct ls_monitor *o, int64_t number)
{
    ls_mutex_lock(&o->lock);
    int64_t before = atomic_load_explicit(&o->position, memory_order_relaxed);
    int64_t now = before;

    LS_ASSERT(number > before);
    if (number > o->highest) {
        if ((uint64_t)(number - before) > o->ring_bits) {
            ring_grow(o, before, number);
        }
        o->highest = number;
    }
    o->passes++;
    o->window_sum += (uint64_t)(o->highest - before);
    if (number == before + 1) {
        now = number;
        while (now < o->highest && ring_get(o, now + 1)) {
            ring_put(o, ++now, false);
        }
        atomic_store(&o->position, now);
    } else {
        LS_ASSERT(!ring_get(o, number));
        ring_put(o, number, true);
        o->out_of_order++;
    }
    bool awaited = now > before && slot_of(o, now)->waiters > 0;
    ls_mutex_unlock(&o->lock);
    /* Broadcast after the unlock, because a woken thread needs the lock at once. Without waiters a
     * broadcast only reads one word. */
    for (int64_t n = now; n > before && n > now - LS_MONITOR_SLOTS; n--) {
        ls_cond_broadcast(&slot_of(o, n)->cond);
    }
    return awaited;
}

enum ls_rc ls_monitor_wait(struct ls_monitor *o, int64_t number, int64_t deadline_us,
                           ls_monitor_cancel cancel, void *arg)
{
    enum ls_rc rc = LS_OK;
    struct ls_monitor_slot *s = slot_of(o, number);

    if (ls_monitor_position(o) >= number) {
        return LS_OK;
    }
    ls_mutex_lock(&o->lock);
    s->waiters++;
    while (ls_monitor_position(o) < number) {
        if (cancel != NULL && cancel(arg)) {
            rc = LS_E_INTERRUPTED;
            break;
        }
        if (deadline_us < 0) {
            ls_cond_wait(&s->cond, &o->lock);
        } else if (!ls_cond_wait_until(&s->cond, &o->lock, deadline_us) &&
                   ls_monitor_position(o) < number) {
            rc = LS_E_TIMEOUT;
            break;
        }
    }
    s->waiters--;
    ls_mutex_unlock(&o->lock);
    return rc;
}

void ls_monitor_await(struct ls_monitor *o, int64_t number)
{
    enum ls_rc rc = ls_monitor_wait(o, number, -1, NULL, NULL);

    LS_ASSERT(rc == LS_OK);
}

void ls_monitor_kick(struct ls_monitor *o, int64_t number)
{
    ls_mutex_lock(&o->lock);
    wake_slot(slot_of(o, number));
    ls_mutex_unlock(&o->lock);
}

void ls_monitor_kick_all(struct ls_monitor *o)
{
    ls_mutex_lock(&o->lock);
    for (int i = 0; i < LS_MONITOR_SLOTS; i++) {
        wake_slot(&o->slots[i]);
    }
    ls_mutex_unlock(&o->lock);
}

void ls_monitor_reset_stats(struct ls_monitor *o)
{
    ls_mutex_lock(&o->lock);
    o->passes = 0;
    o->out_of_order = 0;
    o->window_sum = 0;
    ls_mutex_unlock(&o->lock);
}
