/* Waits until this node has applied a given seqno, or everything that any node has committed. */
#include "plugin/provider/client/sync_wait.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/recv/context.h"

#include "wsrep/os/clock.h"

#include <limits.h>
#include <string.h>

wsrep_status_t ls_sync_wait_last_committed(wsrep_t *self, wsrep_gtid_t *gtid)
{
    struct ls_provider *p = ls_node_of(self);
    int64_t shown = atomic_load(&p->recv->shown_position);

    ls_binlog_show_domain(); /* see ls_node_binlog_bootstraps() */
    ls_mutex_lock(&p->lock);
    gtid->uuid = ls_uuid_to_wsrep(&p->cluster.group);
    ls_mutex_unlock(&p->lock);
    gtid->seqno = shown >= -1 ? shown : ls_monitor_position(&p->apply_order);
    if (gtid->seqno < 0) {
        memset(gtid, 0, sizeof(*gtid));
        gtid->seqno = WSREP_SEQNO_UNDEFINED;
    }
    return WSREP_OK;
}

/* Everything that any node had committed before the call (rule 25): the seqno up to which it must
 * be applied here. */
static enum ls_rc causal_point(struct ls_provider *p, int64_t deadline_us, int64_t *seqno)
{
    uint64_t index;
    struct ls_engine *e = ls_node_use_engine(p);

    if (e == NULL) {
        return LS_E_NOT_PRIMARY;
    }
    int64_t left = deadline_us < 0 ? -1 : deadline_us - ls_clock_us();
    /* The index is committed, so it is in our log. Do not wait for its delivery: that stops during
     * a pause, and a read need not wait if only the cluster's own entries are ahead of it. */
    enum ls_rc rc = ls_engine_read_index(e, deadline_us >= 0 && left < 0 ? 0 : left, &index, seqno);
    if (rc == LS_OK && *seqno < 0) { /* purged meanwhile: a later seqno is just as correct */
        *seqno = atomic_load(&p->delivered_seqno);
    }
    ls_node_drop_engine(p);
    return rc;
}

static wsrep_status_t wait_causal(struct ls_provider *p, int timeout_s)
{
    int64_t seqno = LS_SEQNO_UNDEFINED;
    int64_t timeout_us;

    atomic_fetch_add(&p->counters.causal_reads, 1);
    if (!ls_state_accepts_writes(p)) {
        return WSREP_CONN_FAIL;
    }
    ls_mutex_lock(&p->lock);
    timeout_us = p->settings.causal_read_timeout_us;
    ls_mutex_unlock(&p->lock);
    if (atomic_load(&p->commits_early)) {
        ls_causal_begin(&p->client->causal);
    }
    if (timeout_s >= 0) {
        timeout_us = (int64_t)timeout_s * 1000000;
    }
    int64_t deadline_us = ls_clock_us() + timeout_us;
    enum ls_rc rc = ls_streams_await_rollbacks_until(&p->streams, deadline_us)
                        ? causal_point(p, deadline_us, &seqno)
                        : LS_E_TIMEOUT;
    if (rc == LS_OK) {
        rc = ls_monitor_wait(&p->apply_order, seqno, deadline_us, NULL, NULL);
    }
    if (atomic_load(&p->state.inconsistent)) {
        return WSREP_CONN_FAIL; /* seqnos still advance, but nothing is applied */
    }
    return rc == LS_OK ? WSREP_OK : rc == LS_E_TIMEOUT ? WSREP_TRX_MISSING : WSREP_CONN_FAIL;
}

/* Also called inside the commit order, with upto one below the caller's own seqno (trap 15). So it
 * must never wait for more than upto. */
static wsrep_status_t wait_upto(struct ls_provider *p, const wsrep_gtid_t *upto, int timeout_s)
{
    struct ls_uuid uuid = ls_uuid_from_wsrep(&upto->uuid);

    ls_mutex_lock(&p->lock);
    bool same = ls_uuid_equal(&uuid, &p->cluster.group);
    ls_mutex_unlock(&p->lock);
    if (!same) {
        return WSREP_TRX_MISSING;
    }
    int64_t deadline_us =
        timeout_s < 0 || timeout_s == INT_MAX ? -1 : ls_clock_us() + (int64_t)timeout_s * 1000000;
    enum ls_rc rc = ls_monitor_wait(&p->apply_order, upto->seqno, deadline_us, NULL, NULL);
    return rc == LS_OK ? WSREP_OK : WSREP_TRX_MISSING;
}

wsrep_status_t ls_sync_wait(wsrep_t *self, wsrep_gtid_t *upto, int timeout_s, wsrep_gtid_t *gtid)
{
    struct ls_provider *p = ls_node_of(self);

    ls_server_wait_begin();
    wsrep_status_t rc = upto != NULL ? wait_upto(p, upto, timeout_s) : wait_causal(p, timeout_s);
    ls_server_wait_end();
    if (rc == WSREP_OK && gtid != NULL) {
        ls_sync_wait_last_committed(self, gtid);
    }
    return rc;
}
