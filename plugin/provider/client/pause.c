/* A pause closes the gate (node/gate.h) and drains the appliers. A desync is a state entry in
 * the log, and counts once it is ordered. */
#include "plugin/provider/client/pause.h"

#include "plugin/provider/apply/apply.h"
#include "plugin/provider/client/context.h"
#include "plugin/provider/client/locked.h"
#include "plugin/provider/client/sync_wait.h"
#include "plugin/provider/delivery/context.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"
#include "plugin/provider/mariadb/server/locks/backup_lock.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/recovery/binlog.h"
#include "plugin/provider/recovery/storage.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

/* Once the node has left, nothing more is applied, whatever was delivered. */
static bool ends_wait(void *arg)
{
    struct ls_provider *p = arg;
    return atomic_load(&p->gate.went_on) || atomic_load(&p->state.phase) == LS_PHASE_CLOSED;
}

/* Waits until the delivery thread is parked, and returns the last seqno that it delivered. */
static int64_t wait_parked(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    while (p->gate.pause != LS_PAUSE_OFF && p->delivery->running &&
           !ls_link_is_closing(p->link.state) && !p->gate.parked) {
        ls_cond_wait(&p->changed, &p->lock);
    }
    atomic_store(&p->gate.went_on, false);
    ls_mutex_unlock(&p->lock);
    return atomic_load(&p->delivered_seqno);
}

/* Once everything delivered is applied, no applier is left that could BF-abort a transaction. From
 * then on the delivery thread stays parked, whatever arrives. */
static bool is_drained(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool drained = !atomic_load(&p->gate.went_on);
    if (drained) {
        p->gate.pause = ls_pause_state_next(p->gate.pause, LS_PAUSE_ON_DRAINED);
    }
    ls_mutex_unlock(&p->lock);
    return drained;
}

/* Whether the client that asks for the pause is killed or gone, or has a lock that the drain needs.
 * The server ignores a failed pause of a global read lock, so the connection is closed. */
static bool is_abandoned(struct ls_provider *p)
{
    int64_t waiter;

    if (!ls_client_socket_exists()) {
        return false; /* a donor would send files that still change */
    }
    if (!ls_client_stops_waiting()) {
        if (!ls_locked_blocks(p, LS_LOCKED_UNORDERED, &waiter)) {
            return false;
        }
        ls_warn("Deadlock with a global read lock: seqno %lld waits for a lock of connection %lu, "
                "which waits for that seqno before it can pause this node. Closing the connection "
                "with error 1927. Take the global lock before any BACKUP LOCK",
                (long long)waiter, ls_server_connection_id());
    }
    if (ls_server_can_close_connection()) {
        ls_server_close_connection();
    } else {
        (void)ls_server_fail_statement("Killed before the node had paused");
        (void)ls_client_socket_close_any_after_answer();
    }
    return true;
}

/* Waits until all that was delivered is applied. False: the client has abandoned the pause. */
static bool drain(struct ls_provider *p)
{
    int64_t log_us = ls_clock_us() + LS_APPLY_LOG_DRAIN_US;

    do {
        const int64_t upto = wait_parked(p);

        while (ls_monitor_wait(&p->apply_order, upto, ls_clock_us() + LS_LOCKED_CHECK_US, ends_wait,
                               p) == LS_E_TIMEOUT) {
            if (is_abandoned(p)) {
                return false;
            }
            if (ls_clock_us() >= log_us) {
                ls_apply_log_drain(p, upto, "before this node can pause");
                log_us += LS_APPLY_LOG_DRAIN_US;
            }
        }
    } while (!is_drained(p));
    return true;
}

/* Lets a start recognise a snapshot that was taken during the pause. */
static void mark_paused(struct ls_provider *p, int64_t seqno)
{
    struct ls_engine *e = ls_node_use_engine(p);

    if (e != NULL) {
        ls_engine_mark_paused(e, seqno > 0 ? seqno : 0);
        ls_node_drop_engine(p);
    }
}

wsrep_seqno_t ls_pause_begin(wsrep_t *self)
{
    struct ls_provider *p = ls_node_of(self);

    if (ls_backup_lock_was_denied()) { /* a failed desync would not end the statement */
        return WSREP_SEQNO_UNDEFINED;
    }
    ls_sync_wait_before_pause(p);
    struct ls_engine *e = ls_node_use_engine(p);
    ls_mutex_lock(&p->lock);
    p->gate.pause = ls_pause_state_next(p->gate.pause, LS_PAUSE_ON_PAUSE);
    p->gate.pauser = ls_server_connection_id();
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    if (e != NULL) {
        ls_engine_wake(e);
        ls_node_drop_engine(p);
    }
    if (!drain(p)) {
        (void)ls_pause_resume(self); /* the server does that again when the connection ends */
        return 0;
    }
    int64_t seqno = ls_monitor_position(&p->apply_order);
    ls_node_binlog_sync(p);
    ls_node_storage_sync(p); /* a snapshot must not need the log */
    ls_flush_timer_shorten(&p->innodb);
    mark_paused(p, seqno);
    ls_info("Provider paused at seqno %lld", (long long)seqno);
    /* The server treats exactly -1 as a failure, so a node without a position returns 0. */
    return seqno < 0 ? 0 : seqno;
}

wsrep_status_t ls_pause_resume(wsrep_t *self)
{
    struct ls_provider *p = ls_node_of(self);

    atomic_store(&p->client->current_pauser, 0);
    ls_flush_timer_restore(&p->innodb);
    mark_paused(p, 0);
    ls_mutex_lock(&p->lock);
    bool was = p->gate.pause != LS_PAUSE_OFF;
    p->gate.pause = ls_pause_state_next(p->gate.pause, LS_PAUSE_ON_RESUME);
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    if (was) {
        ls_info("Provider resumed");
        ls_state_check_sync(p); /* SYNCED is not announced during a pause */
    }
    return WSREP_OK;
}

/* The server does not call resync after a failed desync. But the state that was announced for it
 * may still be ordered, so this function revokes it. */
static void revoke_desync(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    if (p->state.desyncs > 0) { /* else the loss of the component has reset it */
        p->state.desyncs--;
    }
    bool back = atomic_load(&p->state.phase) >= LS_PHASE_JOINED && p->state.desyncs == 0 &&
                p->state.donations == 0 && !p->state.left_flow;
    ls_mutex_unlock(&p->lock);
    if (back) {
        (void)ls_state_announce(p, LS_NODE_JOINED, false, ls_monitor_position(&p->apply_order));
    }
}

/* The new state counts once it is ordered. */
static wsrep_status_t wait_for_donor_phase(struct ls_provider *p)
{
    bool in_time = true;

    ls_mutex_lock(&p->lock);
    int64_t deadline_us = ls_clock_us() + p->settings.causal_read_timeout_us;
    while (in_time && atomic_load(&p->state.phase) != LS_PHASE_DONOR &&
           atomic_load(&p->state.phase) >= LS_PHASE_JOINED && !ls_link_is_closing(p->link.state)) {
        in_time = ls_cond_wait_until(&p->changed, &p->lock, deadline_us);
    }
    bool ok = atomic_load(&p->state.phase) == LS_PHASE_DONOR;
    ls_mutex_unlock(&p->lock);
    if (!ok) {
        revoke_desync(p);
    }
    return ok ? WSREP_OK : WSREP_CONN_FAIL;
}

wsrep_status_t ls_pause_desync(wsrep_t *self)
{
    struct ls_provider *p = ls_node_of(self);

    ls_backup_lock_take_before_pause();
    if (!ls_state_accepts_writes(p)) {
        return WSREP_CONN_FAIL;
    }
    ls_mutex_lock(&p->lock);
    bool first = p->state.desyncs++ == 0;
    ls_mutex_unlock(&p->lock);
    if (first &&
        ls_state_announce(p, LS_NODE_DONOR, true, ls_monitor_position(&p->apply_order)) != LS_OK) {
        ls_mutex_lock(&p->lock);
        p->state.desyncs -= p->state.desyncs > 0;
        ls_mutex_unlock(&p->lock);
        return WSREP_CONN_FAIL;
    }
    return wait_for_donor_phase(p);
}

wsrep_status_t ls_pause_resync(wsrep_t *self)
{
    struct ls_provider *p = ls_node_of(self);

    ls_mutex_lock(&p->lock);
    /* The desync before it may have failed, or the component been lost since (trap 28). */
    bool last = p->state.desyncs > 0 && --p->state.desyncs == 0 && p->state.donations == 0;
    ls_mutex_unlock(&p->lock);
    if (last) {
        (void)ls_state_announce(p, LS_NODE_JOINED, false, ls_monitor_position(&p->apply_order));
    }
    return WSREP_OK;
}
