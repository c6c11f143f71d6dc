/* See inputs.h. */
#include "plugin/provider/stats/inputs.h"

#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/stats/events.h"

#include "wsrep/base/text.h"

void ls_inputs_begin(struct ls_inputs *in, struct ls_provider *p, const struct ls_members *all)
{
    *in = (struct ls_inputs){.p = p, .all = all};
    ls_mutex_lock(&p->lock);
    in->log_sync = p->settings.log_sync_majority ? "majority" : "none";
    in->ack_level = p->settings.ack_all ? "all" : p->settings.ack_applied ? "applied" : "majority";
    in->read_mode = p->settings.read_auto ? "auto" : p->settings.read_lease ? "lease" : "quorum";
    in->left_flow = p->state.left_flow;
    in->apply_stalled = p->stall.stalled;
    in->may_write = p->stall.fitness.may_write && p->stall.component == p->cluster.components;
    if (atomic_load(&p->state.phase) >= LS_PHASE_JOINED) {
        in->fitness = p->stall.fitness;
    }
    ls_text_copy(in->apply_wait, sizeof(in->apply_wait), p->stall.text);
    ls_text_copy(in->cluster_address, sizeof(in->cluster_address), p->cluster.address);
    ls_text_copy(in->fenced_by, sizeof(in->fenced_by), p->cluster.fenced_by);
    ls_mutex_unlock(&p->lock);
}

void ls_inputs_end(struct ls_inputs *in)
{
    json_decref(in->differences.list.first);
    json_decref(in->discarded.first);
}

const struct ls_inputs_log *ls_inputs_log(struct ls_inputs *in)
{
    if (in->log.is_read) {
        return &in->log;
    }
    struct ls_engine *e = ls_node_use_engine(in->p);

    in->log = (struct ls_inputs_log){.is_read = true, .first_seqno = -1};
    if (e != NULL) {
        in->log.first_seqno = ls_log_first_seqno(ls_engine_log(e));
        ls_log_get_stats(ls_engine_log(e), &in->log.stats);
        ls_node_drop_engine(in->p);
    }
    return &in->log;
}

const struct ls_inputs_differences *ls_inputs_differences(struct ls_inputs *in)
{
    struct ls_inputs_differences *d = &in->differences;

    if (d->list.first == NULL) {
        d->compared = ls_compare_upto(in->p); /* first, so that the list has its results */
        d->list.first = ls_event_ddl_differences(in->p, &d->list.count);
    }
    return d;
}

const struct ls_inputs_list *ls_inputs_discarded(struct ls_inputs *in)
{
    if (in->discarded.first == NULL) {
        in->discarded.first = ls_event_discarded(in->p, &in->discarded.count);
    }
    return &in->discarded;
}

const struct ls_inputs_wait *ls_inputs_commit_wait(struct ls_inputs *in)
{
    if (!in->commit_wait.is_read) {
        in->commit_wait.blocker = ls_commit_wait_describe(&in->fitness, in->commit_wait.text);
        in->commit_wait.is_read = true;
    }
    return &in->commit_wait;
}
