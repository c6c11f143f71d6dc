/* See job_status.h. */
#include "plugin/ctl/archive/health/job_status.h"

#include "gcomm/log/identity.h"
#include "plugin/ctl/archive/history/repair_record.h"
#include "plugin/ctl/archive/log/changes.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/reports.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t PROBLEM_BYTES = 400;
constexpr int64_t POST_US = 3'000'000;
constexpr int64_t RECONNECT_US = 10'000'000;
constexpr int64_t REFUSED_US = 600'000'000;
constexpr int64_t OBSTACLES_RETRY_US = 30'000'000;
constexpr int64_t TIMEOUT_US = 1'000'000;
constexpr int OTHERS_COPE_S = 20;

/* ---- what would stop a restore ---- */

/* Follows a node's log from the newest backup on, and finds what would stop a restore, so that
 * `status` says it while a new backup can still be taken. It reads no rows and executes nothing:
 * only `backup test` shows how a replay ends. */

constexpr int64_t TURN_US = 500'000; /* the archiver waits meanwhile */
#define STEP_SEQNOS 64
constexpr int64_t REPAIR_SILENT_US = 15'000'000;

/* Call it also after an error, and when an SST may have replaced the log. */
static void obstacles_clear(struct ls_obstacles *l)
{
    ls_history_close(&l->history);
    ls_ddl_outcomes_free(&l->endings);
    *l = (struct ls_obstacles){};
}

static void note(struct ls_obstacles *l, int64_t seqno, const char *cause)
{
    if (seqno > l->after && seqno > l->found.seqno) {
        l->found = (struct ls_ctl_obstacle){seqno, cause};
    }
}

static void note_open_repair(struct ls_obstacles *l)
{
    note(l, l->repair_seqno, "the log lacks the rows of an interrupted repair");
}

/* One repair runs at a time, and records each pause before the next. */
static enum ls_rc follow_repair(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct ls_obstacles *l = ctx;
    struct ls_barrier b;

    if (c->event.type != LS_EVENT_QUERY || !ls_barrier_read(c->text, c->text_size, &b)) {
        return LS_OK;
    }
    if (b.kind == LS_BARRIER_REPAIR) {
        note_open_repair(l);
        l->repair_seqno = l->history.transaction.seqno;
        l->repair_heard_us = ls_clock_us();
        memcpy(l->repair_id, b.id, sizeof(b.id));
    } else if (b.kind == LS_BARRIER_ROWS && strcmp(b.id, l->repair_id) == 0) {
        l->repair_seqno = ls_repair_record_ends(&b) ? 0 : l->repair_seqno;
        l->repair_heard_us = ls_clock_us();
    }
    return LS_OK;
}

static enum ls_rc take_statement(struct ls_obstacles *l, struct ls_error *err)
{
    const struct ls_transaction *t = &l->history.transaction;
    static const struct ls_rulings none;
    struct ls_error why;

    if (ls_changes_check_replayable(t, &why) != LS_OK ||
        ls_ddl_outcomes_take(&l->endings, &none, t, &why) != LS_OK) {
        note(l, t->seqno, "the log does not say what an online or fenced ALTER has done");
        return LS_OK;
    }
    if (t->premise_is_unsure && t->fate != LS_FATE_FAILED) {
        note(l, t->seqno,
             "the result of that ALTER TABLE depends on rows, or an order of rows, that the log "
             "lacks");
    }
    return ls_changes_each(&l->history, follow_repair, l, err);
}

/* What precedes this node's log is left to the archivers that have archived it. */
static enum ls_rc begin(struct ls_obstacles *l, const struct ls_source *log, int64_t after,
                        struct ls_error *err)
{
    struct ls_history *h = &l->history;

    obstacles_clear(l);
    l->after = after;
    enum ls_rc rc = ls_history_open(h, log->dir, log->key_file, err);
    h->waits = h->skips_rows = true;
    return rc != LS_OK ? rc : ls_history_seek(h, after > h->seqno ? after : h->seqno, err);
}

/* LS_E_NOTFOUND: it has reached the end. */
static enum ls_rc read_on(struct ls_obstacles *l, struct ls_error *err)
{
    struct ls_history *h = &l->history;
    int64_t end_us = ls_clock_us() + TURN_US;
    enum ls_rc rc = LS_OK;

    while (rc == LS_OK && ls_clock_us() < end_us) {
        h->upto = h->seqno + STEP_SEQNOS;
        rc = ls_history_next(h, err);
        if (rc == LS_OK) {
            rc = take_statement(l, err);
        } else if (rc == LS_E_NOTFOUND && h->seqno >= h->upto) {
            rc = LS_OK;
        }
    }
    return rc;
}

/* Reads on for a moment, and updates l->found. It begins again for another backup. */
static enum ls_rc obstacles_advance(struct ls_obstacles *l, const struct ls_source *log,
                                    int64_t after, struct ls_error *err)
{
    struct ls_history *h = &l->history;
    enum ls_rc rc = h->reader != NULL && l->after == after ? LS_OK : begin(l, log, after, err);

    rc = rc != LS_OK ? rc : read_on(l, err);
    if (rc == LS_E_NOTFOUND) {
        /* Not earlier: a view that is read too soon seems to have hit the DDL before it. */
        rc = ls_history_look_ahead(h, err);
        if (h->open != 0 && h->seqno <= l->repair_seqno) { /* the rows may be waiting there */
            l->repair_heard_us = ls_clock_us();
        } else if (ls_clock_us() - l->repair_heard_us > REPAIR_SILENT_US) {
            note_open_repair(l);
        }
    }
    note(l, ls_ddl_outcomes_last_doubt(&l->endings, &h->fates),
         "the log does not say which result of that DDL the cluster has kept");
    note(l, h->fates.disputed,
         "a node could not apply those rows, and the backup may have the same wrong data as that "
         "node");
    return rc == LS_E_BUSY ? LS_OK : rc;
}

/* ---- the jobs ---- */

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
    enum ls_rc rc = obstacles_advance(&p->obstacles, &log, after, &why);
    (void)ls_ctl_obstacle_keep(n, after, INT64_MAX);
    (void)ls_ctl_obstacle_post(n, p->obstacles.found.seqno != 0 ? p->obstacles.found
                                                                : find_ended_doubt(n, after));
    if (rc != LS_OK && rc != LS_E_INTERRUPTED) {
        ls_ctl_warn("Cannot check yet whether the log since the newest backup would restore: %s",
                    why.text);
        obstacles_clear(&p->obstacles);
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
        obstacles_clear(&p->obstacles);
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
    obstacles_clear(&p->obstacles);
    ls_ctl_node_free(p->node);
}
