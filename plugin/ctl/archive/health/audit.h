/* What an archive could restore, by what it has and not by what a job says of itself. */
#ifndef LS_CTL_ARCHIVE_HEALTH_AUDIT_H
#define LS_CTL_ARCHIVE_HEALTH_AUDIT_H

#include "plugin/ctl/archive/store/policy.h"
#include "plugin/ctl/cluster/node.h"

struct ls_audit {
    char flaw[400];    /* with advice; "": each moment within the retention can be restored */
    int64_t reached;   /* the seqno to which the newest backup leads; -1: unknown */
    int64_t reached_s; /* when that was archived */
};

/* Of the owner's backups. described has for each name what `backup list` shows. It reads nothing.
 */
struct ls_audit ls_audit_judge(const struct ls_backups *backups, const json_t *described,
                               const struct ls_policy *policy, int64_t now_s);
enum ls_rc ls_audit_read(const struct ls_archive *a, struct ls_audit *out, struct ls_error *err);

/* The newest backup of n's cluster that is not dated in the future; may be NULL. */
const struct ls_backup *ls_routine_latest(const struct ls_backups *backups,
                                          const struct ls_ctl_node *n);

#endif
