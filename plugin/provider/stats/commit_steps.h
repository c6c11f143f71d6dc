/* Samples at which step this node's commits are. The commits themselves do nothing for it. */
#ifndef LS_PROVIDER_STATS_COMMIT_STEPS_H
#define LS_PROVIDER_STATS_COMMIT_STEPS_H

#include "plugin/provider/stats/rows.h"

#include <stddef.h>

struct ls_provider;

#define LS_COMMIT_STEPS 5
#define LS_COMMITTERS_MAX 150 /* as many ids fit into a row */

/* All zero: no sample yet. */
struct ls_commit_steps {
    int64_t samples, first_us, last_us;
    uint64_t first_commits, last_commits;
    int64_t seen[LS_COMMIT_STEPS];          /* transactions, added up over the samples */
    uint64_t committers[LS_COMMITTERS_MAX]; /* their connections, in the last sample */
    size_t committer_count;
};

void ls_commit_steps_sample(struct ls_provider *p, struct ls_commit_steps *s);
/* Adds the row of the kind "commits". */
void ls_commit_steps_add_row(const struct ls_commit_steps *s, struct ls_status_rows *rows);

#endif
