/* See job_status.h. */
#include "plugin/ctl/archive/health/job_status.h"

#include "gcomm/log/identity.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/mismatches.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define PROBLEM_BYTES 400
#define POST_US 3000000
#define RECONNECT_US 10000000
#define REFUSED_US 600000000
#define OBSTACLES_RETRY_US 30000000
#define TIMEOUT_US 1000000
#define OTHERS_COPE_S 20

json_t *ls_job_status_text(const char *text)
{
    char part[PROBLEM_BYTES];

    ls_text_copy(part, sizeof(part), text != NULL ? text : "");
    return ls_ctl_json_text(part[0] != '\0' ? part : NULL);
}

static bool merge(struct ls_ctl_node *n, const char *name, json_t *fields)
{
    json_auto_t *job = ls_ctl_job(n, name);
    json_t *value;
    const char *key;

    job = job != NULL ? job : json_object();
    json_object_foreach(fields, key, value)
    {
        (void)(json_is_null(value) ? json_object_del(job, key) : json_object_set(job, key, value));
    }
    return ls_ctl_job_post(n, name, job);
}

bool ls_job_status_update(struct ls_ctl_node *n, const char *job, json_t *fields)
{
    json_auto_t *taken = fields;

    return ((n->mysql != NULL && ls_ctl_refresh(n)) || ls_ctl_connect(n)) && merge(n, job, taken);
}

/* An archiver needs some rounds to go on from a new backup, which has all commits up to now. If it
 * still cannot, it says so again. */
static void withdraw_need(struct ls_ctl_node *n)
{
    json_auto_t *archive = ls_ctl_job(n, LS_JOB_ARCHIVE);
    json_auto_t *fields = json_pack("{s:I, s:n, s:n}", "caught_up", (json_int_t)ls_moment_now(),
                                    "problem", "needs_backup");

    if (ls_ctl_json_true(archive, "needs_backup")) {
        (void)merge(n, LS_JOB_ARCHIVE, fields);
    }
}

void ls_job_status_outcome(const char *store, const char *job, const char *problem, json_t *fields)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_node_new(NULL);

    if (ls_store_is_configured(store) && ls_ctl_connect(n) && ls_ctl_has_jobs(n)) {
        json_auto_t *all =
            json_pack("{s:I, s:o}", problem != NULL ? "failed" : "succeeded",
                      (json_int_t)ls_moment_now(), "problem", ls_job_status_text(problem));

        json_object_set_new(all, "failing", json_integer(problem != NULL));
        json_object_set_new(all, "by", ls_ctl_json_text(n->name));
        json_object_update(all, fields);
        if (problem == NULL && strcmp(job, LS_JOB_BACKUP) == 0) {
            withdraw_need(n);
        }
        if (!merge(n, job, all)) {
            ls_ctl_warn("The cluster's status does not show this result: %s", n->error);
        }
    }
    json_decref(fields);
}

/* One beyond the node's position is of a discarded history. */
void ls_job_status_clear_obstacle(const char *store, int64_t seqno)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_node_new(NULL);

    if (ls_store_is_configured(store) && ls_ctl_connect(n) &&
        !ls_ctl_obstacle_keep(n, seqno,
                              ls_ctl_status_number(n, "wsrep_last_committed", INT64_MAX))) {
        ls_ctl_warn("The cluster's status still asks for a backup: %s", n->error);
    }
}

bool ls_job_status_expect_archive(const struct ls_ctl_node *n, const char *store)
{
    json_auto_t *job = ls_ctl_job(n, LS_JOB_BACKUP);

    return ls_ctl_json_number(job, "every", 0) > 0 ||
           (ls_ctl_json_number(job, "succeeded", 0) > 0 && ls_store_is_configured(store));
}

struct ls_archive_poster ls_archive_poster_open(const char *store)
{
    if (ls_source_choice.from != NULL || !ls_store_is_configured(store)) {
        return (struct ls_archive_poster){};
    }
    /* A server that hangs must not hold the archiver up. */
    ls_ctl_common.timeout_us = TIMEOUT_US;
    return (struct ls_archive_poster){.node = ls_ctl_node_new(NULL)};
}

void ls_archive_poster_locate(const struct ls_archive_poster *p, struct ls_source *source)
{
    const struct ls_ctl_node *n = p->node;

    if (ls_source_choice.from != NULL) {
        return;
    }
    struct ls_source found =
        ls_source_find(n != NULL && n->mysql != NULL && ls_ctl_is_configured(n) ? n : NULL);
    if (ls_identity_is_in(found.dir) && !ls_file_is_same(found.dir, source->dir)) {
        ls_ctl_warn("The node's log is now in %s", found.dir);
        ls_source_free(source);
        *source = found;
    } else {
        ls_source_free(&found);
    }
}

/* The end of a log that the server no longer writes looks like a quiet time. For free(), or NULL.
 */
static char *compare_with_server(struct ls_archive_poster *p, struct ls_archive_progress *progress)
{
    int64_t committed = ls_ctl_status_number(p->node, "wsrep_last_committed", 0);
    bool keeps_up =
        progress->seqno >= committed || (p->awaited != 0 && progress->seqno >= p->awaited);
    bool is_stuck = !keeps_up && p->awaited != 0 && progress->problem == NULL &&
                    ls_clock_us() - p->awaited_us > OTHERS_COPE_S * INT64_C(1000000) &&
                    ls_moment_now() - progress->caught_up_s < OTHERS_COPE_S;

    if (keeps_up || p->awaited == 0) {
        p->awaited = committed;
        p->awaited_us = ls_clock_us();
    }
    progress->caught_up_s = keeps_up ? progress->caught_up_s : 0;
    return is_stuck ? ls_ctl_format("the log that the archiver reads ends at seqno %" PRId64
                                    ", but the server is at %" PRId64
                                    ". Check datadir and gcache.dir in the option files",
                                    progress->seqno, committed)
                    : NULL;
}

/* One archiver's trouble is no problem while another keeps the archive current. */
static json_t *news(const json_t *job, const struct ls_archive_progress *progress)
{
    int64_t known_s = ls_ctl_json_number(job, "caught_up", 0), now_s = ls_moment_now();

    if (progress->problem != NULL && llabs(now_s - known_s) > OTHERS_COPE_S) {
        return json_pack(
            "{s:I, s:o, s:b}", "caught_up",
            (json_int_t)(known_s > 0 && known_s < now_s ? known_s : now_s - OTHERS_COPE_S - 1),
            "problem", ls_job_status_text(progress->problem), "needs_backup",
            progress->needs_backup);
    }
    if (progress->caught_up_s > known_s || (progress->caught_up_s > 0 && known_s > now_s)) {
        return json_pack("{s:I, s:I, s:n, s:n}", "caught_up", (json_int_t)progress->caught_up_s,
                         "seqno", (json_int_t)progress->seqno, "problem", "needs_backup");
    }
    return NULL;
}

/* While the doubt lasts, another backup would be no better. */
static struct ls_ctl_obstacle find_ended_doubt(const struct ls_ctl_node *n, int64_t after)
{
    bool has_ended =
        ls_ctl_job_number(n, LS_JOB_BACKUP, "doubted") != 0 && !ls_ctl_doubts_definitions(n);

    return (struct ls_ctl_obstacle){has_ended ? after + 1 : 0,
                                    "it was taken while the nodes' definitions may have differed"};
}

/* A post that fails, or that crosses a new backup's, is put right in the next round. */
static void post_obstacle(struct ls_archive_poster *p)
{
    struct ls_ctl_node *n = p->node;
    int64_t after = ls_ctl_job_number(n, LS_JOB_BACKUP, "seqno");
    struct ls_error why;

    if (after == 0 || ls_clock_us() < p->obstacles_due_us) {
        return;
    }
    LS_AUTO_BY(ls_source_free) struct ls_source log = ls_source_find(n);
    enum ls_rc rc = ls_obstacles_advance(&p->obstacles, &log, after, &why);
    (void)ls_ctl_obstacle_keep(n, after, INT64_MAX);
    (void)ls_ctl_obstacle_post(n, p->obstacles.found.seqno != 0 ? p->obstacles.found
                                                                : find_ended_doubt(n, after));
    if (rc != LS_OK && rc != LS_E_INTERRUPTED) {
        ls_ctl_warn("Cannot check yet whether the log since the newest backup would restore: %s",
                    why.text);
        ls_obstacles_clear(&p->obstacles);
        p->obstacles_due_us = ls_clock_us() + OBSTACLES_RETRY_US;
    }
}

void ls_archive_post(struct ls_archive_poster *p, const struct ls_archive_progress *progress)
{
    struct ls_ctl_node *n = p->node;

    if (n == NULL || ls_clock_us() < p->next_us ||
        (progress->problem == NULL && progress->caught_up_s == 0)) {
        return;
    }
    bool was_connected = n->mysql != NULL && ls_ctl_refresh(n);
    bool connected = was_connected || ls_ctl_connect(n);
    bool refused = !connected && ls_ctl_login_refused(n);
    if (!was_connected || !ls_ctl_has_quorum(n)) {
        ls_obstacles_clear(&p->obstacles);
    }
    if (connected && ls_ctl_has_jobs(n) && ls_ctl_has_quorum(n)) {
        struct ls_archive_progress checked = *progress;
        LS_AUTO char *stuck = compare_with_server(p, &checked);

        checked.problem = stuck != NULL ? stuck : checked.problem;
        json_auto_t *job = ls_ctl_job(n, LS_JOB_ARCHIVE);
        json_auto_t *fields = news(job, &checked);
        refused = fields != NULL && !merge(n, LS_JOB_ARCHIVE, fields) && n->mysql != NULL;
        if (!refused) {
            post_obstacle(p);
        }
    }
    if (refused && !p->warned) {
        ls_ctl_warn("Archiving goes on, but the cluster's status does not show it: %s", n->error);
    }
    p->warned = refused;
    p->next_us = ls_clock_us() + (connected ? POST_US : refused ? REFUSED_US : RECONNECT_US);
}

void ls_archive_poster_close(struct ls_archive_poster *p)
{
    ls_obstacles_clear(&p->obstacles);
    ls_ctl_node_free(p->node);
}
