/* The rules and summaries of the jobs around backups (jobs.h). */
#ifndef LS_PROBLEMS_BACKUP_H
#define LS_PROBLEMS_BACKUP_H

#include "plugin/problems/list.h"
#include "plugin/records/job.h"

/* A job's time that is further in the future is by a wrong clock. */
#define LS_BACKUP_SKEW_S 120

void ls_problems_of_archive(struct ls_problems *p, const json_t *job);
void ls_problems_of_backup(struct ls_problems *p, const json_t *job);
void ls_problems_of_backup_test(struct ls_problems *p, const json_t *job);
void ls_problems_of_restore(struct ls_problems *p, const json_t *job);

json_t *ls_summary_of_archive(const json_t *job);
json_t *ls_summary_of_backup(const json_t *job);
json_t *ls_summary_of_backup_test(const json_t *job);

#endif
