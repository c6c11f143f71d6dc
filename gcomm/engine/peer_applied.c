/* Tracks what the peers have applied. A node that needs to know subscribes, and its peers report
 * their position until it unsubscribes.
 *
 * With ack.level=applied a node is always subscribed: a commit returns when every healthy member
 * has applied it. A member that stalls is not waited for until it has caught up.
 *
 * The value of WANT_APPLIED has the bits below. A node that has seen WANT_IF_READ on a connection
 * says there whether its clients read, at once and at each change, by two values of APPLIED that
 * are no seqnos. */
#include "gcomm/engine/peer_applied.h"

#include "gcomm/engine/applier_wait.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/peers.h"

constexpr int64_t PATIENCE_US = 1'500'000; /* as with ack.level=all: core's quiet_us */
constexpr int64_t REPLICA_US = 100'000; /* between reports to a replica, whose link may be thin */
constexpr int64_t RECHECK_US = 50'000;  /* a waiter rechecks that the node is still primary */
constexpr int64_t READERS_US = 60'000'000; /* for how long a read counts */

enum { WANT_ALL = 1, WANT_IF_READ = 2 };
#define HAS_READERS UINT64_MAX
#define HAS_NO_READERS (UINT64_MAX - 1)

static bool is_awaited(const struct ls_engine *e)
{
    return atomic_load_explicit(&e->applied_option, memory_order_relaxed) ||
           atomic_load_explicit(&e->applied_waiters, memory_order_relaxed) > 0;
}

static void ask_peer(struct ls_engine *e, const struct engine_peer *p)
{
    (void)ls_net_send_signal(e->net, &p->id, LS_SIGNAL_WANT_APPLIED, e->want_applied);
}

void ls_engine_want_applied(struct ls_engine *e, bool on)
{
    atomic_store(&e->applied_option, on);
    engine_wake_loop(e);
}

void ls_engine_watch_applied(struct ls_engine *e, bool on)
{
    e->watch_applied = on; /* the end of the turn informs the peers */
}

int64_t ls_engine_peer_applied(struct ls_engine *e, const struct ls_uuid *peer)
{
    const struct engine_peer *p = engine_peers_find(e, peer);

    return p != NULL && p->up ? p->applied : LS_SEQNO_UNDEFINED;
}

void ls_engine_applied_to(struct ls_engine *e, int64_t seqno)
{
    atomic_store_explicit(&e->applied_here, seqno, memory_order_relaxed);
    if (atomic_load_explicit(&e->applied_wanted_there, memory_order_relaxed)) {
        engine_wake_loop(e);
    }
}

void ls_engine_note_read(struct ls_engine *e)
{
    const int64_t now_us = ls_clock_us();

    if (atomic_exchange(&e->read_until_us, now_us + READERS_US) <= now_us) {
        engine_wake_loop(e);
    }
}

/* A disconnected peer may still serve reads. It counts as having applied nothing, and is waited for
 * as long as a stalled one. A crashed member is removed sooner than that. */
void engine_peer_applied_down(struct ls_engine *e, struct engine_peer *p)
{
    p->applied = LS_SEQNO_UNDEFINED;
    p->applied_moved_us = e->now_us;
    p->has_no_readers = p->wants_if_read = false;
    p->readers_notice = READERS_UNASKED;
}

void engine_peer_applied_up(struct ls_engine *e, struct engine_peer *p)
{
    engine_peer_applied_down(e, p); /* until it has answered */
    if (e->want_applied != 0) {
        ask_peer(e, p);
    }
}

static bool is_subscribed(const struct ls_engine *e, const struct engine_peer *p)
{
    return p->up && (p->wants_applied || (p->wants_if_read && e->has_readers));
}

static void count_subscribers(struct ls_engine *e)
{
    bool any = false;

    for (size_t i = 0; i < e->peer_count; i++) {
        any |= is_subscribed(e, &e->peers[i]);
    }
    atomic_store(&e->applied_wanted_there, any);
}

void engine_peer_applied_wanted(struct ls_engine *e, struct engine_peer *p, uint64_t want)
{
    p->wants_applied = (want & ~(uint64_t)WANT_IF_READ) != 0;
    p->wants_if_read = (want & WANT_IF_READ) != 0;
    if (p->wants_if_read && p->readers_notice == READERS_UNASKED) {
        p->readers_notice = READERS_ASKED;
    }
    p->applied_sent = LS_SEQNO_UNDEFINED;
    count_subscribers(e);
}

void engine_peer_applied_reported(struct ls_engine *e, struct engine_peer *p, uint64_t value)
{
    if (value == HAS_READERS || value == HAS_NO_READERS) {
        p->has_no_readers = value == HAS_NO_READERS;
        return;
    }
    p->applied = value <= (uint64_t)LS_COUNT_MAX ? (int64_t)value : 0;
    p->applied_moved_us = e->now_us;
    engine_peer_applied_update(e);
}

/* Whether a member is waited for. */
static bool counts(struct ls_engine *e, const struct ls_member *m, struct engine_peer *p,
                   int64_t wanted)
{
    if (m->no_data || m->replica || m->state != LS_NODE_SYNCED || p == NULL) {
        return false;
    }
    if (p->applied >= wanted) {
        p->applied_moved_us = e->now_us;
        if (p->applied_stalled && atomic_load(&e->applied_option)) {
            ls_info("%s has caught up: commits wait for it again (ack.level=applied)", m->name);
        }
        p->applied_stalled = false;
    } else if (!p->applied_stalled && e->now_us - p->applied_moved_us > PATIENCE_US) {
        p->applied_stalled = true;
        if (atomic_load(&e->applied_option)) {
            ls_info("%s has applied nothing for %.1f s: commits do not wait for it "
                    "(ack.level=applied) until it has caught up",
                    m->name, PATIENCE_US / 1e6);
        }
    }
    return !p->applied_stalled;
}

/* Computes the seqno that all awaited members have applied. */
void engine_peer_applied_update(struct ls_engine *e)
{
    struct ls_core_status st;
    int64_t all = INT64_MAX;

    if (!e->applied_counted) {
        return;
    }
    ls_core_get_status(e->core, &st);
    ls_mutex_lock(&e->mutex);
    int64_t wanted = e->applied_awaited;
    ls_mutex_unlock(&e->mutex);
    for (uint32_t i = 0; st.config != NULL && i < st.config->count; i++) {
        const struct ls_member *m = &st.config->members[i];
        struct engine_peer *p = engine_peers_find(e, &m->id);
        if (!ls_uuid_equal(&m->id, &e->identity.id) && counts(e, m, p, wanted) &&
            p->applied < all) {
            all = p->applied;
        }
    }
    ls_mutex_lock(&e->mutex);
    if (all != e->applied_by_all) {
        e->applied_by_all = all;
        ls_cond_broadcast(&e->applied_moved);
    }
    ls_mutex_unlock(&e->mutex);
}

static bool is_report_due(struct ls_engine *e, struct engine_peer *p)
{
    struct ls_core_status st;

    if (e->now_us < p->applied_due_us) {
        return false;
    }
    ls_core_get_status(e->core, &st);
    p->applied_due_us = ls_config_is_replica(st.config, &p->id) ? e->now_us + REPLICA_US : 0;
    return true;
}

static void tell_readers(struct ls_engine *e)
{
    const bool has_readers = e->now_us < atomic_load(&e->read_until_us);
    const bool changed = has_readers != e->has_readers;

    e->has_readers = has_readers;
    for (size_t i = 0; i < e->peer_count; i++) {
        struct engine_peer *p = &e->peers[i];

        if (p->readers_notice == READERS_ASKED || (p->readers_notice == READERS_TOLD && changed)) {
            p->readers_notice = READERS_TOLD;
            (void)ls_net_send_signal(e->net, &p->id, LS_SIGNAL_APPLIED,
                                     has_readers ? HAS_READERS : HAS_NO_READERS);
        }
    }
    if (changed) {
        count_subscribers(e);
    }
}

/* In each turn: follows a change of the option, and reports this node's position to subscribers. */
void engine_peer_applied_turn(struct ls_engine *e)
{
    bool awaited = is_awaited(e), begins = awaited && !e->applied_counted;
    unsigned want = (awaited || e->watch_applied ? WANT_ALL : 0) |
                    (engine_applier_wait_turn(e) ? WANT_IF_READ : 0);

    e->applied_counted = awaited;
    for (size_t i = 0; begins && i < e->peer_count; i++) {
        e->peers[i].applied_moved_us = e->now_us; /* it had no reason to report */
    }
    if (begins) {
        engine_peer_applied_update(e);
    }
    if (want != e->want_applied) {
        e->want_applied = want;
        for (size_t i = 0; i < e->peer_count; i++) {
            if (e->peers[i].up) {
                ask_peer(e, &e->peers[i]);
            }
        }
    }
    tell_readers(e);
    if (!atomic_load_explicit(&e->applied_wanted_there, memory_order_relaxed)) {
        return;
    }
    int64_t here = atomic_load_explicit(&e->applied_here, memory_order_relaxed);
    for (size_t i = 0; i < e->peer_count; i++) {
        struct engine_peer *p = &e->peers[i];
        if (is_subscribed(e, p) && p->applied_sent != here && here >= 0 && is_report_due(e, p)) {
            p->applied_sent = here;
            (void)ls_net_send_signal(e->net, &p->id, LS_SIGNAL_APPLIED, (uint64_t)here);
        }
    }
}

bool ls_engine_awaits_applied(struct ls_engine *e, int64_t seqno)
{
    if (!atomic_load_explicit(&e->applied_option, memory_order_relaxed)) {
        return false;
    }
    ls_mutex_lock(&e->mutex);
    bool waits = e->open && e->applied_by_all < seqno;
    ls_mutex_unlock(&e->mutex);
    return waits;
}

void ls_engine_await_applied(struct ls_engine *e, int64_t seqno)
{
    ls_mutex_lock(&e->mutex);
    if (seqno > e->applied_awaited) {
        e->applied_awaited = seqno;
    }
    while (e->open && e->applied_by_all < seqno && is_awaited(e) && !atomic_load(&e->stop)) {
        ls_cond_wait_until(&e->applied_moved, &e->mutex, ls_clock_us() + RECHECK_US);
    }
    ls_mutex_unlock(&e->mutex);
}

void ls_engine_ask_applied_once(struct ls_engine *e, int64_t seqno)
{
    ls_mutex_lock(&e->mutex);
    if (!atomic_load(&e->applied_option)) { /* discard the value of the last wait */
        e->applied_by_all = LS_SEQNO_UNDEFINED;
    }
    e->applied_awaited = seqno > e->applied_awaited ? seqno : e->applied_awaited;
    ls_mutex_unlock(&e->mutex);
    atomic_fetch_add(&e->applied_waiters, 1);
    engine_wake_loop(e);
}

void ls_engine_await_applied_once(struct ls_engine *e, int64_t seqno)
{
    ls_engine_await_applied(e, seqno);
    atomic_fetch_sub(&e->applied_waiters, 1);
    engine_wake_loop(e);
}
