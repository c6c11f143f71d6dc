/* A walk compares the definitions in its scope, then the rows of its tables in the order of their
 * names. The "pass" has everything, and "recent" has what DDL may have changed and what is known to
 * differ. After DDL both make way for a third, "small", which has only the small tables that DDL
 * has changed. It is not resumed, since a recent walk compares those again.
 *
 * Rest is put off while a small walk runs or is due, and is made up for afterwards.
 *
 * The scrub's state is the status of the job "scrub", so any node can go on with it:
 *
 *   interval       seconds between the starts of two passes
 *   equal          the start of the last pass that found everything equal
 *   started, ended, result, gap, tables, rows, nodes, view
 *                  of the last pass. gap names the first thing that it could not compare
 *   altered        DDL from this time on has not been followed by a walk
 *   pass, recent   a walk that has not ended: "id", "started", "serial" (known_differences.h),
 * "tables", "rows", "differs", "gap", "nodes", the "db" and "name" of the table that is next, and
 * for the recent walk "since" */
#ifndef LS_CTL_CMD_SCRUB_WALK_H
#define LS_CTL_CMD_SCRUB_WALK_H

#include "plugin/ctl/cmd/scrub/position.h"
#include "plugin/ctl/compare/peers.h"
#include "plugin/ctl/compare/targets.h"

#define LS_SCRUB_JOB "scrub"
#define LS_SCRUB_LOCK "lockstep-scrub"

struct ls_scrub {
    struct ls_verify v;
    json_t *state;
    struct ls_verify_targets excluded;
    struct ls_scrub_positions positions;
    int64_t small_since; /* as "altered", for the small walks of this process */
    int64_t rest_owed_us;
    int64_t walked_us;   /* when the last walk ended */
    int64_t deadline_us; /* when the next walk makes way in any case; 0: never */
    /* Whether a small walk is due. */
    bool (*is_triggered)(struct ls_scrub *s);
};

enum ls_scrub_end {
    LS_SCRUB_FINISHED,
    LS_SCRUB_SUSPENDED, /* it was interrupted, made way, or lost a node or the lock */
    LS_SCRUB_FAILED,    /* the state cannot be posted, which has been printed */
};

/* Begins the walk of this name, or goes on with it. s->v must have the lock. */
enum ls_scrub_end ls_scrub_walk(struct ls_scrub *s, const char *name);

#endif
