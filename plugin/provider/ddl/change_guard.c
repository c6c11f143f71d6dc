/* The gate and the sweeper of a schema change; see change_guard.h. */
#include "plugin/provider/ddl/change_guard.h"

#include "plugin/binlog/rows.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/schema/table_cache.h"
#include "plugin/provider/order/monitor.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CALM_POLL_US 5000
#define POLL_US 1000
#define WRITER_GRACE_US 3000 /* a writer may well wait for an applier that is held back */
#define READER_GRACE_US 50000
#define GATE_US 500000 /* the longest time for closing the gate, and for keeping it closed */
#define VICTIMS_US 2000000
#define WAITERS_MOST 256
#define NAME_SIZE 256

struct ls_guard {
    const atomic_bool *open;
    const _Atomic int64_t *delivered;
    const struct ls_monitor *applied;
    ls_mutex lock;
    ls_cond changed;
    /* Written by the sweeper, under the lock, while no gate runs: */
    struct ls_change_record near;
    unsigned long connection_id;
    /* Guarded by the lock: */
    struct ls_change_record next_near;
    unsigned long next_id; /* 0: no start is requested */
    ls_thread sweeper;
    bool has_sweeper, sweeper_ended;
    bool starting; /* the gate has not asked for its lock yet */
    bool due;      /* the statement waits only for that lock */
    bool closed;
    unsigned inside; /* appliers */

    atomic_bool running;
    _Atomic(void *) gate_connection;
};

/* The table whose lock this applier holds. */
static thread_local struct {
    bool inside, locked;
    char db[NAME_SIZE], table[NAME_SIZE];
} entry;

static const char *table_of(const struct ls_guard *g)
{
    return g->near.names + strlen(g->near.names) + 1;
}

static bool is_near(const struct ls_guard *g, const char *db, const char *table)
{
    return ls_change_names_table(&g->near, (struct ls_piece){db, strlen(db)},
                                 (struct ls_piece){table, strlen(table)});
}

static void set(struct ls_guard *g, bool *flag, bool value)
{
    ls_mutex_lock(&g->lock);
    if (*flag != value) {
        *flag = value;
        ls_cond_broadcast(&g->changed);
    }
    ls_mutex_unlock(&g->lock);
}

static void stop(struct ls_guard *g)
{
    ls_mutex_lock(&g->lock);
    atomic_store(&g->running, false);
    ls_cond_broadcast(&g->changed);
    ls_mutex_unlock(&g->lock);
}

/* ---- the sweeper ---- */

/* One pass over the server's locks. */
struct sight {
    bool present;                         /* the statement's connection */
    char db[NAME_SIZE], table[NAME_SIZE]; /* whose lock it waits for; empty: none */
    bool wants_alone;                     /* that is the exclusive one on its own table */
    bool locks_children;                  /* inside InnoDB */
    bool shared;                          /* a connection besides the gate holds the table */
    bool aborting;                        /* a holder is aborted, and may have tables open */
    size_t waiter_count;
    const void *waiters[WAITERS_MOST]; /* connections that wait to write to the table */
};

struct sweep {
    struct ls_guard *guard;
    struct sight sight;
    /* For how long each has lasted; 0: it does not. */
    int64_t waits_us, children_us, closed_us;
    bool aborted, suspended;
};

static void look(void *ctx, const struct ls_table_lock *l)
{
    struct sweep *s = ctx;
    struct sight *v = &s->sight;
    struct ls_guard *g = s->guard;
    bool own = l->connection_id == g->connection_id;

    v->present = v->present || own;
    if (l->db == NULL || l->connection == atomic_load(&g->gate_connection)) {
        return;
    }
    v->aborting = v->aborting || (s->suspended && ls_table_locks_is_aborted(l));
    bool changed = strcmp(l->table, table_of(g)) == 0 && strcmp(l->db, g->near.names) == 0;
    if (own && !l->granted) {
        snprintf(v->db, sizeof(v->db), "%s", l->db);
        snprintf(v->table, sizeof(v->table), "%s", l->table);
        v->wants_alone = changed && l->type == LS_TABLE_LOCK_EXCLUSIVE;
    } else if (own) {
        v->locks_children = v->locks_children || (!changed && l->type == LS_TABLE_LOCK_DEFINITION &&
                                                  is_near(g, l->db, l->table));
    } else if (changed && l->granted) {
        v->shared = true;
    } else if (changed && g->near.fenced && l->type == LS_TABLE_LOCK_WRITE &&
               v->waiter_count < WAITERS_MOST) {
        v->waiters[v->waiter_count++] = l->connection;
    }
}

static bool is_waiter(const struct sight *v, const void *connection)
{
    for (size_t i = 0; i < v->waiter_count; i++) {
        if (v->waiters[i] == connection) {
            return true;
        }
    }
    return false;
}

/* A reader of a fenced table holds up no applier, and so may stay. A writer that waits for a fenced
 * table would keep its other rows locked for the whole change. */
static bool is_in_the_way(const struct sweep *s, const struct ls_table_lock *l)
{
    const struct sight *v = &s->sight;
    bool writes = l->type == LS_TABLE_LOCK_WRITE;
    int64_t grace_us = writes ? WRITER_GRACE_US : READER_GRACE_US;

    if (s->waits_us > grace_us && (writes || !s->guard->near.fenced) &&
        strcmp(l->table, v->table) == 0 && strcmp(l->db, v->db) == 0) {
        return true;
    }
    return (writes && is_waiter(v, l->connection)) ||
           ((s->children_us > grace_us || (writes && s->closed_us > grace_us)) &&
            is_near(s->guard, l->db, l->table));
}

static void abort_holder(void *ctx, const struct ls_table_lock *l)
{
    struct sweep *s = ctx;

    if (l->db == NULL || !l->granted || l->connection_id == 0 || !is_in_the_way(s, l)) {
        return;
    }
    if (!s->suspended) { /* it may be parsing triggers */
        ls_table_cache_suspend();
        s->suspended = true;
    }
    s->aborted = ls_table_locks_abort(l) || s->aborted;
}

static void count(int64_t *lasted_us, bool lasts, int64_t passed_us)
{
    *lasted_us = !lasts ? 0 : *lasted_us == 0 ? 1 : *lasted_us + passed_us;
}

/* Returns whether anything waits. */
static bool sweep_once(struct sweep *s, int64_t passed_us)
{
    struct ls_guard *g = s->guard;
    struct sight *v = &s->sight;

    *v = (struct sight){};
    ls_table_locks_each(look, s);
    set(g, &g->due, v->wants_alone && !v->shared);
    ls_mutex_lock(&g->lock);
    count(&s->closed_us, g->closed, passed_us);
    ls_mutex_unlock(&g->lock);
    count(&s->waits_us, v->table[0] != '\0', passed_us);
    count(&s->children_us, v->locks_children, passed_us);

    bool alert = s->waits_us > 0 || s->children_us > 0 || s->closed_us > 0;
    s->aborted = false;
    if (alert || v->waiter_count > 0) {
        ls_table_locks_each(abort_holder, s);
    }
    if (s->suspended && !s->aborted && !v->aborting) {
        ls_table_cache_resume();
        s->suspended = false;
    }
    return alert;
}

/* A victim that waited for the table gets it when the statement ends, and only then opens it. */
static void await_victims(struct sweep *s)
{
    int64_t deadline_us = ls_clock_us() + VICTIMS_US;

    do {
        ls_thread_sleep(POLL_US);
        s->sight = (struct sight){};
        ls_table_locks_each(look, s);
    } while (s->sight.aborting && ls_clock_us() < deadline_us);
}

static void sweep(struct ls_guard *g)
{
    struct sweep s = {.guard = g, .sight.present = true};

    for (int64_t then_us = ls_clock_us();
         s.sight.present && atomic_load(&g->running) && atomic_load(g->open);) {
        int64_t now_us = ls_clock_us();
        ls_thread_sleep(sweep_once(&s, now_us - then_us) ? POLL_US : CALM_POLL_US);
        then_us = now_us;
    }
    if (s.suspended) {
        await_victims(&s);
        ls_table_cache_resume();
    }
}

/* ---- the gate ---- */

static bool latch(struct ls_guard *g)
{
    return ls_table_locks_take(g->near.names, table_of(g), LS_TABLE_LOCK_DEFINITION, GATE_US);
}

static void unlatch(struct ls_guard *g)
{
    ls_table_locks_release(g->near.names, table_of(g), LS_TABLE_LOCK_DEFINITION);
}

/* Waits until it is due, and a while for the appliers inside. False: the guard ends. */
static bool close_gate(struct ls_guard *g, bool *empty)
{
    ls_mutex_lock(&g->lock);
    g->due = false; /* it may be from before the last opening */
    while (!g->due && atomic_load(&g->running)) {
        ls_cond_wait(&g->changed, &g->lock);
    }
    bool closed = g->closed = atomic_load(&g->running);
    for (int64_t deadline_us = ls_clock_us() + GATE_US;
         closed && g->inside > 0 && ls_cond_wait_until(&g->changed, &g->lock, deadline_us);) {
    }
    *empty = g->inside == 0;
    ls_mutex_unlock(&g->lock);
    return closed;
}

/* Returns whether it has the latch again, as it does once the statement's exclusive lock is gone. A
 * table that cannot be locked in time is left to the statement. While an applier is inside, the
 * gate waits for no table: that could close a cycle, which the server would end by failing the
 * applier. */
static bool let_pass(struct ls_guard *g, bool empty)
{
    int64_t deadline_us = ls_clock_us() + (empty ? GATE_US : 0);
    const char *db, *table;
    size_t first = 0;

    (void)ls_change_next_table(&g->near, &first, &db, &table);
    for (size_t at = first; ls_change_next_table(&g->near, &at, &db, &table);) {
        int64_t left_us = deadline_us - ls_clock_us();
        (void)ls_table_locks_take(db, table, LS_TABLE_LOCK_NO_WRITE, left_us > 0 ? left_us : 0);
    }
    unlatch(g);
    bool latched = latch(g);
    for (size_t at = first; ls_change_next_table(&g->near, &at, &db, &table);) {
        ls_table_locks_release(db, table, LS_TABLE_LOCK_NO_WRITE);
    }
    set(g, &g->closed, false);
    return latched;
}

static void *run_gate(void *arg)
{
    struct ls_guard *g = arg;
    struct ls_own_connection c;
    bool known = ls_table_locks_attach(&c), latched = false, empty = false;

    atomic_store(&g->gate_connection, c.connection);
    while (known && atomic_load(&g->running)) {
        latched = latched || latch(g);
        set(g, &g->starting, false);
        if (!latched) {
            ls_thread_sleep(POLL_US);
        } else if (close_gate(g, &empty)) {
            latched = let_pass(g, empty);
        }
    }
    unlatch(g);
    atomic_store(&g->gate_connection, NULL);
    ls_own_connection_detach(&c);
    return NULL;
}

/* ---- start and end ---- */

/* A write-set that began before `running` was set has not entered the guard, and takes its locks in
 * any order. The server would end its deadlock with the statement or the gate by failing it. */
static void await_unguarded(const struct ls_guard *g)
{
    int64_t last = atomic_load(g->delivered);

    while (ls_monitor_position(g->applied) < last && atomic_load(&g->running) &&
           atomic_load(g->open)) {
        ls_thread_sleep(POLL_US);
    }
}

static void guard_one(struct ls_guard *g)
{
    struct ls_own_connection c;
    const char *db, *table;
    size_t second = 0;
    ls_thread gate;
    bool known = ls_table_locks_attach(&c);

    (void)ls_change_next_table(&g->near, &second, &db, &table);
    bool has_gate =
        known && second < g->near.names_size && ls_thread_start(&gate, "ls-gate", run_gate, g);
    if (!has_gate) {
        set(g, &g->starting, false);
    }
    if (known) {
        sweep(g);
    }
    stop(g);
    if (has_gate) {
        ls_thread_join(gate);
    }
    ls_own_connection_detach(&c);
}

static void *run_sweeper(void *arg)
{
    struct ls_guard *g = arg;

    ls_mutex_lock(&g->lock);
    while (g->next_id != 0) {
        g->near = g->next_near;
        g->connection_id = g->next_id;
        g->next_id = 0;
        g->starting = true;
        atomic_store(&g->running, true);
        ls_mutex_unlock(&g->lock);
        await_unguarded(g);
        guard_one(g);
        ls_mutex_lock(&g->lock);
        g->starting = false;
    }
    g->sweeper_ended = true;
    ls_mutex_unlock(&g->lock);
    return NULL;
}

struct ls_guard *ls_guard_create(const atomic_bool *open, const _Atomic int64_t *delivered,
                                 const struct ls_monitor *applied)
{
    struct ls_guard *g = ls_alloc(sizeof(*g));

    g->open = open;
    g->delivered = delivered;
    g->applied = applied;
    ls_mutex_init(&g->lock);
    ls_cond_init(&g->changed);
    return g;
}

void ls_guard_destroy(struct ls_guard *g)
{
    ls_mutex_lock(&g->lock);
    g->next_id = 0;
    ls_mutex_unlock(&g->lock);
    stop(g);
    if (g->has_sweeper) {
        ls_thread_join(g->sweeper);
    }
    ls_cond_destroy(&g->changed);
    ls_mutex_destroy(&g->lock);
    free(g);
}

void ls_guard_start(struct ls_guard *g, const struct ls_change_record *near)
{
    if (!ls_table_locks_known()) {
        return;
    }
    ls_mutex_lock(&g->lock);
    if (g->has_sweeper && g->sweeper_ended) {
        ls_thread_join(g->sweeper);
        g->has_sweeper = g->sweeper_ended = false;
    }
    g->has_sweeper = g->has_sweeper || ls_thread_start(&g->sweeper, "ls-sweeper", run_sweeper, g);
    g->next_near = *near;
    g->next_id = g->has_sweeper ? ls_server_connection_id() : 0;
    atomic_store(&g->running, false);
    ls_mutex_unlock(&g->lock);
}

bool ls_guard_is_starting(struct ls_guard *g)
{
    ls_mutex_lock(&g->lock);
    bool starting = g->next_id != 0 || g->starting;
    ls_mutex_unlock(&g->lock);
    return starting;
}

/* ---- appliers ---- */

bool ls_guard_is_near(struct ls_guard *g, const void *events, size_t size)
{
    struct ls_reader r = ls_reader_init(events, size);
    struct ls_piece names[2];
    bool found = false;

    while (!found && atomic_load(&g->running) && ls_table_maps_next(&r, names)) {
        ls_mutex_lock(&g->lock);
        found = ls_change_names_table(&g->near, names[0], names[1]);
        ls_mutex_unlock(&g->lock);
    }
    return found;
}

/* No write-set opens a fenced table, whose statement keeps writers out for its whole time. */
void ls_guard_enter(struct ls_guard *g, bool fragment)
{
    for (;;) {
        ls_mutex_lock(&g->lock);
        while (g->closed) {
            ls_cond_wait(&g->changed, &g->lock);
        }
        g->inside++;
        entry.inside = true;
        entry.locked = !fragment && !g->near.fenced && atomic_load(&g->running);
        snprintf(entry.db, sizeof(entry.db), "%.255s", g->near.names);
        snprintf(entry.table, sizeof(entry.table), "%.255s", table_of(g));
        ls_mutex_unlock(&g->lock);
        if (!entry.locked || ls_table_locks_try(entry.db, entry.table, LS_TABLE_LOCK_WRITE)) {
            return;
        }
        ls_guard_leave(g);
        ls_thread_sleep(POLL_US);
    }
}

void ls_guard_leave(struct ls_guard *g)
{
    if (!entry.inside) {
        return;
    }
    if (entry.locked) {
        ls_table_locks_release(entry.db, entry.table, LS_TABLE_LOCK_WRITE);
    }
    entry.inside = false;
    ls_mutex_lock(&g->lock);
    if (--g->inside == 0 && g->closed) {
        ls_cond_broadcast(&g->changed);
    }
    ls_mutex_unlock(&g->lock);
}
