/* Follows a node's log from the newest backup on, and finds what would stop a restore, so that
 * `status` says it while a new backup can still be taken. It reads no rows and executes nothing:
 * only `backup test` shows how a replay ends. */
#ifndef LS_CTL_ARCHIVE_HEALTH_OBSTACLES_H
#define LS_CTL_ARCHIVE_HEALTH_OBSTACLES_H

#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/archive/rebuild/ddl_outcomes.h"
#include "plugin/ctl/cluster/obstacle.h"
#include "plugin/records/barrier.h"

/* All zero: it has read nothing. */
struct ls_obstacles {
    int64_t after; /* the backup's seqno */
    struct ls_history history;
    struct ls_ddl_outcomes endings;
    struct ls_ctl_obstacle found;

    /* The pause of a repair whose rows have not all followed yet. */
    int64_t repair_seqno, repair_heard_us;
    char repair_id[LS_BARRIER_ID_DIGITS + 1];
};

/* Reads on for a moment, and updates l->found. It begins again for another backup. */
enum ls_rc ls_obstacles_advance(struct ls_obstacles *l, const struct ls_source *log, int64_t after,
                                struct ls_error *err);
/* Call it also after an error, and when an SST may have replaced the log. */
void ls_obstacles_clear(struct ls_obstacles *l);

#endif
