/* The rules for the jobs "scrub" (plugin/ctl/scrub/walk.h) and "differences"
 * (plugin/ctl/verify/known.h). */
#ifndef LS_PROBLEMS_SCRUB_H
#define LS_PROBLEMS_SCRUB_H

#include "plugin/problems/list.h"

void ls_problems_of_known_differences(struct ls_problems *p, const json_t *job);
void ls_problems_of_scrub(struct ls_problems *p, const json_t *job);
json_t *ls_scrub_summary(const json_t *job);

#endif
