/* Examines the next seqno to finish, and writes the log lines and lockstep_apply_wait. */
#include "plugin/provider/node/stall.h"

#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/server/durability/data_files.h"
#include "plugin/provider/node/commit_wait.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/ordered.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <string.h>

constexpr int64_t SAMPLE_US = 250'000;
constexpr int64_t LOG_AGAIN_US = 60'000'000;

struct wait {
    int64_t now_us, seqno;
    struct ls_fitness fitness;
    struct ls_fitness_head head;
    unsigned long holder;            /* of the metadata lock */
    char error[LS_APPLY_ERROR_SIZE]; /* for which it is applied again; "": none */
};

/* The watching thread's own. */
struct watch {
    int64_t summarised; /* the seqno that `summary` is of */
    char summary[LS_SUMMARY_SIZE];
    int64_t logged; /* the seqno whose wait was logged; 0: none */
    bool logged_stalled;
    int64_t wait_log_us, throttle_log_us; /* when each may be logged again */
};

/* ---- long DDL ---- */

/* Notes the start and the end of long DDL in the log, the timeline and lockstep_long_ddl. */

constexpr int64_t LONG_DDL_US = 3'000'000;

constexpr size_t WHAT_SIZE = 4 * LS_SUMMARY_SIZE;

static bool read_statement(struct ls_provider *p, int64_t seqno, struct ls_long_ddl *d)
{
    struct ls_subject subject;
    struct ls_ordered o;

    if (!ls_ordered_open(p, seqno, &o)) {
        return false;
    }
    bool is_ddl = o.is_writeset && (o.view.header.flags & LS_WS_ISOLATION) != 0;
    if (is_ddl) {
        ls_subject_of(o.view.data, o.view.data_size, &subject);
        snprintf(d->statement, sizeof(d->statement), "%s",
                 subject.statement[0] != '\0' ? subject.statement : "a statement");
        snprintf(d->table, sizeof(d->table), "%s%s%s", subject.schema,
                 subject.schema[0] != '\0' ? "." : "", subject.table);
        ls_ordered_origin(p, &o, d->node);
        d->built_ahead = (o.view.header.flags & LS_WS_BUILT) != 0;
        ls_mutex_lock(&p->lock);
        snprintf(d->reason, sizeof(d->reason), "%s",
                 d->built_ahead
                     ? "its last step waits for a lock, or for this node to finish the table"
                 : p->alter.blocker == seqno ? p->alter.reason
                                             : "");
        ls_mutex_unlock(&p->lock);
    }
    ls_ordered_close(p, &o);
    return is_ddl;
}

static const char *describe_ddl(const struct ls_long_ddl *d, char out[WHAT_SIZE])
{
    snprintf(out, WHAT_SIZE, "%s%s%s (seqno %lld, from node %s)", d->statement,
             d->table[0] != '\0' ? " on " : "", d->table, (long long)d->seqno, d->node);
    return out;
}

/* Notes, not warnings: MariaDB's suites run long DDL. */
static void report_begin(struct ls_provider *p, const struct ls_long_ddl *d, unsigned long holder)
{
    char what[WHAT_SIZE], advice[sizeof(LS_LONG_DDL_ADVICE) + 96] = LS_LONG_DDL_ADVICE;

    if (holder != 0) {
        snprintf(
            advice, sizeof(advice),
            "It waits for a lock of connection %lu on this node. Release that lock, or KILL %lu",
            holder, holder);
    }
    ls_info("Long DDL: %s has been running for %d s. Commits to all tables wait until it "
            "ends%s%s. %s",
            describe_ddl(d, what), (int)(LONG_DDL_US / 1000000),
            d->reason[0] != '\0' ? ", because " : "", d->reason, advice);
    ls_timeline_add(&p->timeline, "ddl", LS_TIMELINE_WARNING, "%s is blocking all commits. %s",
                    what, advice);
}

static void report_end(struct ls_provider *p, const struct ls_long_ddl *d)
{
    double seconds = (double)(ls_clock_us() - d->since_us) / 1e6;
    char what[WHAT_SIZE];

    ls_info("Long DDL: %s blocked all commits for %.1f s. " LS_LONG_DDL_ADVICE,
            describe_ddl(d, what), seconds);
    ls_timeline_add(&p->timeline, "ddl", LS_TIMELINE_INFO, "%s blocked all commits for %.1f s",
                    what, seconds);
}

/* Reports the beginning and the end of a long DDL statement. Call it with each sample of stall.h:
 * `seqno` has been the next to finish for waited_us, and waits for a lock of the connection
 * `holder`, unless that is 0. */
static void sample_long_ddl(struct ls_provider *p, int64_t seqno, int64_t waited_us,
                            unsigned long holder)
{
    struct ls_long_ddl d = p->long_ddl;

    atomic_store(&p->alter.percent,
                 atomic_load(&p->alter.is_in_place) ? ls_innodb_alter_percent(&p->innodb) : 0);
    if (d.seqno != 0 && (d.seqno != seqno || waited_us == 0)) {
        report_end(p, &d);
        d.seqno = 0;
    } else if (waited_us >= LONG_DDL_US && d.checked != seqno &&
               atomic_load(&p->state.phase) > LS_PHASE_JOINED) { /* not while it catches up */
        d.checked = seqno;
        if (read_statement(p, seqno, &d)) {
            d.seqno = seqno;
            d.since_us = ls_clock_us() - waited_us;
            report_begin(p, &d, holder);
        }
    } else {
        return;
    }
    ls_mutex_lock(&p->lock);
    p->long_ddl = d;
    ls_mutex_unlock(&p->lock);
}

/* ---- stalls ---- */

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
static void describe(const struct wait *s, const char *summary, char out[LS_APPLY_WAIT_SIZE])
{
    char cause[LS_APPLY_ERROR_SIZE + 32] = "has been running";

    if (s->error[0] != '\0' && !s->head.locked) {
        snprintf(cause, sizeof(cause), "has failed with %s", s->error);
    } else if (s->head.locked && s->holder != 0) {
        snprintf(cause, sizeof(cause), "has waited for a metadata lock of connection %lu",
                 s->holder);
    } else if (s->head.locked) {
        snprintf(cause, sizeof(cause), "has waited for a metadata lock of a background thread");
    }
    snprintf(out, LS_APPLY_WAIT_SIZE, "seqno %lld %s for %lld s%s: %s", (long long)s->seqno, cause,
             (long long)(s->fitness.waited_us / 1000000),
             s->fitness.behind ? ", and other nodes have finished it" : "", summary);
}

static const char *advice(const struct wait *s)
{
    if (s->head.locked) {
        return "Release that lock (UNLOCK TABLES), or KILL its connection";
    }
    if (s->error[0] != '\0') {
        return "Remove the cause of that error, and the node goes on by itself";
    }
    if (s->head.ddl || s->head.own) {
        return "Check SHOW PROCESSLIST for what it waits for, and the node's disks";
    }
    return "Check SHOW PROCESSLIST. A slow DELETE or UPDATE usually means that the table has no "
           "primary key";
}

/* At note level: ordinary long DDL gets here too. */
static void log_wait(struct watch *w, const struct wait *s, const char *text, bool stalled)
{
    int64_t seqno = s->seqno;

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

/* A client that waits for flow control then checks whether the lock is its own (client/locked.h),
 * and whether it is killed or gone. */
static void publish_lock_wait(struct ls_provider *p, bool locked_out)
{
    struct ls_engine *e = atomic_load(&p->counters.send_now) > 0 ? ls_node_use_engine(p) : NULL;

    atomic_store(&p->stall.locked_out, locked_out);
    if (e != NULL) {
        ls_engine_submit_kick(e);
        ls_node_drop_engine(p);
    }
}

static struct ls_fitness_head read_head(struct ls_provider *p, int64_t seqno,
                                        const struct ls_uuid *self)
{
    struct ls_fitness_head head = {};
    struct ls_ordered o;

    if (ls_ordered_open(p, seqno, &o)) {
        if (o.is_writeset) {
            head.size = o.entry.size;
            head.big = o.entry.size > LS_CORE_BIG_BYTES;
            head.ddl = (o.view.header.flags & LS_WS_ISOLATION) != 0;
            head.own = ls_uuid_equal(&o.entry.sub.origin, self);
        }
        ls_ordered_close(p, &o);
    }
    return head;
}

static struct wait examine(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    struct wait s = {.now_us = ls_clock_us(), .seqno = p->stall.seqno, .fitness = p->stall.fitness};
    struct ls_fitness_head head = p->stall.head;
    bool known = p->stall.head_seqno == s.seqno;
    struct ls_uuid self = p->cluster.self;
    if (p->stall.error_seqno == s.seqno) {
        memcpy(s.error, p->stall.error, sizeof(s.error));
    }
    ls_mutex_unlock(&p->lock);

    if (atomic_load(&p->state.phase) < LS_PHASE_JOINED) { /* the rule may have stopped running */
        s.fitness = (struct ls_fitness){};
    }
    if (s.fitness.waited_us > 0) {
        s.head = known ? head : read_head(p, s.seqno, &self);
        s.head.fails = s.error[0] != '\0';
        s.head.locked = ls_running_waits_for_lock(&p->running, s.seqno, &s.holder);
    }
    return s;
}

static void sample(struct ls_provider *p, struct watch *w)
{
    struct wait s = examine(p);
    char text[LS_APPLY_WAIT_SIZE] = "";

    publish_lock_wait(p, s.head.locked);
    if (s.fitness.waiting) {
        describe(&s, summary_of(p, w, s.seqno), text);
    }

    ls_mutex_lock(&p->lock);
    p->stall.head = s.head;
    p->stall.head_seqno = s.fitness.waited_us > 0 ? s.seqno : 0;
    p->stall.stalled = s.fitness.stalled;
    memcpy(p->stall.text, text, sizeof(text));
    const unsigned long pauser = p->gate.pause == LS_PAUSE_HELD ? p->gate.pauser : 0;
    ls_mutex_unlock(&p->lock);

    const struct ls_commit_wait_facts clients = {
        .commits = atomic_load(&p->counters.local_commits),
        .head_holder = s.head.locked ? s.holder : 0,
        .pauser = pauser,
        .waits_for_pause =
            pauser != 0 && (ls_pending_has_any(&p->pending) || ls_commit_wait_holds_write())};

    ls_commit_wait_sample(&s.fitness, &clients);
    sample_long_ddl(p, s.seqno, s.fitness.waited_us, clients.head_holder);
    log_wait(w, &s, text, s.fitness.stalled);
    if (s.fitness.throttling && s.now_us >= w->throttle_log_us) {
        w->throttle_log_us = s.now_us + LOG_AGAIN_US;
        ls_info("This node triggers flow control, which throttles writes on all nodes. It is "
                "applying seqno %lld: %s. %s",
                (long long)s.seqno, summary_of(p, w, s.seqno),
                s.head.locked ? "That waits for a client's metadata lock" : advice(&s));
    }
}

static void *run(void *arg)
{
    struct ls_provider *p = arg;
    struct watch w = {};

    ls_mutex_lock(&p->lock);
    while (p->stall.watching) {
        ls_cond_wait_until(&p->stall.wake, &p->lock, ls_clock_us() + SAMPLE_US);
        if (p->stall.watching) {
            ls_mutex_unlock(&p->lock);
            sample(p, &w);
            ls_data_files_collect();
            ls_mutex_lock(&p->lock);
        }
    }
    ls_mutex_unlock(&p->lock);
    return NULL;
}

void ls_stall_publish(struct ls_provider *p, int64_t seqno, const struct ls_fitness *v)
{
    p->stall.seqno = seqno;
    p->stall.fitness = *v;
    if (v->waited_us > 0 && p->stall.head_seqno != seqno) {
        ls_cond_signal(&p->stall.wake);
    }
}

void ls_stall_note_error(struct ls_provider *p, int64_t seqno, unsigned code, const char *message)
{
    ls_mutex_lock(&p->lock);
    p->stall.error_seqno = seqno;
    snprintf(p->stall.error, sizeof(p->stall.error), "error %u (%.130s)", code, message);
    ls_mutex_unlock(&p->lock);
}

void ls_stall_note_queued(struct ls_provider *p, int64_t seqno, uint64_t size)
{
    const int64_t applied = ls_monitor_position(&p->apply_order);

    if (applied != p->stall.applied_then) {
        p->stall.applied_then = applied;
        atomic_store(&p->stall.moving_us, ls_clock_us());
    }
    atomic_store(&p->stall.queued, seqno);
    if (size > LS_CORE_BIG_BYTES) {
        atomic_store(&p->stall.big[p->stall.big_count++ % LS_FITNESS_BIG_MAX], seqno);
    }
}

uint32_t ls_stall_count_big(struct ls_provider *p, int64_t after, int64_t upto)
{
    uint32_t count = 0;

    for (size_t i = 0; i < LS_FITNESS_BIG_MAX; i++) {
        int64_t seqno = atomic_load(&p->stall.big[i]);

        count += seqno > after && seqno <= upto;
    }
    return count;
}

void ls_stall_start(struct ls_provider *p)
{
    ls_running_init(&p->running);
    ls_cond_init(&p->stall.wake);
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
    ls_cond_signal(&p->stall.wake);
    ls_mutex_unlock(&p->lock);
    if (started) {
        ls_thread_join(p->stall.thread);
    }
    ls_cond_destroy(&p->stall.wake);
    ls_running_destroy(&p->running);
}
