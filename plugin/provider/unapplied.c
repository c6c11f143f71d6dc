/* Collects the cluster's answer for ls_start_admitted(); see unapplied.h. */
#include "plugin/provider/unapplied.h"

#include "plugin/provider/node/node.h"
#include "plugin/provider/start_position.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#define ADMITTED_POLL_US 100000

/* The delivery thread takes the admission from the stream a moment after it was announced. */
static bool get_admission(struct ls_provider *p, struct ls_start_answer *answer)
{
    ls_mutex_lock(&p->lock);
    while (p->cluster.config.count == 0 && !ls_link_has_left(p->link.state)) {
        ls_cond_wait_until(&p->changed, &p->lock, ls_clock_us() + ADMITTED_POLL_US);
    }
    bool admitted = p->cluster.config.count > 0;
    *answer = (struct ls_start_answer){
        .joined = {p->cluster.group, p->cluster.joined_seqno},
        .epoch_id = p->cluster.config.epoch_id,
        .rank = ls_epoch_rank(p->cluster.config.epoch, &p->cluster.config.epoch_id),
        .takeover = p->cluster.config.takeover};
    ls_mutex_unlock(&p->lock);
    return admitted;
}

enum ls_rc ls_unapplied_check_join(struct ls_provider *p, const struct ls_engine *e,
                                   struct ls_error *err)
{
    struct ls_start_evidence ev = *ls_engine_evidence(e);
    struct ls_start_answer answer;
    struct ls_start_plan plan;
    enum ls_rc rc = LS_OK;

    if (!get_admission(p, &answer)) {
        return ls_error_set(err, LS_E_CLOSED, "this node left the cluster while it was joining");
    }
    ls_start_admitted(&ev, &answer, &plan);
    if (plan.action == LS_START_ASK_POSITION) {
        rc = ls_start_position_ask(p, LS_START_ASK_POSITION, &ev.data, err);
        ls_start_admitted(&ev, &answer, &plan);
    }
    /* A storage engine that cannot start matters only if its answer does: an SST follows. */
    if (plan.action == LS_START_REFUSE && rc != LS_OK) {
        return rc;
    }
    if (plan.text[0] != '\0') {
        ls_logger_write((enum ls_logger_level)plan.level, "%s", plan.text);
    }
    return plan.action != LS_START_REFUSE
               ? LS_OK
               : ls_error_set(err, LS_E_INVAL,
                              "commits that only the write-set log has would be lost, see above");
}
