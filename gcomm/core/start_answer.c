/* The part of the start's decision that needs the other nodes' answers; see start.h. */
#include "gcomm/core/start.h"

#include "gcomm/core/start_loss.h"

#include <stdio.h>

int64_t ls_start_newest_commit(const struct ls_start_evidence *ev, int64_t in_log, int64_t base,
                               int64_t database, bool admitted)
{
    if (in_log >= 0 || base <= 0) {
        return in_log;
    }
    if (database >= 0) {
        return database < base ? database : base;
    }
    return admitted || ev->data.interrupted_sst || ev->data.saved == LS_SAVED_NEVER
               ? LS_SEQNO_UNDEFINED
               : base;
}

/* How to keep the commits after `kept`, of which the log has those after `base`. Unless `exact`,
 * the cluster may have any of them. */
static void advise(char *text, size_t size, int64_t kept, int64_t base, int64_t last, bool exact)
{
    const char *which = exact ? "them there" : "there only those that it lacks";
    char earlier[120] = "";

    if (base >= last) {
        (void)snprintf(text, size,
                       "find them in another node's log or in this database (this node's log has "
                       "none of them), and repeat %s",
                       which);
        return;
    }
    if (base > kept) {
        (void)snprintf(earlier, sizeof(earlier),
                       ". Those before seqno %lld are not in this node's log: find them in another "
                       "node's, or in this database",
                       (long long)base + 1);
    }
    (void)snprintf(text, size,
                   "read them with 'lockstepctl log --rows --unconfirmed --seqno %lld-' and repeat "
                   "%s%s",
                   (long long)(base > kept ? base : kept) + 1, which, earlier);
}

/* The takeover's seqno answers even when the leader's log no longer reaches back to it. A write-set
 * that is not known to be committed counts: after a power cut, the last acknowledged ones are such.
 */
bool ls_start_taken_over(const struct ls_start_evidence *ev, const struct ls_start_answer *answer,
                         uint64_t rank, int64_t last, struct ls_start_plan *plan)
{
    int64_t kept = ls_takeover_kept(&answer->takeover, rank);
    const bool exact = kept > 0;
    const int64_t base = ev->files.base_seqno;
    const struct ls_gtid name = {answer->joined.uuid, last};
    char loss[200];
    char advice[260];

    kept = answer->continued > kept ? answer->continued : kept;
    if (!ls_rank_supersedes(answer->rank, rank) || last <= kept) {
        return false;
    }
    *plan = (struct ls_start_plan){.position = name};
    if (!exact) {
        (void)snprintf(loss, sizeof(loss),
                       "the cluster may lack some of this node's commits up to seqno %lld. There "
                       "was more than one takeover, so the first of them is not known",
                       (long long)last);
    } else {
        (void)snprintf(loss, sizeof(loss),
                       "this node %s commits of seqnos %lld to %lld, which the cluster lacks, and "
                       "lacks the cluster's from seqno %lld on",
                       base >= last ? "may have" : "has", (long long)kept + 1, (long long)last,
                       (long long)kept + 1);
    }
    if (start_loss_is_permitted(ev, &name.uuid, last)) {
        start_loss_permit(ev, plan, LS_START_CONTINUE, loss);
        return true;
    }
    advise(advice, sizeof(advice), kept, base, last, exact);
    start_loss_refuse(ev, plan, "Not joining the site that has taken over", loss, advice, &name);
    return true;
}

/* What an epoch has dropped by itself was never acknowledged, and needs no operator (rule 56). */
bool ls_start_is_by_view(const struct ls_start_plan *plan, const struct ls_start_answer *answer)
{
    return plan->offers_view ||
           (plan->ahead.term != 0 && !ls_uuid_equal(&plan->ahead.epoch_id, &answer->epoch_id) &&
            (answer->lineage == LS_LINEAGE_AHEAD || answer->lineage == LS_LINEAGE_DIVERGED));
}

/* An epoch loses no commit, so one that lacks some has forked: copies pass for its members, or its
 * disks were restored to an earlier time. */
static const char *how_to_keep(const struct ls_start_evidence *ev,
                               const struct ls_start_answer *answer)
{
    if (ev->arbitrator) {
        return "read them with 'lockstepctl log --rows --unconfirmed --from' on the arbitrator's "
               "directory, and repeat those that the cluster lacks";
    }
    return ls_uuid_equal(&answer->epoch_id, &ev->files.member_epoch)
               ? "stop that cluster and bootstrap this node. If that cluster runs on copies of "
                 "this one's disks, only stop it, and start this node normally"
               : "stop that cluster and bootstrap this node";
}

/* The cluster's seqno rises with every refused attempt, so a refusal is remembered. */
void ls_start_welcomed(const struct ls_start_evidence *ev, const struct ls_start_answer *answer,
                       int64_t committed, bool by_view, struct ls_start_plan *plan)
{
    struct ls_gtid last = {answer->joined.uuid, by_view ? ev->position.seqno : committed};
    bool ahead = last.seqno >= answer->joined.seqno ||
                 (last.seqno > 0 && last.seqno == ev->files.refused_seqno);
    bool diverged = answer->lineage == LS_LINEAGE_AHEAD || answer->lineage == LS_LINEAGE_DIVERGED;
    char what[160];
    char loss[160];

    *plan = (struct ls_start_plan){.action = LS_START_CONTINUE, .position = last};
    if (by_view ? !ls_uuid_equal(&ev->position.uuid, &last.uuid) ||
                      answer->lineage == LS_LINEAGE_PROVEN || !(ahead || diverged)
                : !answer->diverged || !(ahead || (answer->lacks_commit && committed > 0))) {
        return;
    }
    (void)snprintf(loss, sizeof(loss), "this node has commits up to seqno %lld, and %s",
                   (long long)last.seqno,
                   last.seqno >= answer->joined.seqno ? "is ahead of the cluster"
                   : ev->arbitrator ? "the cluster lacks the last of them, or cannot confirm it"
                                    : "it has diverged: the cluster lacks the last of them");
    if (start_loss_is_permitted(ev, &last.uuid, last.seqno)) {
        start_loss_permit(ev, plan, LS_START_CONTINUE, loss);
        return;
    }
    (void)snprintf(what, sizeof(what), "Not joining the cluster, which is at %s:%lld",
                   LS_UUID_STR(&last.uuid), (long long)answer->joined.seqno);
    start_loss_refuse(ev, plan, what, loss, how_to_keep(ev, answer), &last);
}

/* Nothing shows that the files are not those of a member that has crashed during a pause. */
static bool is_untouched(const struct ls_start_evidence *ev)
{
    const struct ls_start_home *a = &ev->files.home;
    const struct ls_start_home *b = &ev->home;

    return !start_differs(a->name, b->name) && !start_differs(a->address, b->address) &&
           !start_differs(a->machine, b->machine);
}

void ls_start_admitted(const struct ls_start_evidence *ev, const struct ls_start_answer *answer,
                       struct ls_start_plan *plan)
{
    const struct ls_start_files *f = &ev->files;
    const struct ls_gtid last = {f->group, f->last_commit};
    const struct start_loss l = start_loss_measure(ev);
    bool same_cluster = ls_uuid_equal(&answer->joined.uuid, &f->group);
    bool passed = answer->joined.seqno > f->last_commit;
    char what[160];

    *plan = (struct ls_start_plan){.action = LS_START_CONTINUE, .position = ev->position};
    if (same_cluster && ls_uuid_equal(&f->member_group, &f->group) &&
        ls_uuid_equal(&answer->epoch_id, &f->member_epoch)) {
        return; /* within an epoch the cluster has everything that was committed */
    }
    if (same_cluster &&
        ls_start_taken_over(ev, answer, f->member_rank, start_newest_in_files(ev), plan)) {
        return;
    }
    if (f->last_commit < 0) {
        return; /* the operator has discarded the database, and the log adds nothing to it */
    }
    if (!ev->data.stored_asked) {
        plan->action = LS_START_ASK_POSITION;
    } else if (l.nothing) {
        return;
    } else if (same_cluster && (passed || !start_is_saved_missing(ev))) {
        /* An operator or a cluster manager has chosen the node that this cluster continues from,
         * and the end of a log need not have been committed. */
        start_plan_set(plan, LS_START_CONTINUE, LS_WHY_LOSES_COMMITS,
                       l.same || !passed ? LS_LOGGER_WARN : LS_LOGGER_INFO,
                       "The cluster was bootstrapped without this node, where %s. Those that the "
                       "bootstrap node did not have are lost",
                       l.text);
    } else if (!same_cluster && start_is_snapshot(ev, &l) && !is_untouched(ev)) {
        start_plan_set(plan, LS_START_CONTINUE, LS_WHY_SNAPSHOT, LS_LOGGER_INFO,
                       "This data directory is a snapshot of a node that was paused at seqno %lld "
                       "of cluster %s. Joining the new cluster, without the later commits in its "
                       "write-set log (up to seqno %lld)",
                       (long long)f->paused_seqno, LS_UUID_STR(&f->group), (long long)last.seqno);
    } else if (start_loss_is_permitted(ev, &last.uuid, last.seqno)) {
        start_loss_permit(ev, plan, LS_START_CONTINUE, l.text);
    } else if (ev->data.stored.seqno >= 0 && !l.same) {
        start_plan_set(plan, LS_START_CONTINUE, LS_WHY_OTHER_CLUSTER, LS_LOGGER_WARN,
                       "Discarding the log of another database: %s. They are lost unless a node "
                       "of that cluster has them",
                       l.text);
    } else {
        (void)snprintf(what, sizeof(what), "Not joining the cluster, which is at %s:%lld",
                       LS_UUID_STR(&answer->joined.uuid), (long long)answer->joined.seqno);
        start_loss_refuse(ev, plan, what, l.text, "stop that cluster and bootstrap this node",
                          &last);
    }
}
