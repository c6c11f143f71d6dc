/* The status of jobs, through the provider option job.status and the variables lockstep_job_%. */
#include "plugin/ctl/cluster/jobs.h"

#include "plugin/ctl/cluster/facts.h"
#include "plugin/problems/jobs.h"
#include "plugin/records/job.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/unix_socket.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define REPLACE_TRIES 3
#define SOCKET_US 2000000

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
