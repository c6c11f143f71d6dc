/* See waiters.h. */
#include "plugin/ctl/compare/waiters.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/compare/align.h"
#include "plugin/ctl/compare/latch.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <inttypes.h>
#include <stdatomic.h>
#include <stdlib.h>

#define POLL_US 150000
#define PATIENCE_MS 300 /* a shorter hold or wait is left alone */
#define LAST_QUERY_US 1000000
#define MARK "'lockstep-reader-%" PRIx64 "'"

struct watcher {
    struct ls_verify_watch *watch;
    struct ls_ctl_node *node; /* connected when it is first needed */
    ls_thread thread;
    bool started;
};

struct ls_verify_watch {
    uint64_t id;
    _Atomic int64_t holding_since_us; /* 0: the readers hold nothing */
    atomic_bool gave_way;
    struct ls_latch ends;
    size_t count;
    struct watcher watchers[];
};

void ls_verify_watch_mark(const struct ls_verify *v, struct ls_ctl_node *reader)
{
    (void)ls_ctl_exec(reader, "DO GET_LOCK(" MARK ", 0)", v->id);
}

static bool is_waited_for(const struct watcher *w)
{
    LS_AUTO char *waiter = ls_ctl_value(
        w->node,
        "SELECT ID FROM information_schema.PROCESSLIST WHERE STATE LIKE 'Waiting for table%%' AND "
        "TIME_MS >= %d AND ID <> IS_USED_LOCK(" MARK ") AND "
        "IFNULL(INFO, '') NOT LIKE '%%" LS_VERIFY_BARRIER "%%' LIMIT 1",
        PATIENCE_MS, w->watch->id);

    return waiter != NULL;
}

static void kill_reader(const struct watcher *w)
{
    (void)ls_ctl_exec(w->node, "KILL CONNECTION IS_USED_LOCK(" MARK ")", w->watch->id);
}

static bool has_held_long(const struct ls_verify_watch *watch)
{
    int64_t since_us = atomic_load(&watch->holding_since_us);

    return since_us != 0 && ls_clock_us() - since_us >= PATIENCE_MS * INT64_C(1000);
}

static void *watch_node(void *arg)
{
    struct watcher *w = arg;

    while (!ls_latch_wait(&w->watch->ends, POLL_US)) {
        if (has_held_long(w->watch) && !ls_ctl_interrupted() &&
            (w->node->mysql != NULL || ls_ctl_connect(w->node)) && is_waited_for(w) &&
            has_held_long(w->watch)) {
            atomic_store(&w->watch->gave_way, true);
            kill_reader(w);
        }
    }
    if (ls_ctl_interrupted()) {
        w->node->timeout_us = LAST_QUERY_US;
        kill_reader(w);
    }
    return NULL;
}

struct ls_verify_watch *ls_verify_watch_start(const struct ls_verify *v)
{
    struct ls_verify_watch *watch = ls_alloc(sizeof(*watch) + v->count * sizeof(struct watcher));

    watch->id = v->id;
    watch->count = v->count;
    ls_latch_init(&watch->ends);
    for (size_t i = 0; i < v->count; i++) {
        struct watcher *w = &watch->watchers[i];

        w->watch = watch;
        w->node = ls_ctl_node_new(v->peers[i].reader->address);
        w->started = ls_thread_start(&w->thread, "ls-waiters", watch_node, w);
    }
    return watch;
}

void ls_verify_watch_set(struct ls_verify_watch *w, bool holding)
{
    if (!holding || atomic_load(&w->holding_since_us) == 0) {
        atomic_store(&w->holding_since_us, holding ? ls_clock_us() : 0);
    }
}

bool ls_verify_watch_gave_way(struct ls_verify_watch *w)
{
    return atomic_exchange(&w->gave_way, false);
}

void ls_verify_watch_stop(struct ls_verify_watch *w)
{
    ls_latch_open(&w->ends);
    for (size_t i = 0; i < w->count; i++) {
        if (w->watchers[i].started) {
            ls_thread_join(w->watchers[i].thread);
        }
        ls_ctl_node_free(w->watchers[i].node);
    }
    ls_latch_destroy(&w->ends);
    free(w);
}
