/* See lease.h. */
#include "plugin/ctl/cluster/lease.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cluster/jobs.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/thread.h"

#include <errmsg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t RENEW_US = 3'000'000;
#define TRUSTED_US (LS_CTL_LEASE_S * INT64_C(1000000) * 2 / 3) /* after a renewal was sent */
constexpr int64_t RELEASE_US = 1'000'000;

struct ls_ctl_lease {
    MYSQL *mysql;
    ls_mutex in_use; /* the connection */
    ls_cond ending;
    atomic_bool ends;
    ls_thread thread;
    _Atomic int64_t renewed_us;
    /* The sessions of one lock share `lost`: when one is gone, the others lapse too. */
    atomic_bool own_lost, *lost;
};

struct ls_ctl_lock {
    struct ls_ctl_node **sessions;
    size_t count;
    atomic_bool lost;
};

/* A ping that fails may have taken the error of an aborted transaction. Breaking the connection
 * keeps its user from going on as if the transaction were still open. */
static void renew(struct ls_ctl_lease *l)
{
    int socket = (int)mysql_get_socket(l->mysql);
    int64_t sent_us = ls_clock_us();
    struct ls_ctl_guard guard;

    ls_ctl_guard_begin(&guard, l, socket, TRUSTED_US);
    bool answered = !atomic_load(&l->ends) && mysql_ping(l->mysql) == 0;
    if (ls_ctl_guard_end(&guard) == LS_OK && answered) {
        atomic_store(&l->renewed_us, sent_us);
        return;
    }
    atomic_store(l->lost, true);
    if ((int)mysql_get_socket(l->mysql) == socket) {
        ls_listen_break(socket);
    }
}

static void *keep_renewing(void *arg)
{
    struct ls_ctl_lease *l = arg;

    ls_mutex_lock(&l->in_use);
    while (!atomic_load(&l->ends) && !atomic_load(l->lost)) {
        if (!ls_cond_wait_until(&l->ending, &l->in_use, ls_clock_us() + RENEW_US) &&
            !atomic_load(&l->ends)) {
            renew(l);
        }
    }
    ls_mutex_unlock(&l->in_use);
    return NULL;
}

static void destroy(struct ls_ctl_lease *l)
{
    ls_cond_destroy(&l->ending);
    ls_mutex_destroy(&l->in_use);
    free(l);
}

/* net_write_timeout ends a session that is sending a result to a client that has died. */
static bool begin(struct ls_ctl_node *n, atomic_bool *lost)
{
    int64_t sent_us = ls_clock_us();

    if (!ls_ctl_exec(n, "SET SESSION wait_timeout = %d, net_write_timeout = %d", LS_CTL_LEASE_S,
                     LS_CTL_LEASE_S)) {
        return false;
    }
    if (n->lease != NULL) {
        return true;
    }
    struct ls_ctl_lease *l = ls_alloc(sizeof(*l));
    l->mysql = n->mysql;
    l->lost = lost != NULL ? lost : &l->own_lost;
    atomic_store(&l->renewed_us, sent_us);
    ls_mutex_init(&l->in_use);
    ls_cond_init(&l->ending);
    if (!ls_thread_start(&l->thread, "ls-lease", keep_renewing, l)) {
        destroy(l);
        n->error_number = CR_OUT_OF_MEMORY;
        snprintf(n->error, sizeof(n->error), "cannot create a thread");
        return false;
    }
    n->lease = l;
    return true;
}

bool ls_ctl_lease(struct ls_ctl_node *n)
{
    return begin(n, NULL);
}

void ls_ctl_lease_enter(struct ls_ctl_node *n)
{
    if (n->lease != NULL) {
        ls_mutex_lock(&n->lease->in_use);
    }
}

void ls_ctl_lease_leave(struct ls_ctl_node *n)
{
    if (n->lease != NULL) {
        ls_mutex_unlock(&n->lease->in_use);
    }
}

void ls_ctl_lease_end(struct ls_ctl_node *n)
{
    struct ls_ctl_lease *l = n->lease;

    if (l == NULL) {
        return;
    }
    atomic_store(&l->ends, true);
    ls_ctl_guard_expire(l);
    ls_mutex_lock(&l->in_use);
    ls_cond_signal(&l->ending);
    ls_mutex_unlock(&l->in_use);
    ls_thread_join(l->thread);
    destroy(l);
    n->lease = NULL;
}

/* ---- locks ---- */

static const char *uuid_of(const struct ls_ctl_node *n)
{
    return ls_ctl_status(n, "wsrep_gcomm_uuid");
}

static int by_uuid(const void *a, const void *b)
{
    return strcmp(uuid_of(*(struct ls_ctl_node *const *)a),
                  uuid_of(*(struct ls_ctl_node *const *)b));
}

static enum ls_rc take_on(struct ls_ctl_lock *lock, const char *name,
                          const struct ls_ctl_node *node, struct ls_error *err)
{
    struct ls_ctl_node *n = ls_ctl_node_new(node->address);
    char *got = NULL;

    lock->sessions[lock->count++] = n;
    if (ls_ctl_connect(n) && strcmp(uuid_of(n), uuid_of(node)) != 0) {
        return ls_error_set(err, LS_E_CLOSED,
                            "%s was restarted, or its address leads to several servers",
                            node->name);
    }
    if (!begin(n, &lock->lost) || !ls_ctl_job_mark(n) ||
        (got = ls_ctl_value(n, "SELECT GET_LOCK('%s', 0) <=> 1", name)) == NULL) {
        return ls_error_set(err, LS_E_CLOSED, "%s: %s", node->name, n->error);
    }
    bool ours = strcmp(got, "1") == 0;
    free(got);
    return ours ? LS_OK
                : ls_error_set(err, LS_E_BUSY, "another session on %s holds the lock '%s'",
                               node->name, name);
}

/* All take the nodes in one order, so the loser of the first takes none. */
enum ls_rc ls_ctl_lock_take(const char *name, struct ls_ctl_node *const *nodes, size_t count,
                            struct ls_ctl_lock **lock, struct ls_error *err)
{
    LS_AUTO struct ls_ctl_node **sorted = ls_alloc((count + 1) * sizeof(*sorted));
    enum ls_rc rc = LS_OK;

    for (size_t i = 0; i < count; i++) {
        sorted[i] = nodes[i];
    }
    qsort(sorted, count, sizeof(*sorted), by_uuid);
    *lock = ls_alloc(sizeof(**lock));
    (*lock)->sessions = ls_alloc((count + 1) * sizeof(*sorted));
    for (size_t i = 0; i < count && rc == LS_OK; i++) {
        rc = take_on(*lock, name, sorted[i], err);
    }
    if (rc != LS_OK) {
        ls_ctl_lock_release(*lock);
        *lock = NULL;
    }
    return rc;
}

bool ls_ctl_lock_is_held(struct ls_ctl_lock *lock)
{
    for (size_t i = 0; i < lock->count; i++) {
        if (ls_clock_us() - atomic_load(&lock->sessions[i]->lease->renewed_us) > TRUSTED_US) {
            atomic_store(&lock->lost, true);
        }
    }
    return !atomic_load(&lock->lost);
}

/* Closing a connection would release its lock only a moment later. The first is released last, so
 * that the next holder finds all free. */
void ls_ctl_lock_release(struct ls_ctl_lock *lock)
{
    if (lock == NULL) {
        return;
    }
    for (size_t i = lock->count; i-- > 0;) {
        LS_AUTO_NODE struct ls_ctl_node *n = lock->sessions[i];

        ls_ctl_lease_end(n);
        n->timeout_us = RELEASE_US;
        (void)ls_ctl_exec(n, "SELECT RELEASE_ALL_LOCKS()");
    }
    free(lock->sessions);
    free(lock);
}
