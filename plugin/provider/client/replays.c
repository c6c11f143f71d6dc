/* A replay is in this count before it leaves the server's, and until it is back there. */
#include "plugin/provider/client/replays.h"

#include "plugin/provider/mariadb/server/locks/victim.h"

#include "wsrep/os/clock.h"

constexpr int64_t ABORT_CHECK_US =
    5000; /* the replay may wait for a BF-aborted waiter to roll back */

void ls_replays_init(struct ls_replays *r)
{
    ls_mutex_init(&r->lock);
    ls_cond_init(&r->ended);
    atomic_store(&r->count, 0);
}

void ls_replays_destroy(struct ls_replays *r)
{
    ls_cond_destroy(&r->ended);
    ls_mutex_destroy(&r->lock);
}

void ls_replays_begin(struct ls_replays *r)
{
    if (ls_replayers_are_known()) {
        atomic_fetch_add(&r->count, 1);
        ls_replayers_hide();
    }
}

void ls_replays_end(struct ls_replays *r)
{
    if (ls_replayers_are_known()) {
        ls_replayers_show();
        ls_mutex_lock(&r->lock);
        atomic_fetch_sub(&r->count, 1);
        ls_cond_broadcast(&r->ended);
        ls_mutex_unlock(&r->lock);
    }
}

bool ls_replays_await(struct ls_replays *r)
{
    if (atomic_load(&r->count) == 0) {
        return true;
    }
    ls_mutex_lock(&r->lock);
    if (atomic_load(&r->count) > 0) {
        ls_cond_wait_until(&r->ended, &r->lock, ls_clock_us() + ABORT_CHECK_US);
    }
    ls_mutex_unlock(&r->lock);
    return atomic_load(&r->count) == 0;
}
