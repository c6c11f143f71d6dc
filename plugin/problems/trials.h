/* The rules for the job "trials": what the services on each node have found by trying. Its list
 * has an entry for each node and kind, with "node", "kind", "text", and "at" for the time of the
 * trial. A service repeats its entries, so they lapse when it has ended. */
#ifndef LS_PROBLEMS_TRIALS_H
#define LS_PROBLEMS_TRIALS_H

#include "plugin/problems/list.h"

#define LS_TRIALS_LIST "entries"
#define LS_TRIAL_REPEAT_S 240 /* within a round of the backup timer */

/* These kinds have an entry only after a failure, whose text is the cause. */
#define LS_TRIAL_SCRUB "scrub"   /* the scrub's logins, on all nodes */
#define LS_TRIAL_BACKUP "backup" /* the login of the backup timer */
#define LS_TRIAL_SST "sst"       /* what a donor needs */
/* Its text is a short digest of the health endpoint's token. */
#define LS_TRIAL_TOKEN "token"

bool ls_trial_has_lapsed(const json_t *job, const json_t *entry);
/* The current entry, or NULL. */
const json_t *ls_trial_find(const json_t *job, const char *node, const char *kind);

/* For one failure. */
void ls_problems_of_trial(struct ls_problems *p, const char *node, const char *kind,
                          const char *cause);
void ls_problems_of_trials(struct ls_problems *p, const json_t *job);

#endif
