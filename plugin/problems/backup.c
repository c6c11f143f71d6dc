/* See backup.h. A backup or a test is late only by a schedule: `every` seconds, `since` a time. */
#include "plugin/problems/backup.h"

#include "plugin/problems/jobs.h"
#include "plugin/problems/units.h"

#define ARCHIVE_LATE_S 30
#define REFUSAL_LAPSES_S 900 /* three rounds of the timer */

static int64_t number(const json_t *job, const char *field)
{
    return json_integer_value(json_object_get(job, field));
}

static int64_t ahead_s(const json_t *job, const char *field)
{
    int64_t ahead = number(job, field) - number(job, "now");

    return ahead > LS_BACKUP_SKEW_S ? ahead : 0;
}

/* Such a date would look recent for as long. */
static void add_wrong_clock(struct ls_problems *p, enum ls_problem_code code, const char *what,
                            int64_t seconds)
{
    ls_problems_add(p, LS_LEVEL_WARNING, code, NULL, "The last %s is dated %s in the future", what,
                    ls_job_span(seconds).text);
    ls_problems_detail(p, "its age is unknown. Correct the clocks of the nodes");
}

void ls_problems_of_archive(struct ls_problems *p, const json_t *job)
{
    const char *problem = ls_problems_field(job, "problem");
    int64_t lag_s = ls_job_age(job, "caught_up");

    if (problem[0] != '\0') {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_ARCHIVE, NULL,
                        "The archive has stopped, and is %s behind", ls_job_span(lag_s).text);
        ls_problems_detail(p, "%s: %s", ls_problems_field(job, "node"), problem);
    } else if (lag_s > ARCHIVE_LATE_S) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_ARCHIVE, NULL, "The archive is %s behind",
                        ls_job_span(lag_s).text);
        ls_problems_detail(p,
                           "newer commits are not backed up yet. Check %s. After a takeover, stop "
                           "the archiver in the former site, and take a backup",
                           ls_advice_on_archiver());
    } else if (ahead_s(job, "caught_up") > 0) {
        add_wrong_clock(p, LS_PROBLEM_ARCHIVE, "report of the archiver", ahead_s(job, "caught_up"));
    }
}

/* Half a period leaves time for the work itself. */
static bool is_overdue(const json_t *job)
{
    int64_t age_s = ls_job_age(job, number(job, "succeeded") > 0 ? "succeeded" : "since");

    return number(job, "every") > 0 && age_s - number(job, "every") > number(job, "every") / 2;
}

static void check_job(struct ls_problems *p, const json_t *job, enum ls_problem_code code,
                      const char *what)
{
    if (number(job, "failing") != 0) {
        ls_problems_add(p, LS_LEVEL_WARNING, code, NULL, "The last %s failed %s ago", what,
                        ls_job_span(ls_job_age(job, "failed")).text);
        ls_problems_detail(p, "%s: %s. Once the cause is gone, run 'lockstepctl backup'%s",
                           ls_problems_field(job, "by"), ls_problems_field(job, "problem"),
                           code == LS_PROBLEM_BACKUP_TEST ? ", then 'lockstepctl backup test'"
                                                          : "");
    } else if (ahead_s(job, "succeeded") > 0) {
        add_wrong_clock(p, code, what, ahead_s(job, "succeeded"));
    } else if (is_overdue(job)) {
        ls_problems_add(p, LS_LEVEL_WARNING, code, NULL, "A %s is overdue: one is planned every %s",
                        what, ls_job_span(number(job, "every")).text);
        ls_problems_detail(p, "check %s", ls_advice_on_backup_timer());
    }
}

void ls_problems_of_backup(struct ls_problems *p, const json_t *job)
{
    const json_t *lacking = json_object_get(job, LS_JOB_LACKING);

    check_job(p, job, LS_PROBLEM_BACKUP, "backup");
    for (size_t i = 0; i < json_array_size(lacking); i++) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_BACKUP,
                        json_string_value(json_array_get(lacking, i)),
                        "has no archiver, and takes no backups");
        ls_problems_detail(p, "it cannot stand in for the other nodes. Run 'lockstepctl backup "
                              "setup' there with their options, or with --off to leave it so");
    }
    if (number(job, "refused") > 0 && ls_job_age(job, "refused") < REFUSAL_LAPSES_S) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_BACKUP, NULL, "%s takes no backups",
                        ls_problems_field(job, "refused_by"));
        ls_problems_detail(p, "%s", ls_problems_field(job, "refusal"));
    }
    if (ls_problems_field(job, "flaw")[0] != '\0') {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_ARCHIVE, NULL, "%s",
                        ls_problems_field(job, "flaw"));
    }
    if (json_is_true(json_object_get(job, "prune_failed"))) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_BACKUP, NULL,
                        "Old backups were not pruned");
        ls_problems_detail(
            p, "the archive keeps growing. To see the cause, run 'lockstepctl backup prune'");
    }
}

void ls_problems_of_backup_test(struct ls_problems *p, const json_t *job)
{
    check_job(p, job, LS_PROBLEM_BACKUP_TEST, "test of the backups");
}

void ls_problems_of_restore(struct ls_problems *p, const json_t *job)
{
    ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_ARCHIVE, NULL,
                    "The newest backup may not restore the latest commits (noticed at seqno %lld)",
                    (long long)number(job, "seqno"));
    ls_problems_detail(p, "%s. Run 'lockstepctl backup'", ls_problems_field(job, "cause"));
}

json_t *ls_summary_of_archive(const json_t *job)
{
    if (ahead_s(job, "caught_up") > 0) {
        return json_string("The archive's lag is unknown");
    }
    return json_sprintf("The archive is at most %s behind",
                        ls_job_span(ls_job_age(job, "caught_up")).text);
}

json_t *ls_summary_of_backup(const json_t *job)
{
    if (ahead_s(job, "succeeded") > 0) {
        return json_string("The age of the last backup is unknown");
    }
    return number(job, "succeeded") > 0
               ? json_sprintf("The last backup ended %s ago",
                              ls_job_span(ls_job_age(job, "succeeded")).text)
               : json_string("There is no backup yet");
}

json_t *ls_summary_of_backup_test(const json_t *job)
{
    return number(job, "succeeded") > 0
               ? json_sprintf("A test restore last equalled the cluster %s ago",
                              ls_job_span(ls_job_age(job, "succeeded")).text)
               : json_string("No test restore has passed yet");
}
