/* lockstepctl backup run: does what the plan (archive/store/schedule.h) has due. Every node runs it
 * every few minutes, and any may be down or lack the timer. So no node is appointed: a less
 * suitable one waits longer, and does the work if it is still due. */
#include "plugin/ctl/archive/health/audit.h"
#include "plugin/ctl/archive/health/job_status.h"
#include "plugin/ctl/archive/rebuild/rebuild.h"
#include "plugin/ctl/archive/store/catalog.h"
#include "plugin/ctl/archive/store/piece_index.h"
#include "plugin/ctl/archive/store/schedule.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cmd/backup/backup.h"
#include "plugin/ctl/cmd/backup/turn.h"
#include "plugin/problems/jobs.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

constexpr int64_t SECOND_US = 1'000'000;
constexpr int WRITER_WAITS_S = 900; /* three rounds of the timer */
constexpr int REPLICA_LAG_S = 60;   /* a replica that is further behind takes no backup */
constexpr int RETRY_S = 3600;
constexpr int RETEST_S = 86'400;

struct routine {
    char *store;
    struct ls_ctl_node *node;
    struct ls_archive archive;
    const struct ls_backup *newest; /* see ls_routine_latest() */
    json_t *backup_job, *test_job, *archive_job, *restore_job;
    int64_t now_s, every_s;
    json_t *result;
};

/* A time in the future is by a wrong clock, and would put work off until then. */
static int64_t past(const json_t *job, const char *field)
{
    int64_t time_s = ls_ctl_json_number(job, field, 0);

    return time_s <= ls_moment_now() + LS_BACKUP_SKEW_S ? time_s : 0;
}

void ls_backup_propose_retention(struct ls_policy *policy, const struct ls_ctl_node *n,
                                 int64_t proposed_s)
{
    LS_AUTO_MEMBERS nodes = ls_ctl_expected(n);
    json_auto_t *names = json_array();

    LS_EACH_MEMBER (m, &nodes) {
        if (!m->arbitrator) {
            json_array_append_new(names, ls_ctl_json_text(m->name));
        }
    }
    ls_policy_propose(policy, n->name, proposed_s);
    ls_policy_settle(policy, names);
}

/* Another Synced node. */
static bool is_peer(const struct ls_ctl_member *m)
{
    return !m->self && !m->arbitrator && m->state == LS_CTL_SYNCED;
}

static bool is_current_replica(const struct ls_ctl_member *member)
{
    const json_t *lag = json_object_get(member->row, "lag_seconds");

    return member->replica && !member->stale && member->state == LS_CTL_SYNCED && lag != NULL &&
           json_number_value(lag) < REPLICA_LAG_S;
}

/* Whether a member with this name is of that kind; with NULL, any member. */
static bool has_member(const struct ls_ctl_node *n, const char *name,
                       bool (*is_of_kind)(const struct ls_ctl_member *m))
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    bool found = false;

    LS_EACH_MEMBER (m, &members) {
        found |= is_of_kind(m) && (name == NULL || strcmp(name, m->name) == 0);
    }
    return found;
}

bool ls_routine_spares(const struct ls_ctl_node *n)
{
    return ls_ctl_status_is(n, "lockstep_writer", "ON") && has_member(n, NULL, is_peer);
}

/* Posts the period if it is new. A time of success may be 0. */
static bool announce(struct ls_ctl_node *n, const char *name, int64_t every_us, int64_t succeeded_s)
{
    json_auto_t *job = ls_ctl_job(n, name), *fields = json_object();

    if (ls_ctl_json_number(job, "every", 0) != every_us / SECOND_US ||
        past(job, "since") != ls_ctl_json_number(job, "since", 0)) {
        json_object_set_new(fields, "every", json_integer(every_us / SECOND_US));
        json_object_set_new(fields, "since", json_integer(ls_moment_now()));
    }
    if (past(job, "succeeded") < succeeded_s ||
        past(job, "succeeded") != ls_ctl_json_number(job, "succeeded", 0)) {
        json_object_set_new(fields, "succeeded", json_integer(succeeded_s));
    }
    return json_object_size(fields) == 0 || ls_job_status_update(n, name, json_incref(fields));
}

/* The archivers check the log from there on. A backup posts it too, but only into the archive of
 * the option files. */
static bool announce_seqno(struct ls_ctl_node *n, const struct ls_backup *newest)
{
    return newest == NULL || ls_ctl_job_number(n, LS_JOB_BACKUP, "seqno") != 0 ||
           ls_job_status_update(n, LS_JOB_BACKUP,
                                json_pack("{s:I}", "seqno", (json_int_t)newest->exact_from));
}

bool ls_routine_announce(struct ls_ctl_node *n, const struct ls_backups *backups)
{
    const struct ls_backup *newest = ls_routine_latest(backups, n);
    json_auto_t *archive = ls_ctl_job(n, LS_JOB_ARCHIVE);

    return ls_ctl_job_set_listed(n, LS_JOB_BACKUP, LS_JOB_LACKING, n->name, false) &&
           announce(n, LS_JOB_BACKUP, ls_plan.every_us, newest != NULL ? newest->finished_s : 0) &&
           announce_seqno(n, newest) && announce(n, LS_JOB_TEST, ls_plan.test_every_us, 0) &&
           (archive != NULL || newest == NULL ||
            ls_job_status_update(n, LS_JOB_ARCHIVE,
                                 json_pack("{s:I}", "caught_up", (json_int_t)newest->finished_s)));
}

/* ---- what is due ---- */

static void forget(struct routine *r)
{
    ls_archive_close(&r->archive);
    json_decref(r->backup_job);
    json_decref(r->test_job);
    json_decref(r->archive_job);
    json_decref(r->restore_job);
}

/* A refusal holds for this node, as a missing mount does, so no other node withdraws it. It lapses
 * unless it is repeated. */
static void post_refusal(const struct routine *r, const char *why)
{
    if (why != NULL) {
        (void)ls_job_status_update(r->node, LS_JOB_BACKUP,
                                   json_pack("{s:o, s:o, s:I}", "refusal", ls_job_status_text(why),
                                             "refused_by", ls_ctl_json_text(r->node->name),
                                             "refused", (json_int_t)ls_moment_now()));
    } else if (ls_ctl_json_is(r->backup_job, "refused_by", r->node->name)) {
        (void)ls_job_status_update(
            r->node, LS_JOB_BACKUP,
            json_pack("{s:n, s:n, s:n}", "refusal", "refused_by", "refused"));
    }
}

/* A full disk must not keep the archive from being pruned. */
static void follow_policy(struct routine *r)
{
    struct ls_policy *p = &r->archive.policy;
    int64_t proposed_s = ls_plan_proposed_s();
    bool is_news = ls_ctl_json_number(p->proposals, r->node->name, -1) != proposed_s;
    struct ls_error why;

    ls_backup_propose_retention(p, r->node, proposed_s);
    if (ls_plan.keep_us >= 0 && (proposed_s == 0 || (is_news && proposed_s != p->keep_s))) {
        ls_ctl_warn("backup-keep-for in the option files is not the archive's retention%s. "
                    "'lockstepctl backup setup --backup-keep-for TIME' changes that",
                    proposed_s == 0 ? ", since it is shorter than backup-every" : "");
    }
    if (ls_archive_take_ownership(&r->archive, r->node, &why) != LS_OK) {
        ls_ctl_warn("The archive's policy is not stored: %s", why.text);
    }
}

/* It never begins an archive: the empty mount point of a missing disk looks like a new one. */
static enum ls_rc survey(struct routine *r, struct ls_error *err)
{
    forget(r);
    enum ls_rc rc = ls_archive_open(&r->archive, r->store, -1, err);
    bool connected = ls_ctl_connect(r->node), is_open = rc == LS_OK;

    if (connected && !ls_routine_announce(r->node, &r->archive.backups)) {
        ls_ctl_warn("The cluster's status does not show the backups: %s", r->node->error);
    }
    connected = connected && ls_ctl_refresh(r->node);
    r->newest = ls_routine_latest(&r->archive.backups, r->node);
    r->backup_job = ls_ctl_job(r->node, LS_JOB_BACKUP);
    r->test_job = ls_ctl_job(r->node, LS_JOB_TEST);
    r->archive_job = ls_ctl_job(r->node, LS_JOB_ARCHIVE);
    r->restore_job = ls_ctl_job(r->node, LS_JOB_RESTORE);
    r->now_s = ls_moment_now();
    if (!connected) {
        return is_open ? ls_error_set(err, LS_E_CLOSED, "%.400s", r->node->error) : rc;
    }
    if (is_open && (rc = ls_archive_admit(&r->archive, r->node, false, err)) == LS_OK) {
        follow_policy(r);
    }
    if (is_open) {
        post_refusal(r, rc != LS_OK ? err->text : NULL);
    }
    return rc;
}

/* The index would hide a lost piece until the next prune. A restore to the latest point needs those
 * since the newest backup. */
static void check_index(const struct routine *r)
{
    struct ls_bucket *b = r->archive.bucket;
    struct ls_error why;
    int timeline = 0;

    if (b != NULL && r->newest != NULL &&
        (ls_pieces_newest_timeline(b, &timeline, &why) != LS_OK ||
         (timeline > 0 &&
          ls_chapters_audit_from(b, timeline, r->newest->pos.index, &why) != LS_OK))) {
        ls_ctl_warn("The index of the archive is not checked: %s", why.text);
    }
}

/* Shows on all nodes what the archive lacks. */
static void post_audit(const struct routine *r)
{
    struct ls_audit audit;
    struct ls_error why;

    if (ls_audit_read(&r->archive, &audit, &why) != LS_OK) {
        snprintf(audit.flaw, sizeof(audit.flaw), "The archive cannot be read back: %.300s",
                 why.text);
    }
    if (audit.flaw[0] != '\0') {
        ls_ctl_warn("%s", audit.flaw);
    }
    if (strcmp(audit.flaw, ls_ctl_json_get(r->backup_job, "flaw")) != 0) {
        (void)ls_job_status_update(r->node, LS_JOB_BACKUP,
                                   json_pack("{s:o}", "flaw", ls_job_status_text(audit.flaw)));
    }
}

static bool is_failing(const json_t *job)
{
    return ls_ctl_json_number(job, "failing", 0) != 0;
}

/* A damaged object would stay below every incremental backup, so a failed test ends the series. */
static bool may_be_incremental(const struct routine *r)
{
    const struct ls_backup *base = ls_catalog_newest(&r->archive.backups);
    int64_t full_s = base != NULL ? ls_backup_name_time(ls_catalog_folder(base, 0)) : -1;

    return full_s >= 0 && full_s <= r->now_s + LS_BACKUP_SKEW_S && !is_failing(r->test_job) &&
           r->now_s - full_s + r->every_s / 2 < ls_plan.full_every_us / SECOND_US;
}

/* Since when a backup is due; INT64_MAX: it is not. */
static int64_t backup_due_s(const struct routine *r)
{
    if (r->newest == NULL) {
        return past(r->backup_job, "since");
    }
    int64_t began_s = MIN(ls_backup_name_time(r->newest->name), r->newest->finished_s);
    int64_t due_s = ls_plan_last_due(began_s) + r->every_s;
    if (ls_ctl_json_true(r->archive_job, "needs_backup")) {
        due_s = MIN(due_s, MAX(r->newest->finished_s + RETRY_S, past(r->archive_job, "caught_up")));
    }
    if (r->restore_job != NULL) {
        due_s = MIN(due_s, MAX(r->newest->finished_s + RETRY_S, past(r->restore_job, "posted")));
    }
    return due_s <= r->now_s ? due_s : INT64_MAX;
}

static int64_t test_due_s(const struct routine *r)
{
    int64_t every_s = ls_plan.test_every_us / SECOND_US;
    int64_t failed_s = past(r->test_job, "failed");
    int64_t passed_s = past(r->test_job, "succeeded");

    if (r->newest == NULL || every_s == 0) {
        return INT64_MAX;
    }
    int64_t due_s = !is_failing(r->test_job) ? MAX(passed_s + every_s, past(r->test_job, "since"))
                    : r->newest->finished_s > failed_s ? r->newest->finished_s
                                                       : failed_s + MIN(every_s, RETEST_S);
    return due_s <= r->now_s ? due_s : INT64_MAX;
}

static int64_t writer_waits_s(const struct routine *r)
{
    return MIN(r->every_s / 4, WRITER_WAITS_S);
}

/* Shorter than the writer's wait, in case the replica has no timer. */
static bool waits_for_replica(const struct routine *r, int64_t due_s)
{
    return !ls_ctl_is_replica(r->node) && has_member(r->node, NULL, is_current_replica) &&
           r->now_s - due_s < writer_waits_s(r) * 2 / 3;
}

/* Says why not, if it is due. */
static bool is_our_backup(const struct routine *r)
{
    int64_t due_s = backup_due_s(r), failed_s = past(r->backup_job, "failed");
    const char *last = r->newest != NULL ? ls_ctl_json_get(r->newest->record, "node") : "";

    if (due_s == INT64_MAX) {
        return false;
    }
    if (is_failing(r->backup_job) && r->now_s - failed_s < MIN(r->every_s / 4, RETRY_S) &&
        ls_ctl_json_is(r->backup_job, "by", r->node->name)) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "A backup is due, but has just failed here. It is repeated later.");
    } else if (ls_routine_spares(r->node) && r->now_s - due_s < writer_waits_s(r)) {
        ls_ctl_say(
            LS_CTL_PLAIN,
            "A backup is due. This node is the writer, so it waits for another node to run it.");
    } else if (waits_for_replica(r, due_s)) {
        ls_ctl_say(LS_CTL_PLAIN, "A backup is due. This node waits for a replica to run it.");
    } else if (may_be_incremental(r) && has_member(r->node, last, is_peer) &&
               (!ls_ctl_is_replica(r->node) || has_member(r->node, last, is_current_replica)) &&
               r->now_s - due_s < writer_waits_s(r) / 2) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "A backup is due. This node waits for %s, which can take an incremental one.",
                   last);
    } else {
        return true;
    }
    return false;
}

static bool is_our_test(const struct routine *r)
{
    int64_t due_s = test_due_s(r);

    if (due_s != INT64_MAX && ls_routine_spares(r->node) &&
        r->now_s - MAX(due_s, r->newest->finished_s) < writer_waits_s(r)) {
        ls_ctl_say(
            LS_CTL_PLAIN,
            "A test is due. This node is the writer, so it waits for another node to run it.");
        return false;
    }
    if (due_s != INT64_MAX && waits_for_replica(r, MAX(due_s, r->newest->finished_s))) {
        ls_ctl_say(LS_CTL_PLAIN, "A test is due. This node waits for a replica to run it.");
        return false;
    }
    return due_s != INT64_MAX;
}

/* ---- the work ---- */

static enum ls_ctl_exit fail(const struct routine *r, const struct ls_error *err)
{
    if (err->code != LS_E_INTERRUPTED && err->code != LS_E_CLOSED && err->code != LS_E_EXISTS &&
        backup_due_s(r) != INT64_MAX && r->now_s - past(r->backup_job, "succeeded") >= r->every_s) {
        ls_job_status_outcome(r->store, LS_JOB_BACKUP, err->text, NULL);
    }
    return ls_ctl_fail(LS_CTL_FAILED, "Cannot look after the backups: %s", err->text);
}

/* While a test fails, the older backups may be the only sound ones. */
static enum ls_ctl_exit prune(struct routine *r)
{
    json_t *result = NULL;

    if (is_failing(r->test_job)) {
        ls_ctl_warn("Nothing is pruned until 'lockstepctl backup test' passes");
        return LS_CTL_OK;
    }
    ls_ctl_common.yes = true;
    enum ls_ctl_exit code =
        ls_inventory_prune(r->store, -1, ls_policy_retention(&r->archive.policy), &result);
    json_object_set_new(r->result, "prune", result);
    (void)ls_job_status_update(
        r->node, LS_JOB_BACKUP,
        json_pack("{s:o}", "prune_failed", code != LS_CTL_OK ? json_true() : json_null()));
    return code;
}

/* Another node may have done the work since the first look. */
static enum ls_ctl_exit work(struct routine *r)
{
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err = {};
    json_t *result = NULL;
    bool taken = false;

    if (survey(r, &err) != LS_OK) {
        return fail(r, &err);
    }
    if (is_our_backup(r)) {
        code = ls_backup_take(
            r->store, (struct ls_backup_choice){.incremental = may_be_incremental(r)}, &result);
        json_object_set_new(r->result, "backup", result);
        if ((taken = code == LS_CTL_OK) && survey(r, &err) != LS_OK) {
            return fail(r, &err);
        }
    }
    if (code == LS_CTL_OK && is_our_test(r)) {
        ls_rebuild_choice.scratch = ls_plan.scratch;
        code = ls_trial_run(&(struct ls_ctl_list){}, &result);
        json_object_set_new(r->result, "test", result);
        if (code == LS_CTL_OK && survey(r, &err) != LS_OK) {
            return fail(r, &err);
        }
    }
    /* A test that could not run has shown nothing against the backups. */
    if (taken && code != LS_CTL_PROBLEM && ls_policy_retention(&r->archive.policy) >= 0) {
        enum ls_ctl_exit pruned = prune(r);

        code = code != LS_CTL_OK ? code : pruned;
    }
    return code;
}

/* Only a login as the timer's counts, and not one with an account on the command line. */
static void post_login(struct ls_ctl_node *n)
{
    LS_AUTO char *cause = ls_ctl_login_refused(n) ? ls_ctl_trial_cause(n) : NULL;
    json_auto_t *texts = json_pack("{s:o}", LS_TRIAL_BACKUP, ls_ctl_json_text(cause));

    if (ls_ctl_login.accounts != LS_CTL_OWN_ONLY &&
        (n->mysql != NULL || (cause != NULL && ls_ctl_refresh_without_sql(n)))) {
        ls_ctl_trials_post(n, texts);
    }
}

static enum ls_ctl_exit attend(struct routine *r)
{
    struct ls_error err = {};
    const bool is_connected = ls_ctl_connect(r->node);

    post_login(r->node);
    if (!is_connected) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s: %s", r->node->name, r->node->error);
    }
    if (r->node->provider == LS_CTL_GALERA) {
        return ls_ctl_fail(LS_CTL_REFUSED, "This node runs Galera, so no backup is taken. Set up "
                                           "other backups, such as with mariadb-backup");
    }
    if (!ls_ctl_is_synced(r->node)) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "This node is not Synced, so it takes no backup. Another node can take it.");
        return LS_CTL_OK;
    }
    if (ls_ctl_is_replica(r->node) && !has_member(r->node, r->node->name, is_current_replica)) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "This replica lags, so it takes no backup. Another node can take it.");
        return LS_CTL_OK;
    }
    if (survey(r, &err) != LS_OK) {
        return fail(r, &err);
    }
    check_index(r);
    post_audit(r);
    struct ls_backup_turn *turn =
        is_our_backup(r) || is_our_test(r) ? ls_backup_turn_take(r->node) : NULL;
    if (turn == NULL) {
        return LS_CTL_OK;
    }
    enum ls_ctl_exit code = work(r);
    ls_backup_turn_end(turn);
    return code;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct routine r = {};
    struct ls_error err = {};

    if (ls_store_choose(arguments, &r.store) != LS_CTL_OK || ls_plan_read(&err) != LS_OK) {
        free(r.store);
        return err.code != LS_OK ? ls_ctl_fail(LS_CTL_USAGE, "%s", err.text) : LS_CTL_USAGE;
    }
    r.node = ls_ctl_node_new(NULL);
    r.every_s = ls_plan.every_us / SECOND_US;
    r.result = json_object();
    enum ls_ctl_exit code = attend(&r);
    if (code == LS_CTL_OK || json_object_size(r.result) > 0) {
        ls_ctl_print_json(json_incref(r.result));
    }
    json_decref(r.result);
    forget(&r);
    ls_ctl_node_free(r.node);
    free(r.store);
    return code;
}

const struct ls_ctl_command ls_ctl_backup_run_command = {
    .name = "backup run",
    .summary = "Take, test and prune backups when they are due",
    .description =
        "`lockstep-backup.timer` runs this command every five minutes on each node. It follows the "
        "options of `backup setup`, and does nothing while another node is doing the work. Each "
        "run also checks what the archive could restore, which `status` then shows. The command "
        "refuses an archive that is missing, or that belongs to another cluster.\n\n"
        "When work is due, a voter waits 10 minutes for a replica to do it, and the writer waits "
        "15 minutes for any other node. A node repeats a failed backup after an hour, and another "
        "node may try sooner. After a new backup, the command prunes the old ones, unless the last "
        "test has failed.\n\n"
        "The JSON has the results of the `backup`, `test` and `prune` that have run.",
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
