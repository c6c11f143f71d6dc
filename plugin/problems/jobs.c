/* Reads the status of jobs, and passes each to its rules. */
#include "plugin/problems/jobs.h"

#include "plugin/problems/missing.h"
#include "plugin/problems/public.h"
#include "plugin/problems/units.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t MINUTE_S = 60;
#define HOUR_S (60 * MINUTE_S)
#define DAY_S (24 * HOUR_S)

/* ---- backups ---- */

/* The rules and summaries of the jobs around backups (jobs.h). A backup or a test is late only by a
 * schedule: `every` seconds, `since` a time. */

constexpr int ARCHIVE_LATE_S = 30;
constexpr int REFUSAL_LAPSES_S = 900; /* three rounds of the timer */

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

static void problems_of_archive(struct ls_problems *p, const json_t *job)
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

static void problems_of_backup(struct ls_problems *p, const json_t *job)
{
    const json_t *lacking = json_object_get(job, LS_JOB_LACKING);

    check_job(p, job, LS_PROBLEM_BACKUP, "backup");
    for (size_t i = 0; i < json_array_size(lacking); i++) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_BACKUP,
                        json_string_value(json_array_get(lacking, i)),
                        "has no archiver, and takes no backups");
        ls_problems_detail(
            p, "it cannot take over the backups if the other nodes fail. Run 'lockstepctl backup "
               "setup' there with their options, or with --off to end this warning");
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

static void problems_of_backup_test(struct ls_problems *p, const json_t *job)
{
    check_job(p, job, LS_PROBLEM_BACKUP_TEST, "test of the backups");
}

static void problems_of_restore(struct ls_problems *p, const json_t *job)
{
    ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_ARCHIVE, NULL,
                    "The newest backup may not restore the latest commits (noticed at seqno %lld)",
                    (long long)number(job, "seqno"));
    ls_problems_detail(p, "%s. Run 'lockstepctl backup'", ls_problems_field(job, "cause"));
}

static json_t *summary_of_archive(const json_t *job)
{
    if (ahead_s(job, "caught_up") > 0) {
        return json_string("The archive's lag is unknown");
    }
    return json_sprintf("The archive is at most %s behind",
                        ls_job_span(ls_job_age(job, "caught_up")).text);
}

static json_t *summary_of_backup(const json_t *job)
{
    if (ahead_s(job, "succeeded") > 0) {
        return json_string("The age of the last backup is unknown");
    }
    return number(job, "succeeded") > 0
               ? json_sprintf("The last backup ended %s ago",
                              ls_job_span(ls_job_age(job, "succeeded")).text)
               : json_string("There is no backup yet");
}

static json_t *summary_of_backup_test(const json_t *job)
{
    return number(job, "succeeded") > 0
               ? json_sprintf("A test restore last matched the cluster %s ago",
                              ls_job_span(ls_job_age(job, "succeeded")).text)
               : json_string("No test restore has passed yet");
}

/* ---- the scrub ---- */

/* The rules for the jobs "scrub" (plugin/ctl/cmd/scrub/walk.h) and "differences"
 * (plugin/ctl/compare/known_differences.h). Says what differs between the nodes, and when they were
 * last proved equal. */

#define PLAIN_LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
constexpr int SILENT_S = 60;
constexpr int LATE_S = 3600; /* beyond two intervals */

static bool is_plain(const char *name)
{
    return name[strspn(name, PLAIN_LETTERS)] == '\0';
}

static void add_difference(struct ls_problems *p, const json_t *o)
{
    const char *db = ls_problems_field(o, "db"), *name = ls_problems_field(o, "name");
    const char *kind = ls_problems_field(o, "kind");
    const json_t *nodes = json_object_get(o, "nodes");
    bool rows = strcmp(ls_problems_field(o, "differs"), "rows") == 0;
    bool is_table = strcmp(kind, "table") == 0, nameable = is_plain(db) && is_plain(name);
    char where[400] = "between the nodes";
    size_t used = 0;

    for (size_t i = 0; i < json_array_size(nodes) && used < sizeof(where); i++) {
        const char *node = json_string_value(json_array_get(nodes, i));

        used += (size_t)snprintf(where + used, sizeof(where) - used, "%s%s", i == 0 ? "on " : ", ",
                                 node != NULL ? node : "");
    }
    ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_DIFFERENCE, NULL, "The %s of %s %s%s%s %s %s",
                    rows ? "rows" : "definition", kind, db, name[0] != '\0' ? "." : "", name,
                    rows ? "differ" : "differs", where);
    ls_problems_detail(p, "run 'lockstepctl repair%s%s%s%s'", nameable ? " " : "",
                       nameable ? db : "", nameable && is_table ? "." : "",
                       nameable && is_table ? name : "");
}

static void problems_of_known_differences(struct ls_problems *p, const json_t *job)
{
    const json_t *objects = json_object_get(job, "objects");

    for (size_t i = 0; i < json_array_size(objects); i++) {
        add_difference(p, json_array_get(objects, i));
    }
    if (json_object_get(job, "more") != NULL) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_DIFFERENCE, NULL,
                        "The nodes have more differences than are listed here");
        ls_problems_detail(p, "run 'lockstepctl repair'");
    }
}

static void problems_of_scrub(struct ls_problems *p, const json_t *job)
{
    json_int_t interval = json_integer_value(json_object_get(job, "interval"));
    int64_t silent = ls_job_age(job, "posted");

    if (silent > LATE_S && (silent - LATE_S) / 2 > interval) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_SCRUB, NULL, "No scrub has run for %s",
                        ls_job_span(silent).text);
        ls_problems_detail(p,
                           "a difference between the nodes would go unnoticed. Check %s, or run "
                           "'lockstepctl scrub'",
                           ls_advice_on_scrub());
    } else if (strcmp(ls_problems_field(job, "result"), "incomplete") == 0) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_SCRUB, NULL,
                        "The last scrub could not compare %s", ls_problems_field(job, "gap"));
        ls_problems_detail(p, "the log of the scrub says why, and so does 'lockstepctl verify'");
    }
}

/* A code of a later release counts as the scrub's. */
static void add_finding(struct ls_problems *p, const json_t *finding)
{
    bool is_error = strcmp(ls_problems_field(finding, "level"), "error") == 0;
    enum ls_problem_code code = LS_PROBLEM_SCRUB;

    for (enum ls_problem_code c = 0; c < LS_PROBLEM_CODES; c++) {
        code = strcmp(ls_problem_code_name(c), ls_problems_field(finding, "code")) == 0 ? c : code;
    }
    ls_problems_add(p, is_error ? LS_LEVEL_ERROR : LS_LEVEL_WARNING, code,
                    json_string_value(json_object_get(finding, "node")), "%s",
                    ls_problems_field(finding, "title"));
    ls_problems_detail(p, "%s", ls_problems_field(finding, "detail"));
}

static void problems_of_scrub_beat(struct ls_problems *p, const json_t *job)
{
    const json_t *findings = json_object_get(job, LS_SCRUB_FINDINGS);
    int64_t silent = ls_job_age(job, "posted");

    for (size_t i = 0; silent <= SILENT_S && i < json_array_size(findings); i++) {
        add_finding(p, json_array_get(findings, i));
    }
    if (silent > SILENT_S) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_SCRUB, NULL,
                        "The scrub has been silent for %s", ls_job_span(silent).text);
        ls_problems_detail(p,
                           "a difference between the nodes would go unnoticed. On a data node that "
                           "is not a replica, check %s, or run 'lockstepctl scrub'",
                           ls_advice_on_scrub());
    }
}

static json_t *scrub_summary(const json_t *job)
{
    const json_t *pass = json_object_get(job, "pass");
    int64_t equal = ls_job_age(job, "equal");
    char progress[80] = "";

    if (pass != NULL) {
        snprintf(progress, sizeof(progress), ". The current scrub has compared %lld rows",
                 (long long)json_integer_value(json_object_get(pass, "rows")));
    }
    return equal < 0 ? json_sprintf("No scrub has proved the nodes equal yet%s", progress)
                     : json_sprintf("The nodes were last proved equal %s ago%s",
                                    ls_job_span(equal).text, progress);
}

/* ---- trials ---- */

constexpr int LAPSE_S = 900; /* three rounds of the backup timer */

static const struct failure {
    const char *kind;
    enum ls_problem_code code;
    const char *title, *fix;
} failures[] = {
    {LS_TRIAL_SCRUB, LS_PROBLEM_SCRUB, "cannot scrub",
     "A difference between the nodes would go unnoticed. Run 'lockstepctl admin-login' as root on "
     "a node, with a --from that includes all nodes if it had one. Then restart lockstep-scrub"},
    {LS_TRIAL_BACKUP, LS_PROBLEM_BACKUP, "takes no backups",
     "Run 'lockstepctl admin-login' as root on a node, and then 'lockstepctl backup run' on this "
     "one"},
    {LS_TRIAL_SST, LS_PROBLEM_SST, "could not serve an SST",
     "A donor needs mariadb-backup, and in wsrep_sst_auth an account with RELOAD, PROCESS, LOCK "
     "TABLES and BINLOG MONITOR. Restore that account, or name another, both with SET GLOBAL and "
     "in the option file"},
};

static bool has_field(const json_t *entry, const char *key, const char *value)
{
    return strcmp(ls_problems_field(entry, key), value) == 0;
}

bool ls_trial_has_lapsed(const json_t *job, const json_t *entry)
{
    return llabs(json_integer_value(json_object_get(job, "now")) -
                 json_integer_value(json_object_get(entry, "at"))) > LAPSE_S;
}

const json_t *ls_trial_find(const json_t *job, const char *node, const char *kind)
{
    const json_t *entries = json_object_get(job, LS_TRIALS_LIST);

    for (size_t i = 0; i < json_array_size(entries); i++) {
        const json_t *entry = json_array_get(entries, i);

        if (has_field(entry, "node", node) && has_field(entry, "kind", kind) &&
            !ls_trial_has_lapsed(job, entry)) {
            return entry;
        }
    }
    return NULL;
}

void ls_problems_of_trial(struct ls_problems *p, const char *node, const char *kind,
                          const char *cause)
{
    for (size_t i = 0; i < sizeof(failures) / sizeof(failures[0]); i++) {
        if (strcmp(kind, failures[i].kind) == 0) {
            ls_problems_add(p, LS_LEVEL_WARNING, failures[i].code, node, "%s", failures[i].title);
            ls_problems_detail(p, "%s%s%s", cause, cause[0] != '\0' ? ". " : "", failures[i].fix);
        }
    }
}

/* A note, since `adopt` gives each node its own. An outsider sees no digest, and so no note. */
static void compare_tokens(struct ls_problems *p, const json_t *job)
{
    const json_t *entries = json_object_get(job, LS_TRIALS_LIST), *first = NULL;

    for (size_t i = 0; i < json_array_size(entries); i++) {
        const json_t *entry = json_array_get(entries, i);
        const char *digest = ls_problems_field(entry, "text");

        if (!has_field(entry, "kind", LS_TRIAL_TOKEN) || ls_trial_has_lapsed(job, entry) ||
            strstr(digest, LS_PUBLIC_HIDDEN) != NULL) {
            continue;
        }
        if (first != NULL && !has_field(first, "text", digest)) {
            ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_TOKEN, NULL,
                            "%s and %s have different tokens for the health endpoint",
                            ls_problems_field(first, "node"), ls_problems_field(entry, "node"));
            ls_problems_detail(
                p, "with one node's token, the other node's live page and metrics hide the names "
                   "of tables and accounts. Give the output of 'lockstepctl page' on one node to "
                   "'lockstepctl page --set-token' on every other node");
            return;
        }
        first = first != NULL ? first : entry;
    }
}

static void problems_of_trials(struct ls_problems *p, const json_t *job)
{
    const json_t *entries = json_object_get(job, LS_TRIALS_LIST);

    for (size_t i = 0; i < json_array_size(entries); i++) {
        const json_t *entry = json_array_get(entries, i);

        if (!ls_trial_has_lapsed(job, entry)) {
            ls_problems_of_trial(p, ls_problems_field(entry, "node"),
                                 ls_problems_field(entry, "kind"),
                                 ls_problems_field(entry, "text"));
        }
    }
    compare_tokens(p, job);
}

/* ---- all jobs ---- */

/* Either function may be NULL. A summary is a sentence without a full stop, or NULL. */
static const struct kind {
    const char *name;
    void (*rule)(struct ls_problems *p, const json_t *job);
    json_t *(*summary)(const json_t *job);
} kinds[] = {
    {LS_JOB_BACKUP, problems_of_backup, summary_of_backup},
    {LS_JOB_TEST, problems_of_backup_test, summary_of_backup_test},
    {LS_JOB_ARCHIVE, problems_of_archive, summary_of_archive},
    {LS_JOB_RESTORE, problems_of_restore, NULL},
    {"scrub", problems_of_scrub, scrub_summary},
    {LS_JOB_SCRUB_BEAT, problems_of_scrub_beat, NULL},
    {LS_JOB_TRIALS, problems_of_trials, NULL},
    {"differences", problems_of_known_differences, NULL},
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
