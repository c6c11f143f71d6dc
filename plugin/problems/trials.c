/* See trials.h. */
#include "plugin/problems/trials.h"

#include "plugin/problems/public.h"

#include <stdlib.h>
#include <string.h>

#define LAPSE_S 900 /* three rounds of the backup timer */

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
            ls_problems_detail(p, "a link or a scrape with one gets no names from the other node. "
                                  "Give the output of 'lockstepctl page' on one node to "
                                  "'lockstepctl page --set-token' on each other");
            return;
        }
        first = first != NULL ? first : entry;
    }
}

void ls_problems_of_trials(struct ls_problems *p, const json_t *job)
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
