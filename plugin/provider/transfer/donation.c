/* Starts the server's SST script, which reports from a thread of its own, and announces the
 * outcome to the cluster. */
#include "plugin/provider/transfer/donation.h"

#include "plugin/provider/apply/apply.h"
#include "plugin/provider/node/gate.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/transfer/context.h"
#include "plugin/provider/transfer/outside_tables.h"
#include "plugin/provider/transfer/transport.h"
#include "plugin/provider/transfer/watch.h"

#include "sst/donor/request.h"
#include "wsrep/base/logger.h"

#include <errno.h>
#include <stdlib.h>

/* Ends a donation and announces its result. An announcement without quorum is lost. Success can be
 * inferred from this node's later states, but a failure must be kept and repeated, or the joiner
 * would wait forever. False: there is no donation, which the caller reports to the server. */
static bool end_donation(struct ls_provider *p, int64_t seqno)
{
    ls_watch_end(p, seqno >= 0);
    ls_mutex_lock(&p->lock);
    bool donating = p->state.donations > 0;
    p->state.donations -= donating;
    p->transfer->donation_ended = donating;
    if (donating && seqno < 0) {
        p->state.unreported_sst_error = seqno;
    }
    bool desynced = p->state.desyncs > 0;
    ls_mutex_unlock(&p->lock);
    ls_gate_for_dump(p, false);
    if (!donating) {
        return false;
    }
    (void)ls_state_announce(p, LS_NODE_JOINED, false, seqno);
    if (desynced) {
        (void)ls_state_announce(p, LS_NODE_DONOR, true, ls_monitor_position(&p->apply_order));
    }
    return true;
}

/* A server that sends by itself (mysqldump), or whose script does not start, may report a failure
 * twice: by sst_sent, and by what its callback returns. */
static void end_failed_donation(struct ls_provider *p)
{
    ls_error_log("SST failed: the server could not start the donor script, see above. The joiner "
                 "aborts; fix the cause here and restart the joiner");
    ls_mutex_lock(&p->lock);
    bool reported = p->transfer->donation_ended;
    ls_mutex_unlock(&p->lock);
    if (!reported) {
        ls_transport_end_donor(p, false);
        end_donation(p, -ECANCELED);
    }
}

void ls_donation_cancel(struct ls_provider *p)
{
    end_donation(p, -ECANCELED);
}

void ls_donation_begin(struct ls_provider *p, void *recv_ctx, struct ls_item *item)
{
    const struct ls_donation *d = item->donation;
    void *request;
    size_t size;
    wsrep_buf_t state = {NULL, 0};
    wsrep_gtid_t at;

    ls_apply_drain(p, recv_ctx, item->seqno, -1, "before this node can be the donor");
    if (atomic_load(&p->state.inconsistent)) {
        return;
    }
    int64_t seqno = ls_monitor_position(&p->apply_order);
    if (ls_sst_request_is_trivial(d->request, d->size)) {
        end_donation(p, seqno);
        return;
    }
    if (!ls_sst_request_is_plain(d->request, d->size)) {
        ls_error_log(
            "Refusing an SST request: its method or address has characters that are unsafe to "
            "pass to the script. Check wsrep_sst_method and wsrep_sst_receive_address on the "
            "joiner");
        end_donation(p, -EINVAL);
        return;
    }
    if (d->bypass_at == LS_SEQNO_UNDEFINED && !ls_transport_permits(p, d)) {
        end_donation(p, -EPERM);
        return;
    }
    const int refusal = d->bypass_at == LS_SEQNO_UNDEFINED
                            ? ls_outside_tables_check_request(p, (const char *)d->request)
                            : 0;
    if (refusal != 0) {
        end_donation(p, refusal);
        return;
    }
    ls_mutex_lock(&p->lock);
    at.uuid = ls_uuid_to_wsrep(&p->cluster.group);
    p->transfer->donation_ended = false;
    ls_mutex_unlock(&p->lock);
    bool bypass = d->bypass_at != LS_SEQNO_UNDEFINED;
    at.seqno = bypass ? d->bypass_at : seqno;
    if (!bypass) {
        ls_watch_begin_donor(p, (const char *)d->request, &d->joiner);
    }
    if (!ls_transport_begin_donor(p, item, &request, &size)) {
        end_donation(p, -EHOSTUNREACH);
        return;
    }
    wsrep_buf_t req = {.ptr = request, .len = size};
    item->donation->dumps = false; /* from here on end_donation() resumes the delivery thread */
    if (p->server.sst_donate(p->server.app_ctx, recv_ctx, &req, &at, &state, bypass) !=
        WSREP_CB_SUCCESS) {
        end_failed_donation(p);
    }
    free(request);
}

wsrep_status_t ls_donation_sst_sent(wsrep_t *self, const wsrep_gtid_t *id, int rcode)
{
    struct ls_provider *p = ls_node_of(self);
    struct ls_uuid uuid = ls_uuid_from_wsrep(&id->uuid);

    if (rcode >= 0 && ls_uuid_is_zero(&uuid)) {
        rcode = -EINVAL; /* the script ended without saying what it sent */
    }
    if (!ls_transport_end_donor(p, rcode >= 0) && rcode >= 0) {
        rcode = -ECONNABORTED;
    }
    return end_donation(p, rcode < 0 ? rcode : id->seqno) ? WSREP_OK : WSREP_CONN_FAIL;
}
