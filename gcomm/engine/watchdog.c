/* A thread that watches the two threads which use the disk: the loop thread writes the log, the
 * sync thread makes it durable. A disk that does not respond returns no error, and the blocked
 * thread cannot report it. While the loop is stalled its published numbers are stale, so
 * engine_watchdog_check() overrides what the status says about the cluster. */
#include "gcomm/engine/watchdog.h"

#include "gcomm/engine/internal.h"
#include "gcomm/engine/sync.h"

#include <stdio.h>

constexpr int64_t CHECK_US = 200'000;
constexpr int64_t STALL_US = 1'000'000; /* a stall is logged, and the majority counts as unheard */
constexpr int64_t REPEAT_US = 10'000'000;

void engine_watchdog_turn(struct ls_engine *e)
{
    atomic_store_explicit(&e->watchdog.turn_us, ls_clock_us(), memory_order_relaxed);
}

void engine_watchdog_disk_begin(struct ls_engine *e)
{
    atomic_fetch_add_explicit(&e->watchdog.at_disk, 1, memory_order_relaxed);
}

void engine_watchdog_disk_end(struct ls_engine *e)
{
    atomic_fetch_sub_explicit(&e->watchdog.at_disk, 1, memory_order_relaxed);
}

static bool waits_for_disk(const struct ls_engine *e)
{
    return atomic_load_explicit(&e->watchdog.at_disk, memory_order_relaxed) > 0;
}

/* Time of the loop's last turn; 0: it does not run. */
static int64_t last_turn_us(const struct ls_engine *e)
{
    return atomic_load_explicit(&e->watchdog.turn_us, memory_order_relaxed);
}

/* `mutex` is held. */
void engine_watchdog_check(struct ls_engine *e, struct ls_engine_stats *out)
{
    int64_t turn_us = last_turn_us(e);
    int64_t stalled_us = turn_us != 0 ? ls_clock_us() - turn_us : 0;

    if (stalled_us < STALL_US) {
        if (atomic_load(&e->watchdog.sync_stalled) && atomic_load(&e->stream.limited)) {
            snprintf(out->stuck, sizeof(out->stuck),
                     "the disk of the write-set log has not completed a sync, so this node applies "
                     "nothing");
        }
        return;
    }
    out->majority = false;
    if (stalled_us >= e->params.suspect_us) {
        out->primary = false;
        out->stalled = true;
    }
    snprintf(out->stuck, sizeof(out->stuck), "%s for %.1f s, so this node does not replicate",
             waits_for_disk(e) ? "the disk of the write-set log has not completed a write"
                               : "the replication thread has been stalled",
             (double)stalled_us / 1e6);
}

/* ---- logging ---- */

static bool is_due(int64_t *logged_us, int64_t now_us)
{
    if (*logged_us != 0 && now_us - *logged_us < REPEAT_US) {
        return false;
    }
    *logged_us = now_us;
    return true;
}

static void check_loop(struct ls_engine *e, int64_t since_us, int64_t now_us)
{
    struct watchdog *w = &e->watchdog;

    if (since_us == 0 || now_us - since_us < STALL_US) {
        if (w->loop_logged_us != 0) {
            w->loop_logged_us = 0;
            ls_info("%s", w->disk_logged ? "The disk of the write-set log completes writes again"
                                         : "The replication thread runs again");
        }
        return;
    }
    if (!is_due(&w->loop_logged_us, now_us)) {
        return;
    }
    w->disk_logged = waits_for_disk(e);
    if (w->disk_logged) {
        ls_warn("The disk of the write-set log has not completed a write for %.1f s. This node is "
                "stalled; the cluster continues if the other nodes have quorum. The node rejoins "
                "automatically when the disk responds. Check the disk",
                (double)(now_us - since_us) / 1e6);
    } else {
        ls_warn("The replication thread has been stalled for %.1f s, and not by a disk write. This "
                "node does not replicate meanwhile. Check whether the machine is short of CPU time "
                "or memory",
                (double)(now_us - since_us) / 1e6);
    }
}

/* The cluster continues without this node's acknowledgements. The warning explains why commits stop
 * if one more node fails. */
static void check_sync(struct ls_engine *e, int64_t since_us, int64_t now_us)
{
    struct watchdog *w = &e->watchdog;

    atomic_store(&w->sync_stalled, since_us != 0 && now_us - since_us >= STALL_US);
    if (!atomic_load(&w->sync_stalled)) {
        if (w->sync_logged_us != 0) {
            w->sync_logged_us = 0;
            ls_info("The disk of the write-set log completes syncs again");
        }
        return;
    }
    if (is_due(&w->sync_logged_us, now_us)) {
        ls_warn("The disk of the write-set log has not completed a sync for %.1f s. This node "
                "acknowledges nothing meanwhile, so commits need a quorum of the other nodes. "
                "Check the disk",
                (double)(now_us - since_us) / 1e6);
    }
}

/* What began before this thread itself was stalled (SIGSTOP, no CPU) says nothing of the disk. */
static int64_t no_earlier(int64_t since_us, int64_t than_us)
{
    return since_us != 0 && since_us < than_us ? than_us : since_us;
}

static void *watchdog_thread(void *arg)
{
    struct ls_engine *e = arg;
    struct watchdog *w = &e->watchdog;
    int64_t awake_us = ls_clock_us();
    int64_t checked_us = awake_us;

    ls_mutex_lock(&w->mutex);
    while (!w->stop) {
        int64_t now_us = ls_clock_us();
        if (now_us < checked_us + CHECK_US) {
            ls_cond_wait_until(&w->cond, &w->mutex, checked_us + CHECK_US);
            continue;
        }
        ls_mutex_unlock(&w->mutex);
        if (now_us - checked_us >= STALL_US) {
            awake_us = now_us;
            ls_info("This whole process was stalled for %.1f s: the machine was paused (snapshot, "
                    "migration) or is short of CPU time or memory",
                    (double)(now_us - checked_us) / 1e6);
        }
        checked_us = now_us;
        check_loop(e, no_earlier(last_turn_us(e), awake_us), now_us);
        check_sync(e, no_earlier(engine_sync_since(e), awake_us), now_us);
        ls_mutex_lock(&w->mutex);
    }
    ls_mutex_unlock(&w->mutex);
    return NULL;
}

bool engine_watchdog_start(struct ls_engine *e)
{
    struct watchdog *w = &e->watchdog;

    ls_mutex_init(&w->mutex);
    ls_cond_init(&w->cond);
    w->started = ls_thread_start(&w->thread, "ls-watch", watchdog_thread, e);
    if (!w->started) {
        ls_cond_destroy(&w->cond);
        ls_mutex_destroy(&w->mutex);
    }
    return w->started;
}

void engine_watchdog_stop(struct ls_engine *e)
{
    struct watchdog *w = &e->watchdog;

    if (!w->started) {
        return;
    }
    ls_mutex_lock(&w->mutex);
    w->stop = true;
    ls_cond_signal(&w->cond);
    ls_mutex_unlock(&w->mutex);
    ls_thread_join(w->thread);
    ls_cond_destroy(&w->cond);
    ls_mutex_destroy(&w->mutex);
    w->started = false;
}
