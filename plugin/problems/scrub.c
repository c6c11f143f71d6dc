/* Says what differs between the nodes, and when they were last proved equal. */
#include "plugin/problems/scrub.h"

#include "plugin/problems/jobs.h"
#include "plugin/problems/units.h"

#include <stdio.h>
#include <string.h>

#define PLAIN_LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
#define SILENT_S 60
#define LATE_S 3600 /* beyond two intervals */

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

void ls_problems_of_known_differences(struct ls_problems *p, const json_t *job)
{
    const json_t *objects = json_object_get(job, "objects");

    for (size_t i = 0; i < json_array_size(objects); i++) {
        add_difference(p, json_array_get(objects, i));
    }
    if (json_object_get(job, "more") != NULL) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_DIFFERENCE, NULL,
                        "More differs between the nodes than is listed here");
        ls_problems_detail(p, "run 'lockstepctl repair'");
    }
}

void ls_problems_of_scrub(struct ls_problems *p, const json_t *job)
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

void ls_problems_of_scrub_beat(struct ls_problems *p, const json_t *job)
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

json_t *ls_scrub_summary(const json_t *job)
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
