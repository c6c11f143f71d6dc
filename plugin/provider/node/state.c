/* Shifts the node state, submits STATE entries and derives the flow control limit. */
#include "plugin/provider/node/state.h"

#include "plugin/provider/mariadb/server/abi/services.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/transparent/id_steps.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <math.h>
#include <stdio.h>

/* ---- the progress of an IST ---- */

/* An IST is the ordered stream itself. These functions only log its start and measure its
 * progress. */

void ls_ist_begin(struct ls_provider *p, int64_t position, int64_t last)
{
    ls_info(
        "This node is at seqno %lld. It receives the missing write-sets up to seqno %lld by IST.",
        (long long)position, (long long)last);
    if (last > position) {
        ls_info("Receiving IST: %lld write-sets, seqnos %lld-%lld", (long long)(last - position),
                (long long)position + 1, (long long)last);
        ls_timeline_add(&p->timeline, "transfer", LS_TIMELINE_INFO,
                        "This node receives seqnos %lld to %lld by IST", (long long)position + 1,
                        (long long)last);
    }
    ls_mutex_lock(&p->lock);
    p->state.ist.running = true;
    p->state.ist.base = position;
    p->state.ist.meter = (struct ls_meter){};
    ls_meter_start(&p->state.ist.meter, LS_METER_APPLYING, ls_clock_us());
    p->state.ist.meter.sst_faster = p->state.ist.sst_faster;
    p->state.ist.sst_faster = false;
    ls_mutex_unlock(&p->lock);
}

/* `lock` is held. True if an IST was in flight. */
static bool end_ist(struct ls_provider *p)
{
    bool was = p->state.ist.running;

    p->state.ist.running = false;
    return was;
}

/* `lock` is held. False: there is nothing to show. */
static bool update(struct ls_provider *p, int64_t applied)
{
    struct ls_ist *ist = &p->state.ist;
    int64_t all = p->cluster.joined_seqno - ist->base, done = applied - ist->base;

    if (!ist->running || all <= 0 || done < 0) {
        return false;
    }
    ist->meter.total = (uint64_t)all;
    ist->meter.done = (uint64_t)(done < all ? done : all);
    return true;
}

void ls_ist_get(struct ls_provider *p, struct ls_meter *out)
{
    int64_t applied = ls_monitor_position(&p->apply_order);

    ls_mutex_lock(&p->lock);
    *out = update(p, applied) ? p->state.ist.meter : (struct ls_meter){.phase = LS_METER_OFF};
    ls_mutex_unlock(&p->lock);
}

void ls_ist_log_progress(struct ls_provider *p)
{
    int64_t applied = ls_monitor_position(&p->apply_order);

    ls_mutex_lock(&p->lock);
    bool due = update(p, applied) && ls_meter_sample(&p->state.ist.meter, ls_clock_us());
    struct ls_meter m = p->state.ist.meter;
    ls_mutex_unlock(&p->lock);
    if (due && m.done < m.total) {
        long long done = (long long)m.done, all = (long long)m.total;
        char json[160], text[LS_METER_TEXT_SIZE];

        /* The first sentence is Galera's, which log analysers read. */
        ls_info("Receiving IST... %.1f%% (%lld/%lld events) complete. %s",
                100.0 * (double)done / (double)all, done, all, ls_meter_text(&m, text));
        /* for wsrep_status_file, of MariaDB 11 */
        snprintf(json, sizeof(json),
                 "{\"from\": %d, \"to\": %d, \"total\": %lld, \"done\": %lld, \"undefined\": -1}",
                 WSREP_MEMBER_JOINER, WSREP_MEMBER_JOINED, all, done);
        ls_services_event("progress", json);
    }
}

/* ---- the state ---- */

bool ls_state_shift(struct ls_provider *p, enum ls_phase_event event)
{
    enum ls_phase from = (enum ls_phase)atomic_load(&p->state.phase);
    enum ls_phase to = ls_phase_next(from, event);
    int64_t seqno = atomic_load(&p->delivered_seqno);
    char json[128];

    if (from == to) {
        return false;
    }
    ls_info("Shifting %s -> %s (TO: %lld)", ls_phase_name(from), ls_phase_name(to),
            (long long)(seqno > 0 ? seqno : 0));
    atomic_store(&p->state.phase, to);
    ls_cond_broadcast(&p->changed);
    snprintf(json, sizeof(json), "{\"from\": \"%s\", \"to\": \"%s\", \"seqno\": %lld}",
             ls_phase_name(from), ls_phase_name(to), (long long)seqno);
    ls_services_event("state", json);
    return true;
}

bool ls_state_accepts_writes(struct ls_provider *p)
{
    return atomic_load(&p->state.phase) >= LS_PHASE_JOINED && !atomic_load(&p->state.inconsistent);
}

bool ls_state_accepts_commits(struct ls_provider *p)
{
    if (!ls_state_accepts_writes(p)) {
        return false;
    }
    if (atomic_load(&p->state.phase) == LS_PHASE_SYNCED) {
        return true;
    }
    ls_mutex_lock(&p->lock);
    bool caught_up = ls_monitor_position(&p->apply_order) >= p->cluster.joined_seqno;
    ls_mutex_unlock(&p->lock);
    return caught_up && atomic_load(&p->change.unchecked) == 0;
}

enum ls_rc ls_state_announce(struct ls_provider *p, enum ls_node_state state, bool desynced,
                             int64_t seqno)
{
    struct ls_engine *e = ls_node_use_engine(p);
    enum ls_rc rc;

    if (e == NULL) {
        return LS_E_NOT_PRIMARY;
    }
    if (state == LS_NODE_JOINED && !desynced) {
        ls_mutex_lock(&p->lock);
        seqno = p->state.unreported_sst_error < 0 ? p->state.unreported_sst_error : seqno;
        ls_mutex_unlock(&p->lock);
    }
    rc = ls_engine_submit_state(e, state, desynced, seqno);
    ls_node_drop_engine(p);
    return rc;
}

static bool (*_Atomic holds_sync)(void);

void ls_state_hold_sync_while(bool (*is_held)(void))
{
    atomic_store(&holds_sync, is_held);
}

void ls_state_check_sync(struct ls_provider *p)
{
    int64_t applied = ls_monitor_position(&p->apply_order);
    bool (*is_held)(void) = atomic_load(&holds_sync);

    if (atomic_load(&p->state.phase) != LS_PHASE_JOINED || (is_held != NULL && is_held())) {
        return;
    }
    uint64_t length = ls_queue_length(&p->queue);
    ls_mutex_lock(&p->lock);
    bool ask = atomic_load(&p->state.phase) == LS_PHASE_JOINED && !p->state.sync_asked &&
               p->gate.pause == LS_PAUSE_OFF && applied >= p->cluster.joined_seqno &&
               length <= p->settings.fc_limit && p->data.unconfirmed == 0 &&
               atomic_load(&p->change.unchecked) == 0 && !atomic_load(&p->data.ddl_interrupted) &&
               !atomic_load(&p->state.inconsistent) && !ls_transparent_steps_hold_sync();
    bool ist = ask && end_ist(p);
    struct ls_gtid upto = {.uuid = p->cluster.group, .seqno = p->cluster.joined_seqno};
    if (ask) {
        p->state.sync_asked = true;
    }
    ls_mutex_unlock(&p->lock);
    if (ist) {
        ls_info("IST received: %s", ls_gtid_format(&upto, (char[LS_GTID_STR_SIZE]){}));
    }
    if (ask && ls_state_announce(p, LS_NODE_SYNCED, false, applied) != LS_OK) {
        ls_mutex_lock(&p->lock);
        p->state.sync_asked = false;
        ls_mutex_unlock(&p->lock);
    }
}

/* gcs.fc_limit grows with the square root of the members that write; a replica, and a node that
 * donates or is desynced, lets its queue grow. */
void ls_state_update_flow(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);

    if (e == NULL) {
        return;
    }
    ls_mutex_lock(&p->lock);
    double limit = p->settings.fc_limit;
    double factor = p->settings.fc_factor;
    if (!p->settings.fc_single_primary) {
        uint32_t writers = ls_config_count_without_replicas(&p->cluster.config);
        limit *= sqrt((double)(writers > 0 ? writers : 1));
    }
    bool part = atomic_load(&p->state.phase) == LS_PHASE_SYNCED && !ls_replica_is(p);
    ls_mutex_unlock(&p->lock);
    ls_engine_set_flow_limit(e, part && limit < UINT32_MAX ? (uint32_t)limit : UINT32_MAX, factor);
    ls_node_drop_engine(p);
}
