/* Samples the apply order, and writes the log lines and lockstep_apply_wait. */
#include "plugin/provider/node/stall.h"

#include "plugin/provider/mariadb/data_files.h"
#include "plugin/provider/mariadb/summary.h"
#include "plugin/provider/node/long_ddl.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/ordered.h"
#include "plugin/provider/node/stall_rule.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <string.h>

#define LOG_AGAIN_US 60000000

/* The watching thread's own. */
struct watch {
    struct ls_stall_rule rule;
    int64_t summarised; /* the seqno that `summary` is of */
    char summary[LS_SUMMARY_SIZE];
    int64_t logged; /* the seqno whose wait was logged; 0: none */
    bool logged_stalled;
    int64_t wait_log_us, throttle_log_us; /* when each may be logged again */
};

static const char *summary_of(struct ls_provider *p, struct watch *w, int64_t seqno)
{
    struct ls_ordered o;

    if (w->summarised == seqno) {
        return w->summary;
    }
    w->summarised = seqno;
    snprintf(w->summary, sizeof(w->summary), "a write-set");
    if (ls_ordered_open(p, seqno, &o)) {
        if (o.is_writeset) {
            ls_summary_of(o.view.data, o.view.data_size, w->summary);
        } else if (o.entry.type != LS_ENTRY_WRITESET) {
            snprintf(w->summary, sizeof(w->summary), "a membership change");
        }
        ls_ordered_close(p, &o);
    }
    return w->summary;
}

/* The cause comes before the summary, because health reasons are cut off. */
static void describe(const struct ls_stall_sample *s, int64_t waited_us, unsigned long holder,
                     const char *summary, char out[LS_APPLY_WAIT_SIZE])
{
    char cause[80] = "has been running";

    if (s->locked_out && holder != 0) {
        snprintf(cause, sizeof(cause), "has waited for a metadata lock of connection %lu", holder);
    } else if (s->locked_out) {
        snprintf(cause, sizeof(cause), "has waited for a metadata lock of a background thread");
    }
    snprintf(out, LS_APPLY_WAIT_SIZE, "seqno %lld %s for %lld s%s: %s", (long long)s->applied + 1,
             cause, (long long)(waited_us / 1000000),
             s->behind ? ", and other nodes have finished it" : "", summary);
}

static const char *advice(const struct ls_stall_sample *s)
{
    if (s->locked_out) {
        return "End that lock (UNLOCK TABLES), or KILL its connection";
    }
    return "Check SHOW PROCESSLIST. A slow DELETE or UPDATE usually means that the table has no "
           "primary key";
}

/* At note level: ordinary long DDL gets here too. */
static void log_wait(struct watch *w, const struct ls_stall_sample *s, const char *text,
                     bool stalled)
{
    int64_t seqno = s->applied + 1;

    if (w->logged != 0 && (w->logged != seqno || text[0] == '\0')) {
        ls_info("This node no longer waits for seqno %lld", (long long)w->logged);
        w->logged = 0;
    }
    if (text[0] == '\0' ||
        (w->logged == seqno && s->now_us < w->wait_log_us && (w->logged_stalled || !stalled))) {
        return;
    }
    ls_info("This node %s: %s. Later commits on this node wait for it. %s",
            stalled ? "is stalled, and fails health checks" : "is waiting", text, advice(s));
    w->logged = seqno;
    w->logged_stalled = stalled;
    w->wait_log_us = s->now_us + LOG_AGAIN_US;
}

/* A client that waits for flow control checks whether the lock is its own (client/locked.h). */
static void publish_lock_wait(struct ls_provider *p, bool locked_out)
{
    struct ls_engine *e = locked_out ? ls_node_use_engine(p) : NULL;

    atomic_store(&p->stall.locked_out, locked_out);
    if (e != NULL) {
        ls_engine_submit_kick(e);
        ls_node_drop_engine(p);
    }
}

static void sample(struct ls_provider *p, struct watch *w)
{
    int phase = atomic_load(&p->state.phase);
    struct ls_stall_sample s = {.now_us = ls_clock_us(),
                                .applied = ls_monitor_position(&p->apply_order),
                                .triggers = atomic_load(&p->stall.triggers)};
    char text[LS_APPLY_WAIT_SIZE] = "";
    unsigned long holder = 0;

    /* A joiner's queue waits for the SST. */
    s.delivered = phase >= LS_PHASE_JOINED ? atomic_load(&p->delivered_seqno) : s.applied;
    bool stands = s.delivered > s.applied && s.applied == w->rule.applied;
    s.locked_out = stands && ls_running_waits_for_lock(&p->running, s.applied + 1, &holder);
    s.behind = atomic_load(&p->stall.others_past) == s.applied + 1;
    struct ls_stall_verdict v = ls_stall_rule_step(&w->rule, &s);
    atomic_store(&p->stall.stands, v.waited_us >= LS_STALL_CAUSE_US);
    publish_lock_wait(p, s.locked_out);
    if (v.waiting) {
        describe(&s, v.waited_us, holder, summary_of(p, w, s.applied + 1), text);
    }

    ls_mutex_lock(&p->lock);
    /* A donor or a desynced node is expected to lag; the health policy decides about those. */
    bool exempt = p->state.desyncs > 0 || p->state.donations > 0;
    bool stalled = v.stalled && !exempt;
    p->stall.stalled = stalled;
    memcpy(p->stall.text, text, sizeof(text));
    ls_mutex_unlock(&p->lock);

    ls_long_ddl_sample(p, s.applied + 1, v.waited_us);
    log_wait(w, &s, text, stalled);
    if (v.throttling && s.now_us >= w->throttle_log_us) {
        w->throttle_log_us = s.now_us + LOG_AGAIN_US;
        ls_info("This node triggers flow control, which throttles writes on all nodes. It is "
                "applying seqno %lld: %s. %s",
                (long long)s.applied + 1, summary_of(p, w, s.applied + 1),
                s.locked_out ? "That waits for a client's metadata lock" : advice(&s));
    }
}

static void *run(void *arg)
{
    struct ls_provider *p = arg;
    struct watch w = {0};

    ls_mutex_lock(&p->lock);
    while (p->stall.watching) {
        if (!ls_cond_wait_until(&p->stall.stop, &p->lock, ls_clock_us() + LS_STALL_SAMPLE_US)) {
            ls_mutex_unlock(&p->lock);
            sample(p, &w);
            ls_data_files_collect();
            ls_mutex_lock(&p->lock);
        }
    }
    ls_mutex_unlock(&p->lock);
    return NULL;
}

void ls_stall_start(struct ls_provider *p)
{
    ls_running_init(&p->running);
    ls_cond_init(&p->stall.stop);
    p->stall.watching = true;
    if (!ls_thread_start(&p->stall.thread, "ls-stall", run, p)) {
        p->stall.watching = false;
        ls_warn("Cannot start a thread: this node will not report stalls in lockstep_apply_wait "
                "or to health checks. Raise the limit on threads, and restart the server");
    }
}

void ls_stall_stop(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool started = p->stall.watching;
    p->stall.watching = false;
    ls_cond_signal(&p->stall.stop);
    ls_mutex_unlock(&p->lock);
    if (started) {
        ls_thread_join(p->stall.thread);
    }
    ls_cond_destroy(&p->stall.stop);
    ls_running_destroy(&p->running);
}
