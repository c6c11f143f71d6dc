/* Measures and words a loss of commits. InnoDB flushes about once a second, so after a crash the
 * last acknowledged commits are only in the logs. */
#include "gcomm/core/start_loss.h"

#include <stdarg.h>
#include <stdio.h>

void start_plan_set(struct ls_start_plan *plan, enum ls_start_action action,
                    enum ls_start_reason reason, enum ls_logger_level level, const char *fmt, ...)
{
    va_list ap;

    plan->action = (uint8_t)action;
    plan->reason = (uint8_t)reason;
    plan->level = (uint8_t)level;
    va_start(ap, fmt);
    (void)vsnprintf(plan->text, sizeof(plan->text), fmt, ap);
    va_end(ap);
}

bool ls_start_has_unapplied(const struct ls_start_evidence *ev)
{
    bool same = ls_uuid_equal(&ev->files.group, &ev->position.uuid);

    return ev->files.last_commit > (same ? ev->position.seqno : LS_SEQNO_UNDEFINED);
}

int64_t start_newest_in_files(const struct ls_start_evidence *ev)
{
    return ls_start_newest_commit(ev, ev->files.last_commit, ev->files.base_seqno,
                                  LS_SEQNO_UNDEFINED, false);
}

struct start_loss start_loss_measure(const struct ls_start_evidence *ev)
{
    const struct ls_start_files *f = &ev->files;
    const struct ls_gtid *stored = &ev->data.stored;
    char database[LS_GTID_STR_SIZE + 40] = "the database's position is unknown";
    struct start_loss l = {.same = stored->seqno >= 0 && ls_uuid_equal(&stored->uuid, &f->group)};
    int64_t has = l.same && stored->seqno > f->base_seqno ? stored->seqno : f->base_seqno;

    l.nothing = l.same && stored->seqno >= f->last_commit;
    if (stored->seqno >= 0) {
        (void)snprintf(database, sizeof(database), "the database is at %s:%lld",
                       LS_UUID_STR(&stored->uuid), (long long)stored->seqno);
    }
    (void)snprintf(l.text, sizeof(l.text),
                   "the write-set log has the commits of seqnos %lld to %lld of cluster %s, and %s",
                   (long long)has + 1, (long long)f->last_commit, LS_UUID_STR(&f->group), database);
    return l;
}

bool start_is_snapshot(const struct ls_start_evidence *ev, const struct start_loss *l)
{
    const struct ls_start_files *f = &ev->files;

    return start_is_saved_missing(ev) && f->paused_seqno > 0 && l->same &&
           ev->data.stored.seqno >= f->paused_commit && ev->data.stored.seqno <= f->paused_seqno;
}

/* Without a log, a crashed node's seqno is known only once the storage engine has been asked. */
bool ls_start_is_given_up(const struct ls_start_evidence *ev)
{
    const struct ls_start_files *f = &ev->files;
    const struct ls_gtid *end = &ev->given_up;

    if (ev->bootstrap || ls_uuid_is_zero(&end->uuid)) {
        return false;
    }
    if (f->last.index > 0) {
        return ls_uuid_equal(&end->uuid, &f->group) && end->seqno == f->last.seqno;
    }
    return ls_uuid_equal(&end->uuid, &ev->position.uuid) ||
           ls_uuid_equal(&end->uuid, &ev->data.history);
}

bool start_loss_is_permitted(const struct ls_start_evidence *ev, const struct ls_uuid *group,
                             int64_t seqno)
{
    return ls_start_is_given_up(ev) ||
           (!ls_uuid_is_zero(group) && ls_uuid_equal(&ev->permit.uuid, group) &&
            ev->permit.seqno == seqno);
}

void start_loss_permit(const struct ls_start_evidence *ev, struct ls_start_plan *plan,
                       enum ls_start_action action, const char *loss)
{
    if (ls_start_is_given_up(ev)) {
        start_plan_set(
            plan, action, LS_WHY_PERMITTED, LS_LOGGER_WARN,
            "Discarding commits, as 'lockstepctl follow' has asked: %s. They are lost on "
            "this node",
            loss);
        return;
    }
    start_plan_set(plan, action, LS_WHY_PERMITTED, LS_LOGGER_WARN,
                   "Discarding commits, as log.discard permits: %s. They are lost on this node. "
                   "Remove log.discard from the configuration",
                   loss);
}

void start_loss_refuse(const struct ls_start_evidence *ev, struct ls_start_plan *plan,
                       const char *what, const char *loss, const char *to_keep,
                       const struct ls_gtid *last)
{
    start_plan_set(plan, LS_START_REFUSE, LS_WHY_LOSES_COMMITS, LS_LOGGER_ERROR,
                   "%s: %s. These commits would be lost. To keep them, %s. To discard them, add "
                   "log.discard=%s:%lld to %s%s",
                   what, loss, to_keep, LS_UUID_STR(&last->uuid), (long long)last->seqno,
                   ev->arbitrator ? "the arbitrator's options, and restart it"
                                  : "wsrep_provider_options",
                   ev->arbitrator || ev->bootstrap ? "" : ", or run 'lockstepctl follow'");
    plan->position = *last;
}
