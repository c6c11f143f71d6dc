/* The rules for the jobs "scrub" (plugin/ctl/cmd/scrub/walk.h) and "differences"
 * (plugin/ctl/compare/known_differences.h). */
#ifndef LS_PROBLEMS_SCRUB_H
#define LS_PROBLEMS_SCRUB_H

#include "plugin/problems/list.h"

void ls_problems_of_known_differences(struct ls_problems *p, const json_t *job);
void ls_problems_of_scrub(struct ls_problems *p, const json_t *job);
json_t *ls_scrub_summary(const json_t *job);

/* The job that the scrub's service posts this often, as its sign of life. */
#define LS_JOB_SCRUB_BEAT "scrub_beat"
#define LS_SCRUB_BEAT_S 15
/* Its list of problems that one node's variables do not show. Each has "code", "level", "title" and
 * "detail" (list.h), where the title is without the name in "node". */
#define LS_SCRUB_FINDINGS "findings"
void ls_problems_of_scrub_beat(struct ls_problems *p, const json_t *job);

#endif
