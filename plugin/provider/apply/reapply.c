/* Collects the evidence for ls_ballot_after_crash(), and acts on its answer. */
#include "plugin/provider/apply/reapply.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/gate.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/ordered.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/process.h"

#include <stdio.h>
#include <stdlib.h>

#define POLL_US 100000
/* For the other nodes' reports. Too short a wait costs a restart, and no data. */
#define EVIDENCE_US 5000000

bool ls_reapply_covers(const struct ls_provider *p, int64_t seqno)
{
    return seqno <= p->apply->crash_upto;
}

/* A member reports calm_at only once it has caught up itself, and while it is consistent. */
static bool is_applied_elsewhere(struct ls_provider *p, int64_t seqno)
{
    struct ls_member_reports *reports = ls_alloc(sizeof(*reports));
    struct ls_engine *e = ls_node_use_engine(p);
    bool applied = false;

    if (e != NULL) {
        ls_engine_get_reports(e, reports);
        ls_node_drop_engine(p);
    }
    ls_mutex_lock(&p->lock);
    for (uint32_t i = 0; i < reports->count; i++) {
        const struct ls_member_report *r = &reports->others[i];
        const struct ls_member *m = ls_config_find(&p->cluster.config, &r->id);
        applied =
            applied || (m != NULL && !m->no_data && !m->replica && ls_node_is_full(m->state) &&
                        r->connected && r->report.calm_at >= seqno);
    }
    ls_mutex_unlock(&p->lock);
    free(reports);
    return applied;
}

/* An earlier vote on the rows lies behind them in the log, so that is read first. */
static enum ls_after_crash await_evidence(struct ls_provider *p, int64_t seqno)
{
    int64_t deadline_us = ls_clock_us() + EVIDENCE_US;

    for (;;) {
        bool read = atomic_load(&p->delivered_seqno) >= p->apply->crash_upto;
        struct ls_crash_evidence e = {.applied_elsewhere = read && is_applied_elsewhere(p, seqno),
                                      .disputed = ls_votes_disputed(p, seqno)};
        ls_mutex_lock(&p->lock);
        e.permitted = seqno <= p->settings.vote_upto;
        bool reading = !read && atomic_load(&p->state.phase) >= LS_PHASE_PRIMARY;
        ls_mutex_unlock(&p->lock);

        enum ls_after_crash action = ls_ballot_after_crash(&e);
        if (action != LS_AFTER_CRASH_STOP || (!reading && ls_clock_us() > deadline_us)) {
            return action;
        }
        ls_thread_sleep(POLL_US);
    }
}

/* No signal, because a service manager would start the server again and again. The node does not
 * leave the cluster, so its log still counts when it returns. */
[[noreturn]] static void stop(int64_t seqno, const char *summary, int64_t crash_upto)
{
    ls_logger_write(
        LS_LOGGER_FATAL,
        "The commit with seqno %lld (%s) cannot be re-applied after the crash, see the error "
        "above, and no other node reports that it has it. The server exits. Nothing is lost: the "
        "write-set log keeps this commit and all later ones. Repair the table, with the server "
        "stopped or started with --wsrep-on=OFF --skip-networking --event-scheduler=OFF "
        "--skip-slave-start, then start it as usual. If it "
        "cannot be repaired, add recovery.vote_upto=%lld to wsrep_provider_options: each commit "
        "up to that seqno is then lost if it fails on most nodes",
        (long long)seqno, summary, (long long)crash_upto);
    ls_process_exit(EXIT_FAILURE);
}

bool ls_reapply_failed(struct ls_provider *p, int64_t seqno, bool stored)
{
    char summary[LS_SUMMARY_SIZE] = "rows", why[LS_SUMMARY_SIZE + 128];
    struct ls_ordered o;

    if (atomic_load(&p->state.inconsistent)) {
        return false;
    }
    atomic_fetch_add(&p->gate.votes_awaited, 1);
    ls_gate_resume(p);
    enum ls_after_crash action = await_evidence(p, seqno);
    atomic_fetch_sub(&p->gate.votes_awaited, 1);
    ls_gate_recheck(p);
    if (action == LS_AFTER_CRASH_VOTE) {
        return true;
    }
    if (ls_ordered_open(p, seqno, &o)) {
        if (o.is_writeset) {
            ls_summary_of(o.view.data, o.view.data_size, summary);
        }
        ls_ordered_close(p, &o);
    }
    if (action == LS_AFTER_CRASH_STOP && !stored) {
        stop(seqno, summary, p->apply->crash_upto);
    }
    snprintf(why, sizeof(why),
             "the commit with seqno %lld (%s) cannot be re-applied after the crash",
             (long long)seqno, summary);
    ls_fatal_diverge(p, why);
    return false;
}
