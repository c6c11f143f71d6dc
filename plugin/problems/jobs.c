/* Reads the status of jobs, and passes each to its rules. */
#include "plugin/problems/jobs.h"

#include "plugin/problems/backup.h"
#include "plugin/problems/missing.h"
#include "plugin/problems/scrub.h"
#include "plugin/problems/trials.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define MINUTE_S INT64_C(60)
#define HOUR_S (60 * MINUTE_S)
#define DAY_S (24 * HOUR_S)

/* Either function may be NULL. A summary is a sentence without a full stop, or NULL. */
static const struct kind {
    const char *name;
    void (*rule)(struct ls_problems *p, const json_t *job);
    json_t *(*summary)(const json_t *job);
} kinds[] = {
    {LS_JOB_BACKUP, ls_problems_of_backup, ls_summary_of_backup},
    {LS_JOB_TEST, ls_problems_of_backup_test, ls_summary_of_backup_test},
    {LS_JOB_ARCHIVE, ls_problems_of_archive, ls_summary_of_archive},
    {LS_JOB_RESTORE, ls_problems_of_restore, NULL},
    {"scrub", ls_problems_of_scrub, ls_scrub_summary},
    {LS_JOB_SCRUB_BEAT, ls_problems_of_scrub_beat, NULL},
    {LS_JOB_TRIALS, ls_problems_of_trials, NULL},
    {"differences", ls_problems_of_known_differences, NULL},
};
#define KINDS (sizeof(kinds) / sizeof(kinds[0]))

static json_t *read_even_removed(const struct ls_facts *f, const char *name)
{
    char variable[64];

    snprintf(variable, sizeof(variable), "lockstep_job_%s", name);
    return ls_facts_json(f, variable);
}

static json_t *unless_removed(json_t *job)
{
    if (json_is_object(job) && json_object_get(job, "removed") == NULL) {
        return job;
    }
    json_decref(job);
    return NULL;
}

json_t *ls_job_read(const struct ls_facts *f, const char *name)
{
    return unless_removed(read_even_removed(f, name));
}

bool ls_job_lists(const struct ls_facts *f, const char *name, const char *field, const char *item)
{
    json_t *job = ls_job_read(f, name);
    const json_t *list = json_object_get(job, field);
    bool found = false;

    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *text = json_string_value(json_array_get(list, i));

        found = found || (text != NULL && strcmp(text, item) == 0);
    }
    json_decref(job);
    return found;
}

int64_t ls_job_age(const json_t *job, const char *field)
{
    int64_t then = json_integer_value(json_object_get(job, field));
    int64_t now = json_integer_value(json_object_get(job, "now"));

    return then <= 0 ? -1 : now > then ? now - then : 0;
}

struct ls_job_span ls_job_span(int64_t seconds)
{
    struct ls_job_span s;

    if (seconds < 2 * MINUTE_S) {
        snprintf(s.text, sizeof(s.text), "%" PRId64 " s", seconds);
    } else if (seconds < 2 * HOUR_S) {
        snprintf(s.text, sizeof(s.text), "%" PRId64 " min", seconds / MINUTE_S);
    } else if (seconds < 2 * DAY_S) {
        snprintf(s.text, sizeof(s.text), "%" PRId64 " h", seconds / HOUR_S);
    } else {
        snprintf(s.text, sizeof(s.text), "%" PRId64 " days", seconds / DAY_S);
    }
    return s;
}

static json_t *read_newest(const struct ls_facts *nodes, size_t count, const char *name)
{
    json_t *newest = NULL;

    for (size_t i = 0; i < count; i++) {
        json_t *job = read_even_removed(&nodes[i], name);

        if (json_integer_value(json_object_get(job, "version")) >
            json_integer_value(json_object_get(newest, "version"))) {
            json_decref(newest);
            newest = json_incref(job);
        }
        json_decref(job);
    }
    return unless_removed(newest);
}

/* An element is a name, or an object with "node". */
static void forget_former_members(json_t *names, const struct ls_facts *nodes, size_t count)
{
    for (size_t i = json_array_size(names); i-- > 0;) {
        const json_t *item = json_array_get(names, i);
        const char *name =
            json_string_value(json_is_object(item) ? json_object_get(item, "node") : item);
        bool is_member = false;

        for (size_t k = 0; name != NULL && k < count; k++) {
            is_member = is_member || ls_missing_is_member(&nodes[k], name);
        }
        if (!is_member) {
            json_array_remove(names, i);
        }
    }
}

json_t *ls_jobs_of(const struct ls_facts *nodes, size_t count)
{
    json_t *jobs = json_object();

    for (const struct kind *k = kinds; k < kinds + KINDS; k++) {
        json_t *job = read_newest(nodes, count, k->name);

        forget_former_members(json_object_get(job, LS_JOB_LACKING), nodes, count);
        forget_former_members(json_object_get(job, LS_TRIALS_LIST), nodes, count);
        if (job != NULL && k->summary != NULL) {
            json_object_set_new(job, "summary", k->summary(job));
        }
        json_object_set_new(jobs, k->name, job);
    }
    return jobs;
}

void ls_problems_of_jobs(struct ls_problems *p, const json_t *jobs)
{
    for (const struct kind *k = kinds; k < kinds + KINDS; k++) {
        const json_t *job = json_object_get(jobs, k->name);

        if (job != NULL && k->rule != NULL) {
            k->rule(p, job);
        }
    }
}
