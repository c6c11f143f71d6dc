/* lockstepctl recover: finds the survivors, shows what continuing from one of them loses, and after
 * confirmation makes it a primary component. */
#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/lease.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/scheduled_events.h"
#include "plugin/ctl/cluster/survivors.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/cmd/recover/plan.h"
#include "plugin/ctl/host/bootstrap.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/os/input.h"
#include "plugin/records/job.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t MAX_POSITION_BYTES = 1 << 20;
#define LOCK "lockstep-recover"

constexpr int64_t JOIN_US = 2000000; /* a waiting node asks several times a second */
constexpr int64_t POLL_US = 200000;

/* ---- taking over from a lost site ---- */

/* What `recover` adds when its source takes over from a lost site (rule 50). Two times tell what is
 * lost: that of the last commit, which only a local log shows, and the one at which a running
 * replica last knew that it had every commit. */

constexpr int64_t TAKEOVER_POLL_US = 200'000;
constexpr int64_t VOTERS_US = 30'000'000;
#define RECENT_SEQNOS 64

struct last_commit {
    int64_t seqno, time_s; /* seqno 0: none was found */
    int64_t log_end;
};

/* Looks further back each time, because only the last transaction is wanted. */
static enum ls_rc find_last(struct ls_history *h, int64_t end, struct last_commit *last,
                            struct ls_error *err)
{
    int64_t first = h->files.parts[0].seqno, after = INT64_MAX;
    enum ls_rc rc = LS_E_NOTFOUND;

    for (int64_t back = RECENT_SEQNOS; last->seqno == 0 && after > first && rc == LS_E_NOTFOUND;
         back *= RECENT_SEQNOS) {
        after = end - back > first ? end - back : first;
        rc = ls_history_seek(h, after, err);
        while (rc == LS_OK && (rc = ls_history_next(h, err)) == LS_OK) {
            last->seqno = h->transaction.seqno;
            last->time_s = h->transaction.time_s;
        }
    }
    last->log_end = h->seqno;
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

static struct last_commit read_last(const struct ls_ctl_node *local, const char *datadir,
                                    int64_t end)
{
    struct ls_source log = datadir == NULL
                               ? ls_source_find(local)
                               : (struct ls_source){.dir = ls_ctl_log_dir(datadir),
                                                    .key_file = ls_ctl_log_key_file(datadir)};
    struct last_commit last = {};
    struct ls_error err = {};
    struct ls_history h;

    enum ls_rc rc = ls_history_open(&h, log.dir, log.key_file, &err);
    h.files.unconfirmed = true; /* the takeover keeps the whole log */
    if (rc != LS_OK || find_last(&h, end, &last, &err) != LS_OK) {
        ls_ctl_warn("Cannot read the last commit from the write-set log: %s", err.text);
        last.seqno = 0;
    }
    ls_history_close(&h);
    ls_source_free(&log);
    return last;
}

/* The cluster would have all that this survivor has. */
static bool is_kept(const json_t *s, const json_t *source, const json_t *plan)
{
    return ls_ctl_same_cluster(s, source) &&
           json_equal(json_object_get(json_object_get(s, "log"), "epoch"),
                      json_object_get(json_object_get(source, "log"), "epoch")) &&
           ls_ctl_json_number(s, "seqno", INT64_MAX) <= ls_ctl_json_number(plan, "seqno", -1);
}

/* 0: no survivor knows. */
static int64_t complete_until(const json_t *plan, const json_t *source)
{
    int64_t best = 0;

    LS_EACH_JSON (s, json_object_get(plan, "survivors")) {
        int64_t time_s = ls_ctl_json_number(s, "complete_until", 0);

        best = time_s > best && is_kept(s, source, plan) ? time_s : best;
    }
    return best;
}

/* Prints up to which time the survivors have commits, and what the takeover means; adds that to the
 * plan. `local` is the node that the options name; datadir is its own if it is stopped, else
 * NULL. */
static void takeover_explain(json_t *plan, const json_t *source, const struct ls_ctl_node *local,
                             const char *datadir)
{
    int64_t seqno = ls_ctl_json_number(plan, "seqno", 0), until_s = complete_until(plan, source);
    struct last_commit last = {};

    if (datadir != NULL || ls_ctl_is_local(local)) {
        last = read_last(local, datadir, seqno);
    }
    json_object_set(plan, "site", json_object_get(source, "site"));
    if (last.seqno > 0 && last.log_end >= seqno) {
        ls_ctl_say(LS_CTL_BOLD, "Its last commit is seqno %" PRId64 ", of %s.", last.seqno,
                   ls_moment_text(last.time_s).text);
        json_object_set_new(plan, "last_commit_time", json_integer(last.time_s));
    } else if (last.seqno > 0 && until_s == 0) {
        ls_ctl_say(LS_CTL_BOLD, "It has the commits up to at least %s.",
                   ls_moment_text(last.time_s).text);
    }
    if (until_s > 0) {
        ls_ctl_say(LS_CTL_BOLD, "It has every commit from before %s.",
                   ls_moment_text(until_s).text);
        json_object_set_new(plan, "complete_until", json_integer(until_s));
    } else if (last.seqno == 0) {
        ls_ctl_say(LS_CTL_WARN, "The time of its last commit is unknown.");
    }
    if (ls_ctl_json_true(source, "superseded")) {
        ls_ctl_say(LS_CTL_BAD,
                   "It lacks all that the other site has committed since its takeover.");
    }
    ls_ctl_say(LS_CTL_PLAIN, "Site %s would take over, and have the votes.",
               ls_ctl_json_get(source, "site"));
    ls_ctl_say(LS_CTL_WARN, "Keep all clients away from the former voters: if they run, they take "
                            "writes until they reach this site.");
}

static size_t count_expected(const json_t *plan, const json_t *source)
{
    size_t count = 0;

    LS_EACH_JSON (s, json_object_get(plan, "survivors")) {
        count += s == source ||
                 (ls_ctl_json_true(s, "sql") && !ls_ctl_json_true(s, "stays_replica") &&
                  !ls_ctl_json_true(s, "left") && ls_ctl_json_true(s, "usable") &&
                  json_equal(json_object_get(s, "site"), json_object_get(source, "site")));
    }
    return count;
}

static size_t count_voters(const struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    size_t count = 0;

    LS_EACH_MEMBER (m, &members) {
        count += m->role == LS_CTL_VOTER || m->role == LS_CTL_LEADER;
    }
    return count;
}

/* The source has quorum. Refuses if that is because the former voters are back. */
static enum ls_ctl_exit takeover_check(const json_t *source, const struct ls_ctl_node *primary)
{
    const char *site = ls_ctl_status(primary, "lockstep_primary_site");

    if (ls_ctl_status(primary, "lockstep_site")[0] == '\0' ||
        strcmp(site, ls_ctl_json_get(source, "site")) == 0) {
        return LS_CTL_OK;
    }
    return ls_ctl_fail(LS_CTL_REFUSED,
                       "Site %s has not taken over: %s has reached the voters again. Leave the "
                       "clients where they are",
                       ls_ctl_json_get(source, "site"), primary->name);
}

/* Afterwards: waits a while until the running survivors of the site vote, and says what is next. */
static void takeover_conclude(const json_t *plan, const json_t *source, struct ls_ctl_node *primary)
{
    struct ls_wait wait = ls_wait_begin(VOTERS_US, TAKEOVER_POLL_US);
    size_t expected = count_expected(plan, source);

    while (count_voters(primary) < expected && ls_wait_for_node(&wait, primary)) {
    }
    size_t voters = count_voters(primary);
    ls_ctl_say(voters < expected ? LS_CTL_WARN : LS_CTL_GOOD,
               "Site %s is the primary site, with %zu voter%s so far. Send the clients there.",
               ls_ctl_json_get(source, "site"), voters, voters == 1 ? "" : "s");
    ls_ctl_say(LS_CTL_PLAIN, "The other nodes join when they run and reach it. One that has "
                             "commits of its own stops instead, and its error log names them.");
    ls_ctl_say(LS_CTL_PLAIN,
               "What this site commits from now on is listed by 'lockstepctl log --rows --seqno "
               "%" PRId64 "-'.",
               ls_ctl_json_number(plan, "seqno", 0) + 1);
    ls_ctl_say(LS_CTL_PLAIN, "A restart does not call the takeover off. For that, stop all nodes "
                             "of this site, and move their data directories aside. Restore the "
                             "link only when 'ss -tn' on them shows no Send-Q for the other site: "
                             "until then the kernel can still deliver the news of the takeover.");
    ls_warn_of_scheduled_events(primary);
}

/* ---- the command ---- */

static const char *datadir, *start_command;
static bool force, keep_commits, without_arbitrator;

static const struct ls_ctl_option options[] = {
    {"datadir", "DIR", "A stopped node's data directory. Default: from the option files.",
     .text = &datadir},
    {"start-command", "COMMAND",
     "The shell command that starts the server with `--wsrep-new-cluster`. Default: "
     "`galera_new_cluster`, or in a container `lockstep-service bootstrap`. An empty one only "
     "marks the node as safe to bootstrap.",
     .text = &start_command},
    {"keep-commits", NULL,
     "Continue the cluster of the write-set log, with all of the log's commits, although "
     "`grastate.dat` is missing or does not name that cluster. Do not use this on a node that was "
     "inconsistent, or was restored from a backup.",
     .flag = &keep_commits},
    {"without-arbitrator", NULL,
     "Go on without an arbitrator that is gone for good. The commits that only it has are lost.",
     .flag = &without_arbitrator},
    {"force", NULL,
     "Go on although another survivor has newer data, the survivors have a quorum, this node has "
     "no position, or DDL has had another result on this node than on others.",
     .flag = &force},
    {0}};

struct recovery {
    struct ls_ctl_cluster cluster; /* nodes[0] is the server that the options name */
    struct ls_ctl_cluster others;  /* the last members of a stopped node */
    json_t *survivors;
    json_t *source;           /* one of them */
    struct ls_ctl_node *node; /* the source, if it takes SQL */
    json_t *report;           /* the command's JSON */
    bool stops_server;        /* in a container, where it runs unless it is told not to */
};

static enum ls_ctl_exit add_file(struct recovery *r, const char *path)
{
    struct ls_error err;
    size_t size;
    char *text;

    if (ls_service_read_input(path, MAX_POSITION_BYTES, &text, &size, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_USAGE, "Cannot read a position: %s", err.text);
    }
    json_auto_t *position = json_loads(ls_text_trim(text), 0, NULL);
    free(text);
    if (!json_is_integer(json_object_get(position, "seqno")) ||
        !json_is_boolean(json_object_get(position, "usable"))) {
        const char *error = ls_ctl_json_get(position, "error");

        return ls_ctl_fail(LS_CTL_USAGE,
                           "%s has no position from 'lockstepctl position --json'%s%s", path,
                           error[0] != '\0' ? ": " : "", error);
    }
    json_object_del(position, "sql");
    ls_ctl_survivors_add(r->survivors, json_incref(position));
    return LS_CTL_OK;
}

/* Adds the nodes that take SQL. With `choose`, the one with the newest data becomes the source. */
static enum ls_ctl_exit add_running(struct recovery *r, const struct ls_ctl_cluster *c, bool choose)
{
    LS_EACH_NODE (n, c) {
        if (ls_ctl_login_refused(n)) {
            ls_ctl_warn("%s is running, but its position is unknown: %s", n->name, n->error);
        }
        if (n->mysql == NULL || n->provider == LS_CTL_NO_PROVIDER) {
            continue;
        }
        json_auto_t *s = ls_ctl_survivor_of(n);
        if (ls_ctl_has_quorum(n) && (r->source == NULL || ls_ctl_same_cluster(s, r->source) ||
                                     !ls_ctl_json_true(r->source, "usable"))) {
            return ls_ctl_fail(
                LS_CTL_REFUSED,
                "Nothing to recover: %s is in a primary component. Other nodes join it "
                "when they are started normally and can reach it",
                n->name);
        }
        ls_ctl_survivors_add(r->survivors, json_incref(s));
        if (choose && (r->source == NULL ||
                       (ls_ctl_json_true(s, "usable") && ls_ctl_same_cluster(s, r->source) &&
                        ls_ctl_survivor_stands_for(s, json_array_get(r->survivors, 0)) &&
                        (!ls_ctl_json_true(r->source, "usable") ||
                         ls_ctl_survivor_compare(s, r->source) > 0)))) {
            r->source = s;
            r->node = n;
        }
    }
    return LS_CTL_OK;
}

/* The operator vouches that the database belongs to the log's cluster. */
static enum ls_ctl_exit adopt_log(json_t *position)
{
    json_t *log = json_object_get(position, "log");

    if (!json_is_object(log)) {
        return ls_ctl_fail(LS_CTL_REFUSED, "--keep-commits: %s has no write-set log", datadir);
    }
    json_object_set(position, "cluster_uuid", json_object_get(log, "uuid"));
    json_object_set(position, "seqno", json_object_get(log, "seqno"));
    json_object_set_new(position, "by_log", json_true());
    json_object_set_new(position, "usable", json_true());
    json_object_set_new(position, "can_vote", json_false());
    return LS_CTL_OK;
}

static void connect_to_last_members(struct recovery *r)
{
    const json_t *members = json_object_get(r->source, "members");
    struct ls_ctl_list addresses = {ls_alloc(json_array_size(members) * sizeof(char *)), 0};

    LS_EACH_JSON (m, members) {
        const char *address = ls_ctl_json_get(m, "sql_address");

        if (address[0] != '\0' && strchr(address, '/') == NULL && strcmp(address, "AUTO") != 0 &&
            strcmp(ls_ctl_json_get(m, "uuid"), ls_ctl_json_get(r->source, "member")) != 0) {
            addresses.items[addresses.count++] = address;
        }
    }
    ls_ctl_cluster_open_at(&r->others, &addresses);
    free(addresses.items);
}

static enum ls_ctl_exit gather_stopped(struct recovery *r)
{
    enum ls_ctl_exit code;
    struct ls_error err;

    r->source = ls_ctl_position_read(datadir, &err);
    if (r->source == NULL) {
        return ls_ctl_fail(LS_CTL_FAILED, "Cannot read the position: %s", err.text);
    }
    json_array_append_new(r->survivors, r->source);
    code = keep_commits ? adopt_log(r->source) : LS_CTL_OK;
    if (code == LS_CTL_OK && !r->cluster.listed) {
        connect_to_last_members(r);
    }
    return code != LS_CTL_OK ? code
                             : add_running(r, r->cluster.listed ? &r->cluster : &r->others, false);
}

static enum ls_ctl_exit gather(struct recovery *r)
{
    const struct ls_ctl_node *first;

    ls_ctl_cluster_open(&r->cluster);
    first = r->cluster.nodes[0];
    if (first->mysql != NULL && datadir != NULL &&
        !ls_file_is_same(datadir, ls_ctl_variable(first, "datadir"))) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "The server at %s runs on %s, not on %s. Give that node's --socket",
                           first->address, ls_ctl_variable(first, "datadir"), datadir);
    }
    if (first->mysql != NULL && first->provider == LS_CTL_NO_PROVIDER) {
        return ls_ctl_fail(LS_CTL_FAILED, "The server at %s has no wsrep provider", first->address);
    }
    if (first->mysql != NULL) {
        return keep_commits ? ls_ctl_fail(LS_CTL_USAGE, "--keep-commits is for a stopped node")
                            : add_running(r, &r->cluster, true);
    }
    if (ls_ctl_login_refused(first)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", first->error);
    }
    if (datadir == NULL && !ls_ctl_is_configured(first)) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "%s. For a stopped node, give its --datadir or --defaults-file",
                           first->error);
    }
    datadir = datadir != NULL ? datadir : ls_ctl_default_datadir();
    return gather_stopped(r);
}

static const char *first_line(const json_t *survivor, const char *list)
{
    return json_string_value(json_array_get(json_object_get(survivor, list), 0));
}

static void print_survivors(const struct recovery *r)
{
    struct ls_ctl_table *t = ls_ctl_table_new("SURVIVOR|SERVER|>SEQNO|>EPOCH|>TERM|REMARK");

    LS_EACH_JSON (s, r->survivors) {
        const char *problem = first_line(s, "problems"), *note = first_line(s, "notes");
        const json_t *log = ls_ctl_json_true(s, "by_log") ? json_object_get(s, "log") : NULL;

        ls_ctl_cell(t, s == r->source ? LS_CTL_BOLD : LS_CTL_PLAIN, "%s",
                    ls_ctl_json_get(s, "node"));
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s",
                    ls_ctl_json_true(s, "left")      ? "has left"
                    : ls_ctl_json_true(s, "sql")     ? "no quorum"
                    : ls_ctl_json_true(s, "running") ? "running"
                                                     : "stopped");
        ls_ctl_cell_number(t, ls_ctl_json_number(s, "seqno", -1));
        ls_ctl_cell_number(t, ls_ctl_json_number(log, "epoch", -1));
        ls_ctl_cell_number(t, ls_ctl_json_number(log, "term", -1));
        if (problem == NULL && !ls_ctl_same_cluster(s, r->source)) {
            ls_ctl_cell(t, LS_CTL_BAD, "of another cluster, %s",
                        ls_ctl_json_get(s, "cluster_uuid"));
        } else {
            ls_ctl_cell(t, problem != NULL ? LS_CTL_BAD : LS_CTL_WARN, "%s",
                        problem != NULL                     ? problem
                        : note != NULL                      ? note
                        : ls_ctl_json_true(s, "may_differ") ? "it may differ from the other nodes"
                                                            : "");
        }
    }
    ls_ctl_table_print(t);
    ls_ctl_blank_line();
}

static void print_losses(const struct recovery *r)
{
    const json_t *missing = json_object_get(r->report, "missing");
    int64_t seqno = ls_ctl_json_number(r->report, "seqno", -1);
    bool takes_over = ls_ctl_takes_over(r->source);

    ls_ctl_put(LS_CTL_PLAIN, "The cluster would continue from %s",
               ls_ctl_json_get(r->source, "node"));
    if (seqno >= 0 && ls_ctl_json_true(r->source, "usable")) {
        ls_ctl_put(LS_CTL_PLAIN, " at seqno %" PRId64, seqno);
    }
    ls_ctl_say(LS_CTL_PLAIN, ".");
    if (takes_over) {
        takeover_explain(r->report, r->source, r->cluster.nodes[0],
                         r->node == NULL ? datadir : NULL);
    }
    LS_EACH_JSON (item, json_object_get(r->report, "lost")) {
        ls_ctl_say(LS_CTL_BAD, "Seqnos %" PRId64 " to %" PRId64 ", which %s has, would be lost.",
                   ls_ctl_json_number(item, "first_seqno", 0),
                   ls_ctl_json_number(item, "last_seqno", 0), ls_ctl_json_get(item, "node"));
    }
    LS_EACH_JSON (item, json_object_get(r->report, "arbitrators")) {
        ls_ctl_say(
            LS_CTL_PLAIN,
            without_arbitrator
                ? "Unless the arbitrator %s answers at once, any later commits that only it has "
                  "would be lost."
                : "If the arbitrator %s is running, its later commits are fetched first. If not, "
                  "start it now: the recovery fails without its answer. If it is gone for good, "
                  "add --without-arbitrator.",
            json_string_value(item));
    }
    if (json_array_size(missing) == 0) {
        return;
    }
    LS_EACH_JSON (item, missing) {
        ls_ctl_put(LS_CTL_WARN, "%s%s",
                   item_index > 0 ? ", " : "Missing: ", json_string_value(item));
    }
    ls_ctl_say(LS_CTL_WARN, ". Any later commits that only they have would be lost.");
    if (!takes_over) {
        ls_ctl_say(LS_CTL_WARN,
                   "Make sure that they are off: if they go on elsewhere, there will be two "
                   "primary components.");
    }
}

/* Whether the new primary component would have only tables that are in doubt. Running survivors
 * join a running source without an SST, and keep theirs. */
static bool only_doubtful_data(const struct recovery *r)
{
    LS_EACH_JSON (s, r->survivors) {
        if (r->node != NULL && ls_ctl_json_true(s, "sql") && ls_ctl_json_true(s, "usable") &&
            !ls_ctl_json_true(s, "left") && !ls_ctl_json_true(s, "may_differ") &&
            ls_ctl_same_cluster(s, r->source)) {
            return false;
        }
    }
    return ls_ctl_json_true(r->source, "may_differ");
}

static struct ls_recover_facts facts_of(const struct recovery *r)
{
    const json_t *s = r->source;
    const char *better = ls_ctl_json_get(r->report, "better");

    return (struct ls_recover_facts){
        .name = ls_ctl_json_get(s, "node"),
        .problem = first_line(s, "problems"),
        .better = better[0] != '\0' ? better : NULL,
        .usable = ls_ctl_json_true(s, "usable"),
        .can_vote = ls_ctl_json_true(s, "can_vote"),
        .may_differ = only_doubtful_data(r),
        .superseded = ls_ctl_json_true(s, "superseded"),
        .sst_in_progress = ls_ctl_json_true(s, "sst_in_progress"),
        .former_data_kept = ls_ctl_json_true(s, "former_data_kept"),
        .running = ls_ctl_json_true(s, "running"),
        .takes_sql = r->node != NULL,
        .has_left = r->node != NULL && ls_ctl_has_left(r->node),
        .quorum = ls_ctl_json_true(r->report, "quorum"),
        .has_arbitrator = json_array_size(json_object_get(r->report, "arbitrators")) > 0,
        .stops_server = r->stops_server,
        .force = force,
        .keep_commits = keep_commits,
        .without_arbitrator = without_arbitrator,
        .only_mark = start_command[0] == '\0',
        .dry_run = ls_ctl_common.dry_run};
}

/* The question may have stood for long. */
static enum ls_ctl_exit check_unchanged(const struct recovery *r)
{
    struct ls_error err;
    json_auto_t *now = ls_ctl_position_read(datadir, &err);
    bool same =
        now != NULL && !ls_ctl_json_true(now, "running") &&
        json_equal(json_object_get(now, "log"), json_object_get(r->source, "log")) &&
        json_equal(json_object_get(now, "grastate"), json_object_get(r->source, "grastate"));

    return same ? LS_CTL_OK
                : ls_ctl_fail(LS_CTL_REFUSED, "A server has used %s meanwhile. Repeat the command",
                              datadir);
}

/* A container's server gets a normal start again if the bootstrap fails. It may have found its
 * cluster during the question, and is then left alone. */
static enum ls_ctl_exit bootstrap(const struct recovery *r, const struct ls_ctl_bootstrap *b)
{
    struct ls_ctl_node *n = r->cluster.nodes[0];
    struct ls_error err;

    if (r->stops_server && (ls_ctl_connect(n) || (ls_ctl_has_status(n) && ls_ctl_has_quorum(n)))) {
        return ls_ctl_fail(
            LS_CTL_REFUSED,
            "Nothing to recover: the server has found its cluster. See 'lockstepctl status'");
    }
    enum ls_ctl_exit code = r->stops_server && ls_local_server_stop(&err) != LS_OK
                                ? ls_ctl_fail(LS_CTL_FAILED, "Cannot stop the server: %s", err.text)
                                : check_unchanged(r);
    code = code != LS_CTL_OK ? code : ls_ctl_bootstrap(b, n);
    if (code != LS_CTL_OK && r->stops_server && ls_ctl_json_true(r->source, "running") &&
        ls_supervisor_do(LS_UNIT_START, "mariadb", &err) != LS_OK) {
        ls_ctl_warn("The server stays stopped: %s", err.text);
    }
    return code;
}

/* Keeps another `recover` off the running survivors, and then looks at them once more, because the
 * question may have stood for long. A server that refuses the lock does not stop a recovery. */
static enum ls_ctl_exit lock_survivors(struct recovery *r, struct ls_ctl_lock **lock)
{
    struct ls_ctl_cluster *c = r->others.count > 0 ? &r->others : &r->cluster;
    LS_AUTO struct ls_ctl_node **running = ls_alloc((c->count + 1) * sizeof(*running));
    enum ls_ctl_exit code = LS_CTL_OK;
    size_t count = 0;

    LS_EACH_NODE (n, c) {
        if (n->mysql != NULL && n->provider != LS_CTL_NO_PROVIDER && !ls_ctl_has_quorum(n)) {
            running[count++] = n;
        }
    }
    if (ls_ctl_lock_take(LOCK, running, count, lock, NULL) == LS_E_BUSY) {
        code = ls_ctl_fail(LS_CTL_REFUSED, "Another 'lockstepctl recover' is at work on these "
                                           "nodes. See 'lockstepctl status' when it has ended");
    }
    for (size_t i = 0; i < count && code == LS_CTL_OK; i++) {
        if (ls_ctl_refresh(running[i]) && ls_ctl_has_quorum(running[i])) {
            code = ls_ctl_fail(LS_CTL_REFUSED,
                               "Nothing to recover any more: %s is in a primary component. See "
                               "'lockstepctl status'",
                               running[i]->name);
            ls_ctl_lock_release(*lock);
        }
    }
    return code;
}

/* Missing nodes that start with their old data may have a quorum among themselves. */
static void print_advice(const struct recovery *r, const json_t *missing)
{
    if (!ls_ctl_json_true(r->source, "usable")) {
        ls_ctl_say(LS_CTL_WARN, "A node without a position begins a new cluster, which no node "
                                "joins with its old data. Remove grastate.dat on each other node "
                                "before you start it: its data will be lost.");
    } else if (json_array_size(r->survivors) > 1) {
        ls_ctl_say(LS_CTL_PLAIN, "Start the other survivors normally. Those that are running or "
                                 "waiting join by themselves.");
    }
    LS_EACH_JSON (item, missing) {
        ls_ctl_put(LS_CTL_WARN, "%s%s", item_index > 0 ? ", " : "Rebuild ",
                   json_string_value(item));
    }
    if (json_array_size(missing) > 0 && ls_supervisor_is_container()) {
        ls_ctl_say(LS_CTL_WARN, ": a container with an empty volume joins by itself. Delete an old "
                                "volume before its container starts again, because missing nodes "
                                "can form a second primary component with their old data.");
    } else if (json_array_size(missing) > 0) {
        ls_ctl_say(LS_CTL_WARN, ": move the data directory aside before the server starts again. "
                                "With their old data, missing nodes can form a second primary "
                                "component.");
    }
}

/* A node that waits in its start takes no SQL, so it was counted as missing, and joins by itself.
 * Takes such nodes off the list. */
static void drop_joined(json_t *missing, struct ls_ctl_node *n)
{
    struct ls_wait wait = ls_wait_begin(JOIN_US, POLL_US);

    while (json_array_size(missing) > 0 && (ls_ctl_refresh(n) || ls_ctl_connect(n))) {
        LS_AUTO_MEMBERS members = ls_ctl_members_of(n);

        LS_EACH_MEMBER (m, &members) {
            for (size_t i = json_array_size(missing); i-- > 0;) {
                if (!m->self &&
                    strcmp(m->name, json_string_value(json_array_get(missing, i))) == 0) {
                    ls_ctl_say(LS_CTL_PLAIN, "%s was waiting, and has joined.", m->name);
                    json_array_remove(missing, i);
                }
            }
        }
        if (json_array_size(missing) > 0 && !ls_wait_again(&wait)) {
            return;
        }
    }
}

/* So that `status` gives the same advice. A rebuilt node has another UUID. */
static void note_nodes_to_rebuild(const json_t *report, struct ls_ctl_node *n)
{
    if (!ls_ctl_refresh(n) && !ls_ctl_connect(n)) {
        return;
    }
    LS_AUTO_MEMBERS nodes = ls_ctl_expected(n);
    LS_EACH_MEMBER (m, &nodes) {
        LS_EACH_JSON (name, json_object_get(report, "missing")) {
            if (m->missing && !m->arbitrator && strcmp(m->name, json_string_value(name)) == 0) {
                (void)ls_ctl_job_set_listed(n, LS_JOB_DEPARTED, LS_JOB_TO_REBUILD, m->uuid, true);
            }
        }
    }
}

/* Such a server never asks for admission again. */
static void print_nodes_to_restart(const json_t *report)
{
    LS_EACH_JSON (s, json_object_get(report, "survivors")) {
        if (ls_ctl_json_true(s, "left")) {
            ls_ctl_say(LS_CTL_WARN, "Then restart the server of %s, which has left the cluster.",
                       ls_ctl_json_get(s, "node"));
        }
    }
}

static enum ls_ctl_exit execute(struct recovery *r, enum ls_recover_action action)
{
    const char *name = ls_ctl_json_get(r->source, "node");
    const char *site = ls_ctl_takes_over(r->source) ? ls_ctl_json_get(r->source, "site") : NULL;
    const json_t *log = json_object_get(r->source, "log");
    bool waits = !without_arbitrator && facts_of(r).has_arbitrator;
    struct ls_ctl_bootstrap b = {.datadir = datadir,
                                 .command = start_command,
                                 .arbitrator_gone_at = without_arbitrator ? log : NULL,
                                 .arbitrator_needed_at = waits ? log : NULL,
                                 .take_over_at = site != NULL ? log : NULL};
    bool only_mark = action == LS_RECOVER_MARK;
    enum ls_ctl_exit code;

    if (action == LS_RECOVER_FORCE_PRIMARY) {
        ls_ctl_say(LS_CTL_PLAIN, "Plan: set %s on %s.",
                   site != NULL ? "cluster.take_over" : "pc.bootstrap", name);
    } else {
        ls_ctl_say(LS_CTL_PLAIN, "Plan: %smark %s as safe to bootstrap%s%s",
                   r->stops_server ? "stop the server, " : "", datadir,
                   only_mark ? "." : ", and run: ", start_command);
    }
    if (!ls_ctl_confirm(&code, "Continue the cluster from %s?", name)) {
        return code;
    }
    b.cluster_uuid = keep_commits ? ls_ctl_json_get(r->source, "cluster_uuid") : NULL;
    struct ls_ctl_lock *lock = NULL;
    if ((code = lock_survivors(r, &lock)) != LS_CTL_OK) {
        return code;
    }
    if (action == LS_RECOVER_FORCE_PRIMARY) {
        code = ls_ctl_force_primary(
            r->node, without_arbitrator ? 0 : ls_ctl_reached_arbitrators(r->node), site);
    } else {
        code = bootstrap(r, &b);
    }
    ls_ctl_lock_release(lock);
    if (code == LS_CTL_OK && site != NULL && r->node != NULL) {
        code = takeover_check(r->source, r->node);
    }
    if (code == LS_CTL_OK) {
        json_object_set_new(r->report, "done", json_true());
        ls_ctl_say(LS_CTL_GOOD, "%s is %s.", name,
                   only_mark ? "marked. Start its server with --wsrep-new-cluster"
                             : "in a primary component");
        print_nodes_to_restart(r->report);
        json_auto_t *missing = json_copy(json_object_get(r->report, "missing"));
        if (site == NULL && !only_mark) {
            drop_joined(missing, r->node != NULL ? r->node : r->cluster.nodes[0]);
            note_nodes_to_rebuild(r->report, r->node != NULL ? r->node : r->cluster.nodes[0]);
        }
        if (site == NULL) {
            print_advice(r, missing);
        } else if (!only_mark) {
            takeover_conclude(r->report, r->source,
                              r->node != NULL ? r->node : r->cluster.nodes[0]);
        }
    }
    return code;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct recovery r = {.survivors = json_array()};
    LS_AUTO char *stop_command = ls_supervisor_command(LS_UNIT_STOP, "mariadb");

    r.stops_server = ls_supervisor_is_container() && start_command == NULL && datadir == NULL;
    start_command = start_command != NULL ? start_command : ls_supervisor_bootstrap_command();
    enum ls_ctl_exit code = gather(&r);
    for (size_t i = 0; i < arguments->count && code == LS_CTL_OK; i++) {
        code = add_file(&r, arguments->items[i]);
    }
    if (code == LS_CTL_OK) {
        /* An arbitrator of the lost site would never answer. */
        without_arbitrator = without_arbitrator || ls_ctl_takes_over(r.source);
        r.report = ls_ctl_survivors_assess(r.survivors, r.source);
        json_object_set(r.report, "source", json_object_get(r.source, "node"));
        json_object_set(r.report, "survivors", r.survivors);
        json_object_set_new(r.report, "done", json_false());
        print_survivors(&r);
        print_losses(&r);

        struct ls_recover_facts facts = facts_of(&r);
        facts.stop_command = stop_command;
        LS_AUTO char *refusal = NULL;
        enum ls_recover_action action = ls_recover_plan(&facts, &refusal);
        code = action == LS_RECOVER_REFUSE ? ls_ctl_fail(LS_CTL_REFUSED, "%s", refusal)
                                           : execute(&r, action);
        ls_ctl_print_json(r.report);
    }
    json_decref(r.survivors);
    ls_ctl_cluster_close(&r.others);
    ls_ctl_cluster_close(&r.cluster);
    return code;
}

const struct ls_ctl_command ls_ctl_recover_command = {
    .name = "recover",
    .arguments = "[POSITION-FILE...]",
    .max_arguments = SIZE_MAX,
    .summary = "Continue the cluster from a survivor after quorum is lost for good",
    .description =
        "The command shows what each surviving node has and what would be lost, and then asks. It "
        "compares this node with every member that it reaches by SQL. To include a survivor that "
        "is stopped, give the output of its `position --json` as a file:\n\n"
        "    lockstepctl recover <(ssh -n db2 lockstepctl position --json)\n\n"
        "If this node accepts SQL connections, the command sets `pc.bootstrap` on the running "
        "survivor with the newest data. The account needs `SUPER` for that. If this node is "
        "stopped, the command marks it as safe to bootstrap in `grastate.dat`, and starts the "
        "server. In a container, it first stops a server that is waiting for a quorum.\n\n"
        "If a running arbitrator has commits that the chosen node lacks, the node first fetches "
        "them. A stopped node does not start until the arbitrator has answered.\n\n"
        "The command refuses in these cases:\n\n"
        "- A primary component exists, or the survivors have a quorum.\n"
        "- Another survivor has newer data.\n"
        "- This node's data may be incomplete.\n\n"
        "On a replica, the command makes that replica's site the primary one. It first says up to "
        "which time the site has all commits, and it waits for no arbitrator. The former primary "
        "site stops taking writes only when it reaches the new one.\n\n"
        "The JSON has `survivors`, `source`, `seqno`, `lost`, `missing`, `arbitrators`, `quorum` "
        "and `done`. If you should recover from another node, `better` names it. On a replica the "
        "JSON also has `site`, and the Unix times `last_commit_time` and `complete_until` if they "
        "are known.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
