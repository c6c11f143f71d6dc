/* A round reads all events and then takes the steps of rule.h. It follows each statement on events
 * and each move of the writer, and comes every few seconds in any case. */
#include "plugin/provider/transparent/events/aligner.h"

#include "plugin/provider/mariadb/hooks/event_job.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/recover.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/mariadb/server/transparent/scheduled_events.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/transparent/event_statements.h"
#include "plugin/provider/transparent/events/share.h"
#include "plugin/provider/transparent/id_steps.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>

constexpr int64_t POLL_US = 100'000;
constexpr int64_t IDLE_POLL_US = 500'000;
constexpr int64_t ROUND_US = 3'000'000;
constexpr int64_t RETRY_US = 1'000'000;
constexpr int64_t DISABLE_US =
    10'000'000; /* for the origin of a DISABLE to put it into the table */

static ls_mutex lock = LS_MUTEX_STATIC;
static ls_cond stopped;
static ls_thread thread;
static bool is_running;
static atomic_bool has_seen_table, has_missed, has_dropped;

struct round {
    struct ls_provider *p;
    struct ls_event_news news;
    struct ls_event_node node;
    struct ls_event_facts *events;
    size_t count;
    unsigned error;
};

bool ls_aligner_is_engaged(void)
{
    if (!atomic_load(&has_seen_table) && ls_event_table_may_exist()) {
        atomic_store(&has_seen_table, true);
    }
    return ls_transparent_is_on() || atomic_load(&has_seen_table);
}

void ls_aligner_note_missed(void)
{
    atomic_store(&has_missed, true);
}

void ls_aligner_note_dropped(void)
{
    atomic_store(&has_dropped, true);
}

static bool may_ask(struct ls_provider *p)
{
    return ls_state_accepts_commits(p) && atomic_load(&p->state.storage_up) &&
           !atomic_load(&p->state.inconsistent) && !ls_recover_server_is_starting() &&
           !ls_server_is_shutting_down();
}

static void note_event(void *round, const struct ls_own_row *row)
{
    struct round *r = round;

    r->events = ls_resize(r->events, (r->count + 1) * sizeof(*r->events));
    r->events[r->count++] = ls_event_table_read(row);
}

/* Replaces the round's events, and frees the query. */
static bool read_events(struct round *r, char *query)
{
    struct ls_own_session s;

    r->count = 0;
    ls_event_mutex_lock();
    r->news = ls_event_read_news();
    bool ok = may_ask(r->p);
    if (ok) {
        ok = ls_own_session_open(&s) &&
             (r->error = ls_own_session_query(&s, query, note_event, r)) == 0;
        ls_own_session_close(&s);
    }
    ls_event_mutex_unlock();
    free(query);
    return ok;
}

/* Takes the step on this node's server. Returns false after an error, and if a statement has
 * changed events since they were read. */
static bool change_server(struct round *r, const struct ls_event_facts *e,
                          const struct ls_event_step *step)
{
    ls_event_mutex_lock();
    const bool ok =
        may_ask(r->p) && ls_event_read_news().changes == r->news.changes &&
        (r->error = ls_scheduled_events_align(&e->name, step->status, step->as_of)) == 0;
    ls_event_mutex_unlock();
    return ok;
}

/* Returns the seqno of a recent DISABLE that the cluster's table does not show yet, or 0. Its
 * origin writes that seqno into the event's row. */
static int64_t unshared_disable(const struct round *r)
{
    for (size_t i = 0; i < r->count; i++) {
        if (r->events[i].changed_seqno == r->news.disabled_seqno) {
            return 0;
        }
    }
    return ls_clock_us() - r->news.disabled_us < DISABLE_US ? r->news.disabled_seqno : 0;
}

static bool align(struct round *r)
{
    const struct ls_uuid cluster = ls_events_cluster(r->p);
    bool ok = true;

    r->node.now = ls_clock_wall_ms() / 1000;
    if (!read_events(r, ls_event_table_select(&cluster, NULL, r->node.now))) {
        return false;
    }
    r->node.disabled_seqno = unshared_disable(r);
    for (size_t i = 0; i < r->count; i++) {
        const struct ls_event_facts *e = &r->events[i];
        const struct ls_event_step step = ls_event_align(e, &r->node);

        if (step.shares) {
            const struct ls_event_entry entry = {.name = e->name,
                                                 .status = e->local,
                                                 .claimed = ls_event_first_claim(e, r->node.now)};
            ok = ls_events_share(r->p, &entry) && ok;
        } else if (step.aligns || step.status != LS_EVENT_STATUS_NONE) {
            const bool changed = change_server(r, e, &step);
            if (!changed && (r->error == 0 || ls_local_sql_has_met_lock(r->error))) {
                return false; /* so would the others, and an applier may be waiting */
            }
            ok = ok && changed;
        }
    }
    return ok;
}

static bool forget_dropped(struct round *r)
{
    const struct ls_uuid cluster = ls_events_cluster(r->p);
    const int64_t applied = ls_monitor_position(&r->p->apply_order);

    if (!ls_event_table_may_exist()) {
        return true;
    }
    bool ok = read_events(r, ls_event_table_select_orphans(&cluster));
    for (size_t i = 0; ok && i < r->count; i++) {
        ok = ls_events_forget(r->p, &r->events[i].name, applied);
    }
    return ok;
}

struct memory {
    uint64_t changes, loads;
    bool was_writer, was_transparent;
    int64_t next_us;
    unsigned logged_error;
};

static void log_error(struct memory *m, unsigned error)
{
    if (error != m->logged_error && error != 0 && !ls_local_sql_has_met_lock(error)) {
        ls_warn("Cannot give this node's events the status that mysql." LS_EVENT_TABLE " has for "
                "them (error %u). They may not run while this node is the writer. Check that table "
                "and mysql.event",
                error);
        m->logged_error = error;
    }
}

/* A failed round keeps what it has missed, and comes again soon. */
static void poll_once(struct ls_provider *p, struct memory *m)
{
    struct round r = {.p = p, .news = ls_event_read_news()};
    const bool is_due =
        ls_clock_us() >= m->next_us || r.news.changes != m->changes || atomic_load(&has_dropped);

    if (!may_ask(p)) {
        *m = (struct memory){};
        return;
    }
    r.node.is_transparent = ls_transparent_is_on();
    r.node.is_writer = ls_events_is_writer(p);
    if (!is_due && r.node.is_writer == m->was_writer &&
        r.node.is_transparent == m->was_transparent) {
        return;
    }
    const uint64_t loads = r.news.loads;
    m->changes = r.news.changes;
    r.node.has_loaded = loads != m->loads;
    r.node.has_missed = atomic_exchange(&has_missed, false) || !m->was_writer || r.node.has_loaded;
    const bool dropped = atomic_exchange(&has_dropped, false);
    const bool ok = (!r.node.is_writer || ls_events_await(p, atomic_load(&p->delivered_seqno))) &&
                    align(&r) && (!dropped || forget_dropped(&r));
    if (!ok && r.node.has_missed) {
        ls_aligner_note_missed();
    }
    if (!ok && dropped) {
        ls_aligner_note_dropped();
    }
    log_error(m, r.error);
    m->loads = ok ? loads : m->loads;
    m->was_writer = r.node.is_writer;
    m->was_transparent = r.node.is_transparent;
    m->next_us = ls_clock_us() + (ok ? ROUND_US : RETRY_US);
    free(r.events);
}

static void *run(void *p)
{
    struct memory m = {};
    bool is_engaged = false;

    ls_mutex_lock(&lock);
    while (is_running) {
        if (!ls_cond_wait_until(&stopped, &lock,
                                ls_clock_us() + (is_engaged ? POLL_US : IDLE_POLL_US))) {
            ls_mutex_unlock(&lock);
            is_engaged = ls_aligner_is_engaged();
            if (is_engaged) {
                ls_transparent_steps_follow(p); /* it needs a thread that can run SQL too */
                poll_once(p, &m);
            }
            ls_mutex_lock(&lock);
        }
    }
    ls_mutex_unlock(&lock);
    return NULL;
}

/* Without the hook, an enabled event would run beside the writer's. */
void ls_aligner_start(struct ls_provider *p)
{
    if (!ls_event_job_is_hooked()) {
        return;
    }
    ls_cond_init(&stopped);
    ls_mutex_lock(&lock);
    is_running = ls_thread_start(&thread, "ls-events", run, p);
    if (!is_running) {
        ls_warn("Cannot start a thread, so with cluster.transparent this node runs no events. "
                "Check the limits on memory and processes");
    }
    ls_mutex_unlock(&lock);
}

void ls_aligner_stop(void)
{
    ls_mutex_lock(&lock);
    const bool was_running = is_running;
    is_running = false;
    ls_mutex_unlock(&lock);
    if (was_running) {
        ls_cond_broadcast(&stopped);
        ls_thread_join(thread);
        ls_cond_destroy(&stopped);
    }
}
