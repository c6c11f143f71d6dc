/* When backups are taken, tested and pruned: the backup-* options of the [lockstepctl] group. */
#ifndef LS_CTL_ARCHIVE_STORE_SCHEDULE_H
#define LS_CTL_ARCHIVE_STORE_SCHEDULE_H

#include "plugin/ctl/cli/command.h"
#include "wsrep/base/error.h"

#define LS_PLAN_KEEP_S (INT64_C(14) * 86400) /* of a new archive */

struct ls_plan {
    int64_t every_us, full_every_us, test_every_us;
    int64_t keep_us; /* this node's proposal, or -1; the archive's policy decides */
    const char *at, *scratch;
};
extern struct ls_plan ls_plan;

/* clang-format off */
#define LS_PLAN_OPTIONS                                                                            \
    {"backup-every", "TIME", "The time between backups. Default: 1d.",                             \
     .duration_us = &ls_plan.every_us},                                                            \
    {"backup-at", "HH:MM", "A local time of day at which a backup is due. Default: 02:00.",             \
     .text = &ls_plan.at},                                                                         \
    {"backup-full-every", "TIME",                                                                  \
     "The time between full backups; those in between are incremental, except in a plain "         \
     "directory. Default: 7d.", .duration_us = &ls_plan.full_every_us},                            \
    {"backup-keep-for", "TIME",                                                                    \
     "How far back a restore can go. The archive stores it for all nodes. Default: the "           \
     "archive's, or 14d.", .duration_us = &ls_plan.keep_us},                                                             \
    {"backup-test-every", "TIME", "How often `backup test` runs; 0: never. Default: 7d.", \
     .duration_us = &ls_plan.test_every_us},                                                       \
    {"backup-scratch", "DIR", "Where a test restores the database. Default: `/var/tmp`.", \
     .text = &ls_plan.scratch}
/* clang-format on */

/* Completes ls_plan from the option files and the defaults, and checks it. */
enum ls_rc ls_plan_read(struct ls_error *err);
/* Returns the seconds of backup-keep-for; 0 without it, or if it is so short that it must be a
 * slip. */
int64_t ls_plan_proposed_s(void);
/* The last time up to now at which a backup fell due. */
int64_t ls_plan_last_due(int64_t now_s);

#endif
