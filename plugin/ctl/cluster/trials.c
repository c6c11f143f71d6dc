/* See trials.h. */
#include "plugin/ctl/cluster/trials.h"

#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/records/job.h"
#include "wsrep/base/text.h"

#include <stdlib.h>
#include <string.h>

#define TEXT_BYTES 200

/* Its text may have made way for other entries, and then is not posted again at once. */
static bool is_current(const json_t *entry, const json_t *text)
{
    if (entry == NULL || json_is_null(text)) {
        return entry == NULL && json_is_null(text);
    }
    const char *posted = json_string_value(json_object_get(entry, "text"));

    return llabs(ls_moment_now() - ls_ctl_json_number(entry, "at", 0)) < LS_TRIAL_REPEAT_S &&
           (posted == NULL || strncmp(posted, json_string_value(text), TEXT_BYTES / 2) == 0);
}

static json_t *new_entry(const struct ls_ctl_node *n, const char *kind, const json_t *text)
{
    char part[TEXT_BYTES];

    ls_text_copy(part, sizeof(part), json_string_value(text));
    return json_pack("{s:o, s:s, s:o, s:I}", "node", ls_ctl_json_text(n->name), "kind", kind,
                     "text", ls_ctl_json_text(part), "at", (json_int_t)ls_moment_now());
}

/* The causes go first, then the tokens, and then the last failures. */
static void shorten(const json_t *job, json_t *entries)
{
    for (size_t i = json_array_size(entries); i-- > 0 && !ls_ctl_job_fits(job);) {
        if (!ls_ctl_json_is(json_array_get(entries, i), "kind", LS_TRIAL_TOKEN)) {
            json_object_del(json_array_get(entries, i), "text");
        }
    }
    for (size_t i = json_array_size(entries); i-- > 0 && !ls_ctl_job_fits(job);) {
        if (ls_ctl_json_is(json_array_get(entries, i), "kind", LS_TRIAL_TOKEN)) {
            json_array_remove(entries, i);
        }
    }
    for (size_t i = json_array_size(entries); i-- > 0 && !ls_ctl_job_fits(job);) {
        json_array_remove(entries, i);
    }
}

void ls_ctl_trials_post(struct ls_ctl_node *n, const json_t *texts)
{
    json_auto_t *last = ls_ctl_job(n, LS_JOB_TRIALS), *entries = json_array();
    json_auto_t *next = json_pack("{s:O}", LS_TRIALS_LIST, entries);
    bool has_news = false;
    const char *kind;
    json_t *text;

    LS_EACH_JSON (entry, json_object_get(last, LS_TRIALS_LIST)) {
        if (!ls_trial_has_lapsed(last, entry) &&
            !(ls_ctl_json_is(entry, "node", n->name) &&
              json_object_get(texts, ls_ctl_json_get(entry, "kind")) != NULL)) {
            json_array_append_new(entries, json_deep_copy(entry));
        }
    }
    json_object_foreach((json_t *)texts, kind, text)
    {
        has_news |= !is_current(ls_trial_find(last, n->name, kind), text);
        if (json_is_string(text)) {
            json_array_append_new(entries, new_entry(n, kind, text));
        }
    }
    if (has_news && ls_ctl_has_jobs(n)) {
        shorten(next, entries);
        (void)ls_ctl_job_post(n, LS_JOB_TRIALS, next);
    }
}

char *ls_ctl_trial_cause(const struct ls_ctl_node *n)
{
    const char *advice = strstr(n->error, ". ");

    return ls_ctl_format("%.*s", advice != NULL ? (int)(advice - n->error) : (int)strlen(n->error),
                         n->error);
}
