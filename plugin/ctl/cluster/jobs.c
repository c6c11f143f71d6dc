/* The status of jobs, through the provider option job.status and the variables lockstep_job_%. */
#include "plugin/ctl/cluster/jobs.h"

#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/problems/jobs.h"
#include "plugin/records/job.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/unix_socket.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define REPLACE_TRIES 3
constexpr int64_t SOCKET_US = 2'000'000;

bool ls_ctl_has_jobs(const struct ls_ctl_node *n)
{
    return ls_ctl_status(n, "lockstep_version")[0] != '\0';
}

/* The job's own fields as they are posted, for free(); "" for NULL. */
static char *text_of(const json_t *data)
{
    static const char *const added[] = {"node", "posted", "version", "now", "summary"};
    json_auto_t *own = json_deep_copy(data);

    for (size_t i = 0; i < sizeof(added) / sizeof(added[0]); i++) {
        json_object_del(own, added[i]);
    }
    char *text = json_dumps(own, JSON_COMPACT | JSON_ENSURE_ASCII | JSON_SORT_KEYS);
    return text != NULL ? text : ls_ctl_format("%s", "");
}

bool ls_ctl_job_fits(const json_t *data)
{
    LS_AUTO char *text = text_of(data);

    return strlen(text) <= LS_JOB_DATA_MAX;
}

static bool post_without_sql(const struct ls_ctl_node *n, const char *value)
{
    LS_AUTO char *path = ls_ctl_format("%s" LS_JOB_SOCKET_SUFFIX, n->address);
    LS_AUTO char *request = ls_ctl_format("%s\n", value), *answer = NULL;

    return ls_unix_ask(path, request, 1, SOCKET_US, &answer, NULL) == LS_OK;
}

static bool post(struct ls_ctl_node *n, const char *name, const json_t *data, int64_t replaced)
{
    bool may_have = n->provider == LS_CTL_LOCKSTEP;
    LS_AUTO_BUF struct ls_ctl_buf value = {};

    if (!may_have || !ls_ctl_job_fits(data)) {
        n->error_number = 0;
        snprintf(n->error, sizeof(n->error), "%s",
                 may_have ? "the status of the job is too long"
                          : "its provider is Galera, which keeps no status of jobs");
        return false;
    }
    LS_AUTO char *text = text_of(data);
    ls_ctl_buf_add(&value, "%s,%" PRId64 ",", name, replaced);
    for (const char *c = text; *c != '\0'; c++) {
        ls_ctl_buf_add(&value, "%02x", (unsigned char)*c);
    }
    if (n->without_sql && strcmp(name, LS_JOB_TRIALS) == 0) {
        return post_without_sql(n, value.text);
    }
    return ls_ctl_set_provider_option(n, LS_JOB_OPTION, value.text);
}

bool ls_ctl_job_post(struct ls_ctl_node *n, const char *name, const json_t *data)
{
    return post(n, name, data, -1);
}

bool ls_ctl_job_replace(struct ls_ctl_node *n, const char *name, const json_t *data, bool *replaced)
{
    LS_AUTO char *variable = ls_ctl_format("lockstep_job_%s", name);
    json_auto_t *before = ls_ctl_status_json(n, variable);
    bool ok = post(n, name, data, ls_ctl_json_number(before, "version", 0)) && ls_ctl_refresh(n);
    json_auto_t *after = ls_ctl_job(n, name);
    LS_AUTO char *wanted = text_of(data), *found = text_of(after);

    *replaced = ok && strcmp(wanted, found) == 0;
    return ok;
}

static void edit_list(json_t *job, const char *field, const char *item, bool listed)
{
    json_auto_t *list = json_array(), *own = ls_ctl_json_text(item);

    LS_EACH_JSON (other, json_object_get(job, field)) {
        if (!json_equal(other, own)) {
            json_array_append(list, other);
        }
    }
    if (listed) {
        json_array_append(list, own);
    }
    json_object_set(job, field, list);
    while (!ls_ctl_job_fits(job) && json_array_remove(list, 0) == 0) {
    }
}

bool ls_ctl_job_set_listed(struct ls_ctl_node *n, const char *name, const char *field,
                           const char *item, bool listed)
{
    bool ok = ls_ctl_refresh(n), replaced = false;

    for (int tries = 0; ok && !replaced && tries < REPLACE_TRIES; tries++) {
        struct ls_facts f = ls_ctl_facts(n);
        json_auto_t *job = ls_ctl_job(n, name);

        if (ls_job_lists(&f, name, field, item) == listed) {
            break;
        }
        job = job != NULL ? job : json_object();
        edit_list(job, field, item, listed);
        ok = ls_ctl_job_replace(n, name, job, &replaced);
    }
    return ok;
}

json_t *ls_ctl_job(const struct ls_ctl_node *n, const char *name)
{
    struct ls_facts f = ls_ctl_facts(n);

    return ls_job_read(&f, name);
}

int64_t ls_ctl_job_number(const struct ls_ctl_node *n, const char *name, const char *field)
{
    json_auto_t *job = ls_ctl_job(n, name);

    return ls_ctl_json_number(job, field, 0);
}

json_t *ls_ctl_jobs(const struct ls_ctl_cluster *c, const struct ls_ctl_node *witness)
{
    LS_AUTO struct ls_facts *nodes = ls_alloc((c->count + 1) * sizeof(*nodes));
    size_t count = 0;

    for (size_t i = 0; witness != NULL && i < c->count; i++) {
        if (ls_ctl_has_status(c->nodes[i]) &&
            ls_ctl_status_is(c->nodes[i], "wsrep_cluster_state_uuid",
                             ls_ctl_status(witness, "wsrep_cluster_state_uuid"))) {
            nodes[count++] = ls_ctl_facts(c->nodes[i]);
        }
    }
    return ls_jobs_of(nodes, count);
}

bool ls_ctl_job_mark(struct ls_ctl_node *n)
{
    return ls_ctl_exec(n, "SELECT GET_LOCK(CONCAT('" LS_CTL_JOB_MARK "', CONNECTION_ID()), 0)");
}

/* ---- the job "restore" ---- */

bool ls_ctl_obstacle_post(struct ls_ctl_node *n, struct ls_ctl_obstacle obstacle)
{
    if (ls_ctl_job_number(n, LS_JOB_BACKUP, "succeeded") == 0 ||
        obstacle.seqno <= ls_ctl_job_number(n, LS_JOB_BACKUP, "seqno") ||
        obstacle.seqno <= ls_ctl_job_number(n, LS_JOB_RESTORE, "seqno")) {
        return true;
    }
    json_auto_t *job =
        json_pack("{s:I, s:s}", "seqno", (json_int_t)obstacle.seqno, "cause", obstacle.cause);
    return ls_ctl_job_post(n, LS_JOB_RESTORE, job);
}

bool ls_ctl_obstacle_keep(struct ls_ctl_node *n, int64_t after, int64_t upto)
{
    int64_t seqno = ls_ctl_job_number(n, LS_JOB_RESTORE, "seqno");

    return seqno == 0 || (after < seqno && seqno <= upto) ||
           ls_ctl_job_post(n, LS_JOB_RESTORE, NULL);
}

/* ---- the job "trials" ---- */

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
