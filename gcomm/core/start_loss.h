/* What start.c and start_answer.c share: the commits that only the write-set log has. */
#ifndef LS_CORE_START_LOSS_H
#define LS_CORE_START_LOSS_H

#include "gcomm/core/start.h"
#include "wsrep/base/logger.h"

/* What discarding the log would cost, by the storage engine's position. */
struct start_loss {
    bool same;    /* the database has the log's cluster state UUID */
    bool nothing; /* and all its commits */
    char text[256];
};

struct start_loss start_loss_measure(const struct ls_start_evidence *ev);
/* The files were captured while the member was paused, and have lost their grastate.dat. The log
 * went on filling during the pause, so elsewhere they are a snapshot, and the original cluster has
 * those commits. */
bool start_is_snapshot(const struct ls_start_evidence *ev, const struct start_loss *l);
/* Whether log.discard names this commit. */
bool start_loss_is_permitted(const struct ls_start_evidence *ev, const struct ls_uuid *group,
                             int64_t seqno);
void start_loss_permit(const struct ls_start_evidence *ev, struct ls_start_plan *plan,
                       enum ls_start_action action, const char *loss);
void start_loss_refuse(const struct ls_start_evidence *ev, struct ls_start_plan *plan,
                       const char *what, const char *loss, const char *to_keep,
                       const struct ls_gtid *last);

void start_plan_set(struct ls_start_plan *plan, enum ls_start_action action,
                    enum ls_start_reason reason, enum ls_logger_level level, const char *fmt, ...)
    __attribute__((format(printf, 5, 6)));

/* For a field of struct ls_start_home. */
static inline bool start_differs(uint64_t before, uint64_t now)
{
    return before != 0 && now != 0 && before != now;
}

static inline bool start_is_saved_missing(const struct ls_start_evidence *ev)
{
    return ev->data.saved >= LS_SAVED_MISSING;
}

/* ls_start_newest_commit() for a database whose position is unknown. */
int64_t start_newest_in_files(const struct ls_start_evidence *ev);

#endif
