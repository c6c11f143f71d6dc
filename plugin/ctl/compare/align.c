/* Finds or makes a moment at which all nodes are at one seqno; align.h has the method. */
#include "plugin/ctl/compare/align.h"

#include "plugin/ctl/cli/interrupt.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <errmsg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define QUIET_TRIES 3
#define BARRIER_TRIES 3
constexpr int64_t POLL_US = 500;
#define BARRIER_DB "lockstepctl"

static bool read_seqno(struct ls_ctl_node *n, int64_t *seqno)
{
    json_auto_t *rows = ls_ctl_rows(n, "SHOW GLOBAL STATUS LIKE 'wsrep_last_committed'");

    *seqno = ls_ctl_json_number(json_array_get(rows, 0), "Value", -1);
    return rows != NULL;
}

static bool all_at(const struct ls_verify *v, int64_t seqno)
{
    for (size_t i = 0; i < v->count; i++) {
        if (ls_verify_is_in_part(v, &v->peers[i]) && v->peers[i].seqno != seqno) {
            return false;
        }
    }
    return seqno >= 0;
}

/* ---- a quiet cluster ---- */

static bool catch_up_and_read_seqno(struct ls_verify_peer *p, void *ctx)
{
    return ls_verify_catch_up(p, NULL) && read_seqno(p->control, &p->seqno);
}

/* A commit is visible shortly before wsrep_last_committed counts it. But whatever the step saw was
 * ordered before the second causal read, which waits until it is counted. */
static enum ls_verify_alignment try_quiet(struct ls_verify *v, ls_verify_step *step, void *ctx)
{
    if (!ls_verify_each(v, catch_up_and_read_seqno, NULL)) {
        return LS_VERIFY_FAILED;
    }
    v->seqno = v->peers[0].seqno;
    if (!all_at(v, v->seqno)) {
        return LS_VERIFY_BUSY;
    }
    if (!ls_verify_each(v, step, ctx) || !ls_verify_each(v, catch_up_and_read_seqno, NULL)) {
        return LS_VERIFY_FAILED;
    }
    if (all_at(v, v->seqno)) {
        return LS_VERIFY_ALIGNED;
    }
    return ls_verify_each(v, ls_verify_exec, "ROLLBACK") ? LS_VERIFY_BUSY : LS_VERIFY_FAILED;
}

/* ---- the barrier ---- */

struct barrier {
    struct ls_verify *v;
    char table[40];
    struct ls_verify_peer *origin;
    struct ls_ctl_node *sender; /* a third connection to the origin */
    unsigned long sender_id;
    atomic_bool sent; /* the statement has ended */
    ls_verify_step *step;
    bool (*then)(void *ctx); /* may be NULL */
    void *ctx;
};

static bool lock_name(struct ls_verify_peer *p, void *ctx)
{
    const struct barrier *b = ctx;
    int64_t held_us = p->late ? 2 * b->v->max_pause_us + LS_VERIFY_REPLICA_US : b->v->max_pause_us;

    return ls_ctl_exec(p->control, "SET SESSION wait_timeout = %lld",
                       (long long)(held_us / 1000000 + 2)) &&
           ls_ctl_exec(p->control, "BACKUP LOCK `" BARRIER_DB "`.`%s`", b->table);
}

/* Closes the connection if that is the only way to release the lock. */
static bool unlock_name(struct ls_verify_peer *p, void *ctx)
{
    int64_t timeout_us = p->control->timeout_us;

    p->control->timeout_us = ls_ctl_common.timeout_us;
    bool released = ls_ctl_exec(p->control, "BACKUP UNLOCK") &&
                    ls_ctl_exec(p->control, "SET SESSION wait_timeout = 86400");
    p->control->timeout_us = timeout_us;
    if (!released) {
        ls_ctl_disconnect(p->control);
    }
    return released;
}

static void *send_statement(void *arg)
{
    struct barrier *b = arg;

    ls_ctl_exec(b->sender, "DROP TABLE IF EXISTS `" BARRIER_DB "`.`%s`", b->table);
    atomic_store(&b->sent, true);
    return NULL;
}

/* Limits the reader's next query to the rest of the pause. False: that is over. */
static bool in_time(const struct ls_verify *v, struct ls_ctl_node *reader)
{
    reader->timeout_us = v->pause_ends_us - ls_clock_us();
    if (reader->timeout_us > 0 && !ls_ctl_interrupted()) {
        return true;
    }
    reader->error_number = CR_SERVER_LOST;
    return false;
}

/* Waits until the statement waits for our lock on its origin, which is then just before it. */
static bool find_seqno(struct barrier *b)
{
    struct ls_ctl_node *n = b->origin->reader;

    while (!atomic_load(&b->sent) && in_time(b->v, n)) {
        LS_AUTO char *state = ls_ctl_value(
            n, "SELECT STATE FROM information_schema.PROCESSLIST WHERE ID = %lu", b->sender_id);
        bool waits = state != NULL && strcmp(state, "Waiting for table metadata lock") == 0;
        if (waits) {
            return (in_time(b->v, n) && read_seqno(n, &b->v->seqno)) ||
                   ls_verify_failed(b->v, b->origin, n);
        }
        if (n->error_number != 0) {
            break;
        }
        ls_thread_sleep(POLL_US);
    }
    return ls_verify_failed(b->v, b->origin, n);
}

/* The seqno is read again afterwards: it shows that the lock has held. */
static bool step_at_barrier(struct ls_verify_peer *p, void *ctx)
{
    const struct barrier *b = ctx;

    for (;;) {
        if (!in_time(b->v, p->reader) || !read_seqno(p->reader, &p->seqno)) {
            return false;
        }
        if (p->seqno >= b->v->seqno) {
            break;
        }
        ls_thread_sleep(POLL_US);
    }
    return in_time(b->v, p->reader) && b->step(p, b->ctx) && in_time(b->v, p->reader) &&
           read_seqno(p->reader, &p->seqno);
}

bool ls_verify_is_paused(const struct ls_verify *v, struct ls_verify_peer *p)
{
    if (!in_time(v, p->reader) || !read_seqno(p->reader, &p->seqno)) {
        return false;
    }
    if (p->seqno != v->seqno) {
        return ls_verify_fail_node(p->reader, CR_SERVER_LOST,
                                   "it committed a write-set while commits were to be paused");
    }
    return in_time(v, p->reader);
}

static bool open_sender(struct barrier *b)
{
    struct ls_verify *v = b->v;

    b->origin = &v->peers[0];
    for (size_t i = 1; i < ls_verify_voting_peers(v); i++) {
        if (strcmp(ls_ctl_variable(b->origin->reader, "read_only"), "OFF") != 0) {
            b->origin = &v->peers[i];
        }
    }
    b->sender = ls_ctl_node_new(b->origin->reader->address);
    if (!ls_ctl_connect(b->sender) ||
        (strcmp(ls_ctl_variable(b->sender, "wsrep_osu_method"), "RSU") == 0 &&
         !ls_ctl_exec(b->sender, "SET SESSION wsrep_OSU_method = TOI"))) {
        return ls_verify_failed(v, b->origin, b->sender);
    }
    b->sender_id = mysql_thread_id(b->sender->mysql);
    b->sender->timeout_us += v->max_pause_us;
    return true;
}

/* From sending the statement to releasing the locks. */
static enum ls_verify_alignment hold(struct barrier *b)
{
    struct ls_verify *v = b->v;
    int64_t timeout_us = v->peers[0].reader->timeout_us;
    int64_t start_us = ls_clock_us();
    ls_thread thread;

    v->pause_ends_us = start_us + v->max_pause_us;
    bool started = ls_thread_start(&thread, "barrier", send_statement, b);
    bool stepped = started && find_seqno(b) && ls_verify_each(v, step_at_barrier, b);
    if (stepped && b->then != NULL && all_at(v, v->seqno) && !atomic_load(&b->sent)) {
        stepped = b->then(b->ctx);
    }
    bool passed = atomic_load(&b->sent);
    bool late = ls_clock_us() >= v->pause_ends_us;
    struct ls_verify failure = *v;

    bool released = ls_verify_each(v, unlock_name, NULL);
    int64_t pause_us = ls_clock_us() - start_us;
    for (size_t i = 0; i < v->count; i++) {
        v->peers[i].reader->timeout_us = timeout_us;
    }
    if (started) {
        ls_thread_join(thread);
    }
    if (passed && b->sender->error_number != 0) {
        ls_verify_failed(v, b->origin, b->sender);
        return LS_VERIFY_BUSY;
    }
    v->pauses++;
    v->longest_pause_us = pause_us > v->longest_pause_us ? pause_us : v->longest_pause_us;
    if (stepped && released && !passed && all_at(v, v->seqno)) {
        return LS_VERIFY_ALIGNED;
    }
    if (started && !stepped && !late && !passed) {
        ls_verify_fail(v, failure.error_number, failure.error);
        return LS_VERIFY_FAILED;
    }
    ls_verify_fail(v, CR_SERVER_LOST,
                   late ? "the nodes did not reach one seqno within --max-pause"
                        : "a node committed a write-set while commits were to be paused");
    return LS_VERIFY_BUSY;
}

/* Runs the step on the late peers, which their locks have held at the barrier. */
static enum ls_verify_alignment follow(struct barrier *b)
{
    struct ls_verify *v = b->v;
    int64_t timeout_us = v->peers[0].reader->timeout_us;

    v->pause_ends_us = ls_clock_us() + v->max_pause_us + LS_VERIFY_REPLICA_US;
    bool stepped = ls_verify_each(v, step_at_barrier, b);
    bool late = ls_clock_us() >= v->pause_ends_us, aligned = stepped && all_at(v, v->seqno);
    for (struct ls_verify_peer *p = v->peers; p < v->peers + v->count; p++) {
        bool missed = p->late && (p->failed ? late : p->seqno != v->seqno);

        p->misses = missed ? p->misses + 1 : 0;
    }
    if (stepped && !aligned) {
        ls_verify_fail(v, CR_SERVER_LOST,
                       "a replica did not pause at the same seqno as the other nodes");
    }
    aligned = aligned && (b->then == NULL || b->then(b->ctx));
    for (size_t i = 0; i < v->count; i++) {
        v->peers[i].reader->timeout_us = timeout_us;
    }
    return aligned && ls_verify_each(v, unlock_name, NULL) ? LS_VERIFY_ALIGNED : LS_VERIFY_FAILED;
}

static bool has_late_peers(const struct ls_verify *v)
{
    for (size_t i = 0; i < v->count; i++) {
        if (v->peers[i].late) {
            return true;
        }
    }
    return false;
}

/* The late peers lock first, because the other locks last only a little longer than the pause. */
static enum ls_verify_alignment pass_barrier(struct barrier *b)
{
    struct ls_verify *v = b->v;

    v->part = LS_VERIFY_LATE;
    bool locked = ls_verify_each(v, lock_name, b);
    v->part = LS_VERIFY_PROMPT;
    locked = locked && ls_verify_each(v, lock_name, b);
    enum ls_verify_alignment result = locked ? hold(b) : LS_VERIFY_BUSY;
    v->part = LS_VERIFY_LATE;
    if (result == LS_VERIFY_ALIGNED && has_late_peers(v)) {
        result = follow(b);
    }
    v->part = LS_VERIFY_ALL;
    for (size_t i = 0; i < v->count; i++) {
        if (!locked || (v->peers[i].late && result != LS_VERIFY_ALIGNED)) {
            ls_ctl_disconnect(v->peers[i].control);
        }
    }
    return result;
}

/* A replica takes no statement for a barrier. By itself it needs none: it can stop applying. */
static bool step_on_paused_replica(struct ls_verify_peer *p, void *ctx)
{
    const struct barrier *b = ctx;
    bool ok = ls_ctl_exec(p->control, "SET SESSION wsrep_sync_wait = 0, wait_timeout = %d",
                          (int)(LS_VERIFY_REPLICA_US / 1'000'000)) &&
              ls_ctl_exec(p->control, "FLUSH TABLES WITH READ LOCK") &&
              read_seqno(p->control, &b->v->seqno) && b->step(p, b->ctx) &&
              read_seqno(p->control, &p->seqno) && ls_ctl_exec(p->control, "UNLOCK TABLES") &&
              ls_ctl_exec(p->control, "SET SESSION wsrep_sync_wait = 1, wait_timeout = 86400");

    if (!ok) {
        ls_ctl_disconnect(p->control);
    }
    return ok;
}

enum ls_verify_alignment ls_verify_paused(struct ls_verify *v, ls_verify_step *step,
                                          bool (*then)(void *ctx), void *ctx)
{
    struct barrier b = {.v = v, .step = step, .then = then, .ctx = ctx};
    enum ls_verify_alignment result = LS_VERIFY_BUSY;

    snprintf(b.table, sizeof(b.table), LS_VERIFY_BARRIER "%016llx",
             (unsigned long long)ls_os_random());
    if (v->barrier_table != NULL) {
        snprintf(b.table, sizeof(b.table), "%s", v->barrier_table);
    }
    /* Catching up first keeps a lagging node from prolonging the pause. */
    if (open_sender(&b) && ls_verify_each(v, ls_verify_catch_up, NULL)) {
        result = pass_barrier(&b);
    }
    ls_ctl_node_free(b.sender);
    return result;
}

enum ls_verify_alignment ls_verify_aligned(struct ls_verify *v, ls_verify_step *step, void *ctx,
                                           bool may_pause)
{
    enum ls_verify_alignment result = LS_VERIFY_BUSY;

    for (int i = 0; i < QUIET_TRIES && result == LS_VERIFY_BUSY; i++) {
        result = try_quiet(v, step, ctx);
    }
    if (result == LS_VERIFY_BUSY && v->alone && v->peers[0].replica) {
        struct barrier b = {.v = v, .step = step, .ctx = ctx};

        return !ls_verify_each(v, step_on_paused_replica, &b) ? LS_VERIFY_FAILED
               : all_at(v, v->seqno)                          ? LS_VERIFY_ALIGNED
                                                              : LS_VERIFY_BUSY;
    }
    for (int i = 1; result == LS_VERIFY_BUSY && may_pause && v->no_barrier[0] == '\0'; i++) {
        result = ls_verify_paused(v, step, NULL, ctx);
        if (result != LS_VERIFY_BUSY) {
            break;
        }
        if (!ls_verify_recover(v)) {
            return LS_VERIFY_FAILED;
        }
        /* Each attempt that runs out of time has stopped the cluster for that long. */
        if (!ls_verify_may_retry(v) || i == BARRIER_TRIES) {
            snprintf(v->no_barrier, sizeof(v->no_barrier), "pausing writes failed (%s)", v->error);
        }
    }
    return result;
}
