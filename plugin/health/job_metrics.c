/* Renders fields of the jobs' status as gauges. */
#include "plugin/health/job_metrics.h"

#include "plugin/problems/jobs.h"

enum kind {
    JOB_NUMBER,
    JOB_AGE, /* the field is a time, and the metric the seconds since then */
};

static const struct row {
    const char *metric, *job, *field;
    enum kind kind;
    const char *help;
} rows[] = {
    {"lockstep_backup_age_seconds", "backup", "succeeded", JOB_AGE,
     "Time since the last backup ended."},
    {"lockstep_backup_interval_seconds", "backup", "every", JOB_NUMBER,
     "The planned time between backups."},
    {"lockstep_backup_failing", "backup", "failing", JOB_NUMBER,
     "1 if the last attempt at a backup has failed."},
    {"lockstep_backup_test_age_seconds", "backup_test", "succeeded", JOB_AGE,
     "Time since a test restore last equalled the cluster."},
    {"lockstep_backup_test_interval_seconds", "backup_test", "every", JOB_NUMBER,
     "The planned time between test restores."},
    {"lockstep_backup_test_failing", "backup_test", "failing", JOB_NUMBER,
     "1 if the last test restore has failed."},
    {"lockstep_archive_lag_seconds", "archive", "caught_up", JOB_AGE,
     "Time since the archive was last known to have every commit."},
    {"lockstep_restore_obstacle_seqno", "restore", "seqno", JOB_NUMBER,
     "While a new backup is needed, the seqno at which that was last noticed."},
    {"lockstep_scrub_equal_age_seconds", "scrub", "equal", JOB_AGE,
     "Time since the start of the last scrub that found all nodes equal."},
    {"lockstep_scrub_interval_seconds", "scrub", "interval", JOB_NUMBER,
     "Time between the starts of two scrubs."},
    {"lockstep_differences", "differences", "count", JOB_NUMBER,
     "Tables and other objects that are known to differ between the nodes."},
};

void ls_job_metrics_put(FILE *out, const struct ls_facts *f)
{
    json_t *jobs = ls_jobs_of(f, 1);

    for (const struct row *r = rows; r < rows + sizeof(rows) / sizeof(rows[0]); r++) {
        const json_t *job = json_object_get(jobs, r->job);
        const json_t *field = json_object_get(job, r->field);
        double value =
            r->kind == JOB_AGE ? (double)ls_job_age(job, r->field) : json_number_value(field);

        if (json_is_number(field) && (r->kind != JOB_AGE || value >= 0)) {
            fprintf(out, "# HELP %s %s\n# TYPE %s gauge\n%s %.15g\n", r->metric, r->help, r->metric,
                    r->metric, value);
        }
    }
    json_decref(jobs);
}
