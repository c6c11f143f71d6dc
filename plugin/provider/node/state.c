/* Shifts the node state, submits STATE entries and derives the flow control limit. */
#include "plugin/provider/node/state.h"

#include "plugin/provider/mariadb/server/abi/services.h"
#include "plugin/provider/node/ist.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/transparent/id_steps.h"

#include "wsrep/base/logger.h"

#include <math.h>
#include <stdio.h>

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

/* The log may be inside a schema change that this node's database has not seen begin (rule 39). */
static bool is_outside_change(struct ls_provider *p)
{
    const struct ls_open_change *c = &p->change;

    return atomic_load(&c->unchecked) != 0 || atomic_load(&c->aside) ||
           (atomic_load(&c->delivering) && !atomic_load(&c->open));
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
               !is_outside_change(p) && !atomic_load(&p->data.ddl_interrupted) &&
               !atomic_load(&p->state.inconsistent) && !ls_transparent_steps_hold_sync();
    bool ist = ask && ls_ist_end(p);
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
