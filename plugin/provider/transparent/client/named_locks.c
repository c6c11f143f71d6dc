/* See named_locks.h. The server signals nothing of ours when it kills a session, so the waits ask
 * it at short intervals. */
#include "plugin/provider/transparent/client/named_locks.h"

#include "plugin/provider/mariadb/hooks/named_locks.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/lock_waits.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/transparent/locks.h"
#include "plugin/provider/transparent/rules/lock_pace.h"
#include "plugin/server/constants.h"

#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

constexpr int64_t KILL_CHECK_US = 20'000;
constexpr int64_t DEADLOCK_CHECK_US = 100'000;
constexpr int64_t CLIENT_CHECK_US = 1'000'000;
constexpr int64_t PAUSED_RELEASE_US = 1'000'000;
constexpr int64_t SECOND_TRY_US = 2000; /* after the first one began */
/* A holder on another node is shown with an id in this range. Its own could name a connection of
 * this node, in KILL or beside CONNECTION_ID(). The result still fits into an INT. */
#define REMOTE_ID_BASE 2000000000UL
#define REMOTE_IDS 100000000UL

enum outcome {
    PENDING,
    HELD,
    ON_NODE,
    BUSY, /* the log has refused a request that does not wait */
    TIMED_OUT,
    KILLED,
    /* These are errors. */
    DEADLOCK,
    FULL,
    NO_QUORUM,
    TOO_SLOW,
    OWN_PAUSE,
};

static void report(enum outcome outcome)
{
    static const struct {
        unsigned code;
        const char *text;
    } errors[] = {
        [DEADLOCK] = {LS_ER_LOCK_DEADLOCK,
                      "Deadlock found when trying to get lock; try restarting transaction"},
        [FULL] = {LS_ER_LOCK_TABLE_FULL,
                  "The cluster has reached its limit of 65536 held and awaited named locks"},
        [NO_QUORUM] = {LS_ER_UNKNOWN_COM_ERROR,
                       "Named locks need quorum, which this node has lost"},
        [TOO_SLOW] = {LS_ER_LOCK_WAIT_TIMEOUT,
                      "Lock wait timeout exceeded: this node is paused, or is behind the "
                      "cluster for longer than repl.causal_read_timeout"},
        [OWN_PAUSE] = {LS_ER_CANT_UPDATE_WITH_READLOCK,
                       "This session has paused the node, so it cannot use the cluster's "
                       "named locks. Run UNLOCK TABLES first"},
    };

    if (outcome >= DEADLOCK) {
        ls_named_locks_fail(errors[outcome].code, errors[outcome].text);
    }
}

struct wait {
    struct ls_provider *provider;
    uint64_t connection;
    int64_t holder_until_us; /* the client's time-out, for other holders */
    int64_t node_until_us;   /* the limit for this node's own delays */
    int64_t deadlock_check_us, client_check_us;
    bool is_paused, is_pauser;
};

static struct wait plan_wait(struct ls_provider *p, int64_t timeout_us)
{
    const int64_t now_us = ls_clock_us();
    struct wait w = {.provider = p,
                     .connection = ls_server_connection_id(),
                     .holder_until_us = now_us + timeout_us,
                     .client_check_us = now_us + CLIENT_CHECK_US};

    ls_mutex_lock(&p->lock);
    const int64_t patience_us = p->settings.causal_read_timeout_us;
    w.is_paused = p->gate.pause != LS_PAUSE_OFF;
    w.is_pauser = w.is_paused && p->gate.pauser == w.connection;
    ls_mutex_unlock(&p->lock);
    /* After a long time-out, a lagging node still has to learn whether another session holds it. */
    const int64_t own_us = timeout_us > 0 ? timeout_us + LS_LOCK_ANSWER_US : 0;
    w.node_until_us = now_us + (patience_us > own_us ? patience_us : own_us);
    return w;
}

static ls_cond *cond_of(const struct wait *w)
{
    return &w->provider->locks->changed[w->connection % LS_LOCKS_CONDS];
}

/* Checks whether the session is killed or its client has gone. As in the server, the latter counts
 * as a time-out. Call it without the mutex. */
static enum outcome check_session(struct wait *w)
{
    const int64_t now_us = ls_clock_us();

    if (ls_server_is_killed()) {
        return KILLED;
    }
    if (now_us < w->client_check_us) {
        return PENDING;
    }
    w->client_check_us = now_us + CLIENT_CHECK_US;
    return ls_client_socket_is_closed() ? TIMED_OUT : PENDING;
}

/* ---- releasing ---- */

/* A client may tell another one that the lock is free, so it waits until the release is ordered. A
 * paused node does not see that. */
static void await_releases(struct ls_provider *p)
{
    struct ls_locks *l = p->locks;
    const struct wait w = plan_wait(p, 0);
    const int64_t until_us = w.is_paused ? ls_clock_us() + PAUSED_RELEASE_US : w.node_until_us;

    ls_server_wait_begin();
    ls_mutex_lock(&l->lock);
    while (ls_lock_requests_are_ending(&l->requests, w.connection) &&
           ls_cond_wait_until(cond_of(&w), &l->lock, until_us)) {
    }
    ls_mutex_unlock(&l->lock);
    ls_server_wait_end();
}

/* Releases one lock. If the session releases only this one (is_single), it waits until the release
 * is ordered. If it releases all its locks, it waits only after the last of them, and then for all
 * their releases. */
static void release(void *ctx, void *lock, bool is_single)
{
    struct ls_provider *p = ctx;
    struct ls_locks *l = p->locks;
    struct ls_lock_request *r = lock;

    ls_mutex_lock(&l->lock);
    const uint64_t connection = r->bid.connection;
    while (r->pins > 0) {
        ls_cond_wait(&l->progressed, &l->lock);
    }
    ls_lock_requests_end(&l->requests, r);
    const bool waits =
        (is_single || ls_lock_requests_ownership(&l->requests, connection) != LS_LOCK_HOLDER) &&
        ls_lock_requests_are_ending(&l->requests, connection);
    ls_locks_unlock(p);
    if (waits) {
        await_releases(p);
    }
}

/* ---- acquiring ---- */

/* One call of GET_LOCK(). */
struct attempt {
    struct wait wait;
    struct ls_lock_bid bid;          /* that it makes, without an id */
    struct ls_lock_request *request; /* NULL: it has none now */
    struct ls_lock_pace pace;
};

/* Whether the waits end at a session of this node that waits for a metadata lock of this one. The
 * server does not see that deadlock, nor does the table. The pin keeps that session from ending
 * while the mutex is released. */
static bool is_in_deadlock_with_tables(struct ls_locks *l, const char *name)
{
    const struct ls_lock_bid *last = ls_lock_table_blocker(&l->requests.follower.table, name);
    struct ls_lock_request *holder =
        last != NULL ? ls_lock_requests_find(&l->requests, last) : NULL;

    if (holder == NULL || !holder->is_held) {
        return false;
    }
    holder->pins++;
    ls_mutex_unlock(&l->lock);
    const bool found = ls_lock_waits_for(holder->session, ls_server_connection());
    ls_mutex_lock(&l->lock);
    holder->pins--;
    ls_cond_broadcast(&l->progressed);
    return found;
}

static enum outcome check_deadlock(struct attempt *a, int64_t now_us)
{
    struct wait *w = &a->wait;

    if (now_us < w->deadlock_check_us || now_us >= w->holder_until_us) {
        return PENDING;
    }
    w->deadlock_check_us = now_us + DEADLOCK_CHECK_US;
    return is_in_deadlock_with_tables(w->provider->locks, a->bid.name) ? DEADLOCK : PENDING;
}

/* Returns the result of the call, if it has one by now. The mutex is held. */
static enum outcome judge(struct attempt *a, int64_t now_us)
{
    const struct wait *w = &a->wait;
    struct ls_lock_request *r = a->request;

    if (r == NULL) {
        return now_us >= w->node_until_us ? TOO_SLOW : check_deadlock(a, now_us);
    }
    switch (r->state) {
    case LS_LOCK_LOCAL:
        return ON_NODE;
    case LS_LOCK_QUEUED:
        return now_us >= w->holder_until_us ? TIMED_OUT : check_deadlock(a, now_us);
    case LS_LOCK_BUSY:
        return BUSY;
    case LS_LOCK_DEADLOCK:
        return DEADLOCK;
    case LS_LOCK_FULL:
        return FULL;
    case LS_LOCK_LOST:
        return NO_QUORUM;
    case LS_LOCK_GRANTED:
        r->is_held = ls_monitor_position(&w->provider->apply_order) >= r->freed_at;
        break;
    case LS_LOCK_UNSENT:
    case LS_LOCK_SENT:
        break;
    }
    if (r->is_held) {
        /* An inconsistent node passes seqnos without applying them. */
        return atomic_load(&w->provider->state.inconsistent) ? NO_QUORUM : HELD;
    }
    return now_us >= w->node_until_us ? TOO_SLOW : PENDING;
}

static bool is_delivery_stopped(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    const bool is = p->gate.pause != LS_PAUSE_OFF || p->gate.dumping;
    ls_mutex_unlock(&p->lock);
    return is;
}

static enum ls_lock_stage stage_of(const struct ls_lock_request *r)
{
    return r == NULL                     ? LS_LOCK_STAGE_OUTSIDE
           : r->state == LS_LOCK_QUEUED  ? LS_LOCK_STAGE_QUEUED
           : r->state == LS_LOCK_GRANTED ? LS_LOCK_STAGE_GRANTED
                                         : LS_LOCK_STAGE_UNANSWERED;
}

/* Gathers the facts for transparent/rules/lock_pace.h, and returns its decision. The mutex is held.
 */
static enum ls_lock_step next_step(struct attempt *a, bool is_paused, int64_t now_us)
{
    const struct ls_provider *p = a->wait.provider;
    const struct ls_lock_requests *q = &p->locks->requests;
    const struct ls_lock_table *table = &q->follower.table;

    if (a->request == NULL &&
        (q->follower.view.transparent_since == 0 || q->follower.knowledge == LS_LOCK_OUT)) {
        return LS_LOCK_STEP_ASK; /* the request ends at once, and never reaches the log */
    }
    struct ls_lock_pace_facts f = {.stage = stage_of(a->request),
                                   .now_us = now_us,
                                   .is_paused = is_paused,
                                   .is_table_stale =
                                       q->follower.knowledge != LS_LOCK_KNOWS ||
                                       ls_lock_requests_are_ending(q, a->bid.connection),
                                   .applied = ls_monitor_position(&p->apply_order),
                                   .needed = ls_lock_table_freed_at(table, a->bid.name)};

    a->bid.node = q->follower.self.id;
    if (f.stage == LS_LOCK_STAGE_GRANTED) {
        f.needed = a->request->freed_at;
    } else if (ls_lock_table_holder(table, a->bid.name) != NULL) {
        f.needed = atomic_load(&p->delivered_seqno);
        f.is_in_vain = a->bid.kind == LS_LOCK_TRY || ls_lock_table_closes_cycle(table, &a->bid);
    }
    return ls_lock_pace_step(&a->pace, &f);
}

static struct ls_lock_request *begin(struct ls_provider *p, const char *name,
                                     enum ls_lock_kind kind)
{
    const uint64_t connection = ls_server_connection_id();
    void *session = ls_server_connection();

    ls_mutex_lock(&p->locks->lock);
    struct ls_lock_request *r = ls_lock_requests_begin(&p->locks->requests, connection, name, kind);
    r->session = session;
    ls_locks_unlock(p);
    return r;
}

/* Ends the request without a wait: an applier may be waiting for this session, or the log for this
 * node. */
static void withdraw(struct attempt *a)
{
    struct ls_provider *p = a->wait.provider;

    ls_mutex_lock(&p->locks->lock);
    ls_lock_requests_end(&p->locks->requests, a->request);
    ls_locks_unlock(p);
    a->request = NULL;
}

/* Takes one step towards the lock, or waits for a short time. */
static enum outcome advance(struct attempt *a)
{
    struct ls_provider *p = a->wait.provider;
    const bool is_paused = is_delivery_stopped(p);

    ls_mutex_lock(&p->locks->lock);
    const int64_t now_us = ls_clock_us();
    a->bid.kind = now_us < a->wait.holder_until_us ? LS_LOCK_WAIT : LS_LOCK_TRY;
    const enum ls_lock_stage judged = stage_of(a->request);
    const enum outcome outcome = judge(a, now_us); /* which may release the mutex meanwhile */
    const enum ls_lock_stage stage = stage_of(a->request);
    if (outcome != PENDING || stage != judged) {
        ls_mutex_unlock(&p->locks->lock);
        return outcome;
    }
    const enum ls_lock_step step = next_step(a, is_paused, now_us);
    const bool awaits_applier =
        stage == LS_LOCK_STAGE_GRANTED || (stage == LS_LOCK_STAGE_OUTSIDE && a->pace.awaited != 0);
    if (step == LS_LOCK_STEP_WAIT && !awaits_applier) {
        ls_cond_wait_until(cond_of(&a->wait), &p->locks->lock, now_us + KILL_CHECK_US);
    }
    ls_mutex_unlock(&p->locks->lock);

    if (step == LS_LOCK_STEP_ASK) {
        a->request = begin(p, a->bid.name, a->bid.kind);
        return PENDING;
    }
    if (step == LS_LOCK_STEP_WITHDRAW) {
        withdraw(a);
    } else if (awaits_applier) {
        (void)ls_monitor_wait(&p->apply_order, a->pace.awaited, now_us + KILL_CHECK_US, NULL, NULL);
    }
    return check_session(&a->wait);
}

static enum outcome await_result(struct attempt *a)
{
    enum outcome outcome = PENDING;

    while (outcome == PENDING) {
        outcome = advance(a);
    }
    return outcome;
}

/* Asks the cluster for the lock. A client that disconnects does not wait for its releases, so the
 * next request can overtake them. A request without a time-out is therefore made a second time if
 * it finds the lock held. */
static enum outcome ask_cluster(const struct wait *w, const char *name, void **lock)
{
    struct attempt a = {.wait = *w, .bid.connection = w->connection};

    ls_text_copy(a.bid.name, sizeof(a.bid.name), name);
    ls_server_wait_begin();
    enum outcome outcome = await_result(&a);
    if (outcome == BUSY) {
        const int64_t early_us = a.pace.asked_us + SECOND_TRY_US - ls_clock_us();

        withdraw(&a);
        if (early_us > 0) {
            ls_thread_sleep(early_us);
        }
        outcome = await_result(&a);
    }
    ls_server_wait_end();
    outcome = outcome == BUSY ? TIMED_OUT : outcome;
    if (outcome == HELD) {
        *lock = a.request;
    } else if (a.request != NULL && (outcome == TIMED_OUT || outcome == DEADLOCK)) {
        release(w->provider, a.request, true);
    } else if (a.request != NULL) {
        withdraw(&a);
    }
    return outcome;
}

static enum ls_named_result acquire(void *ctx, const char *name, bool has_it, double *timeout_s,
                                    void **lock)
{
    struct wait w = plan_wait(ctx, *timeout_s > 0 ? (int64_t)(*timeout_s * 1e6) : 0);
    enum outcome outcome;

    if (ls_locks_ownership(ctx, w.connection) == LS_LOCK_FORMER_HOLDER) {
        outcome = NO_QUORUM;
    } else if (has_it) {
        outcome = HELD;
    } else {
        outcome = w.is_pauser ? OWN_PAUSE : ask_cluster(&w, name, lock);
    }
    const int64_t left_us = w.holder_until_us - ls_clock_us();
    *timeout_s = left_us > 0 ? (double)left_us / 1e6 : 0;
    report(outcome);
    if (outcome == HELD || outcome == ON_NODE) {
        return LS_NAMED_GO_ON;
    }
    return outcome == TIMED_OUT ? LS_NAMED_TIMED_OUT : LS_NAMED_FAILED;
}

static void *adopt(void *ctx, const char *name)
{
    return begin(ctx, name, LS_LOCK_ADOPT);
}

/* ---- reading ---- */

static unsigned long shown_id(const struct ls_lock_follower *f, const struct ls_lock_bid *holder,
                              uint64_t own)
{
    const unsigned long remote = REMOTE_ID_BASE + holder->connection % REMOTE_IDS;

    if (ls_uuid_equal(&holder->node, &f->self.id)) {
        return holder->connection;
    }
    return remote + (remote == own);
}

/* Gets a log index that covers every entry that any node has acted on, as in rule 25 (causal
 * reads). */
static enum outcome find_index(struct wait *w, uint64_t *index)
{
    struct ls_engine *e = ls_node_use_engine(w->provider);
    int64_t seqno;

    if (e == NULL) {
        return NO_QUORUM;
    }
    const int64_t left_us = w->node_until_us - ls_clock_us();
    const enum ls_rc rc = ls_engine_read_index(e, left_us > 0 ? left_us : 0, index, &seqno);
    ls_node_drop_engine(w->provider);
    if (rc == LS_OK) {
        return PENDING;
    }
    return rc == LS_E_TIMEOUT ? TOO_SLOW : NO_QUORUM;
}

/* Looks up the lock's holder if this node has delivered that index, or else waits briefly. Returns
 * HELD once *id is set, to 0 if the lock is free. */
static enum outcome read_at(struct wait *w, uint64_t index, const char *name, unsigned long *id)
{
    struct ls_locks *l = w->provider->locks;
    const struct ls_lock_follower *f = &l->requests.follower;
    enum outcome outcome = PENDING;

    ls_mutex_lock(&l->lock);
    if (f->knowledge == LS_LOCK_OUT) {
        outcome = NO_QUORUM;
    } else if (f->knowledge == LS_LOCK_KNOWS && atomic_load(&l->delivered) >= index) {
        const struct ls_lock_bid *holder = ls_lock_table_holder(&f->table, name);
        *id = holder != NULL ? shown_id(f, holder, w->connection) : 0;
        outcome = HELD;
    } else if (ls_clock_us() >= w->node_until_us) {
        outcome = TOO_SLOW;
    } else {
        ls_cond_wait_until(&l->progressed, &l->lock, ls_clock_us() + KILL_CHECK_US);
    }
    ls_mutex_unlock(&l->lock);
    return outcome == PENDING ? check_session(w) : outcome;
}

static bool find_holder(void *ctx, const char *name, unsigned long *id)
{
    struct ls_provider *p = ctx;
    struct wait w = plan_wait(p, 0);
    uint64_t index = 0;

    ls_server_wait_begin();
    enum outcome outcome = w.is_pauser ? OWN_PAUSE : find_index(&w, &index);
    atomic_fetch_add(&p->locks->readers, 1);
    while (outcome == PENDING) {
        outcome = read_at(&w, index, name, id);
    }
    atomic_fetch_sub(&p->locks->readers, 1);
    ls_server_wait_end();
    report(outcome);
    return outcome == HELD;
}

static bool find_held(void *ctx, char *name, size_t size)
{
    struct ls_locks *l = ((struct ls_provider *)ctx)->locks;
    const uint64_t connection = ls_server_connection_id();

    ls_mutex_lock(&l->lock);
    const struct ls_lock_request *r = ls_lock_requests_held_by(&l->requests, connection);
    if (r != NULL) {
        ls_text_copy(name, size, r->bid.name);
    }
    ls_mutex_unlock(&l->lock);
    return r != NULL;
}

/* Whether the lock is the cluster's. lockstepctl of any release takes its own locks once on each
 * node, also without quorum, so those stay local. */
static bool covers(const char *name)
{
    static const char *const own[] = {"lockstep-", "lockstepctl "};

    for (size_t i = 0; i < sizeof(own) / sizeof(own[0]); i++) {
        if (strncmp(name, own[i], strlen(own[i])) == 0) {
            return false;
        }
    }
    return true;
}

/* Whether cluster.transparent is on in the last delivered view, which the server may not have
 * yet. */
static bool is_on(void *ctx)
{
    struct ls_locks *l = ((struct ls_provider *)ctx)->locks;

    ls_mutex_lock(&l->lock);
    const bool on = l->requests.follower.view.transparent_since != 0;
    ls_mutex_unlock(&l->lock);
    return on;
}

void ls_named_locks_serve(struct ls_provider *p)
{
    static const struct ls_named_lock_calls calls = {.covers = covers,
                                                     .is_on = is_on,
                                                     .acquire = acquire,
                                                     .adopt = adopt,
                                                     .release = release,
                                                     .find_holder = find_holder,
                                                     .find_held = find_held};

    ls_named_locks_intercept(p != NULL ? &calls : NULL, p);
}
