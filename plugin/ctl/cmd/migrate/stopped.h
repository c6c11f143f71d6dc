/* Decides whether a stopped node can be switched, and what becomes of its position (rule 38). */
#ifndef LS_CTL_CMD_MIGRATE_STOPPED_H
#define LS_CTL_CMD_MIGRATE_STOPPED_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cluster/node.h"
#include "sst/state/fence.h"
#include "sst/state/grastate.h"

struct ls_migrate_stopped {
    enum ls_ctl_provider target;
    bool configured; /* the option files name the target already */
    bool bootstrap, rebuild;
    const struct ls_gtid *wanted; /* NULL: any position */
    struct ls_grastate state;
    const struct ls_fence *fence; /* NULL: the node has none */
};

enum ls_migrate_fate {
    LS_MIGRATE_KEEP,    /* the position in grastate.dat stays */
    LS_MIGRATE_RESTORE, /* the node crashed at the fence, whose position is written there */
    LS_MIGRATE_DISCARD, /* the position is removed, so that the node receives an SST */
    LS_MIGRATE_LIFT,    /* the node stays with Lockstep as it is, and its fence is lifted */
};

/* Anything but LS_CTL_OK: the refusal has been printed. */
enum ls_ctl_exit ls_migrate_decide(const struct ls_migrate_stopped *s, enum ls_migrate_fate *fate);

#endif
