/* lockstepctl status: draws the overview of the cluster, once or again and again. */
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/server_paths.h"
#include "plugin/ctl/cluster/fenced.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/reports.h"
#include "plugin/ctl/cmd/status/overview.h"
#include "plugin/ctl/os/host.h"
#include "plugin/ctl/os/terminal.h"
#include "plugin/problems/disks.h"
#include "plugin/problems/jobs.h"
#include "plugin/problems/members.h"
#include "plugin/problems/missing.h"
#include "wsrep/base/error.h"
#include "wsrep/base/status_socket.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/unix_socket.h"

#include <inttypes.h>
#include <jansson.h>
#include <string.h>

constexpr int64_t SHORTEST_INTERVAL_US = 100'000;
constexpr size_t FULL_DISK_BYTES = 64 << 20;

/* ---- an arbitrator's view ---- */

/* The overview of a cluster as an arbitrator on this machine sees it. */

#define DEFAULT_DIR "/var/lib/lockstep"
constexpr size_t ANSWER_MAX_BYTES = 1 << 20;

static json_t *fetch(const char *dir, struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s/" LS_ARBITRATOR_SOCKET, dir), *text = NULL;
    enum ls_rc rc = ls_unix_fetch(path, ANSWER_MAX_BYTES, ls_ctl_common.timeout_us, &text, err);
    json_t *view = rc == LS_OK ? json_loads(text, 0, NULL) : NULL;

    if (rc == LS_OK && !json_is_array(json_object_get(view, "nodes"))) {
        (void)ls_error_set(err, LS_E_CORRUPT, "%.300s gives no view of a cluster", path);
        json_decref(view);
        view = NULL;
    }
    return view;
}

static void try_dir(const char *name, void *ctx)
{
    char **found = ctx;
    LS_AUTO char *dir = ls_ctl_format(DEFAULT_DIR "/%s", name);
    json_auto_t *view = fetch(dir, NULL);

    if (view != NULL && *found == NULL) {
        *found = ls_ctl_format("%s", dir);
    } else if (view != NULL) {
        ls_ctl_warn("Another arbitrator runs here. For its view, give --arbitrator=%s", dir);
    }
}

/* The directory of the arbitrator that runs below the default one, for free(); NULL if none does.
 * Warns if there are several. */
static char *find_arbitrator(void)
{
    char *found = NULL;

    (void)ls_host_each_dir(DEFAULT_DIR, try_dir, &found, NULL);
    return found;
}

/* What the rules for members and missing nodes ask of the node whose list it is. */
static const char *fact(const void *view, const char *name)
{
    bool quorum = ls_ctl_json_true(view, "quorum");

    if (strcmp(name, "lockstep_expected_size") == 0) {
        return "known"; /* the missing nodes are those that the cluster remembers */
    }
    return strcmp(name, "wsrep_cluster_status") == 0      ? (quorum ? "Primary" : "non-Primary")
           : strcmp(name, "lockstep_majority_heard") == 0 ? (quorum ? "ON" : "OFF")
                                                          : NULL;
}

/* As ls_ctl_overview(), with what an arbitrator knows. NULL: it does not answer. */
static json_t *arbitrator_overview(const char *dir, struct ls_error *err)
{
    json_t *o = fetch(dir, err);
    struct ls_facts f = {.get = fact, .ctx = o, .node = ls_ctl_json_get(o, "seen_from")};
    struct ls_problems p = {};

    if (o == NULL) {
        return NULL;
    }
    if (!ls_ctl_json_true(o, "quorum")) {
        ls_problems_add(&p, LS_LEVEL_ERROR, LS_PROBLEM_NO_QUORUM, f.node, "has no quorum");
        ls_problems_detail(&p, "%s", ls_ctl_json_get(o, "waiting_for"));
    }
    ls_problems_of_missing(&p, &f, json_object_get(o, "missing"));
    ls_problems_of_members(&p, &f, json_object_get(o, "nodes"));
    ls_problems_add(&p, LS_LEVEL_NOTE, LS_PROBLEM_NO_SQL, NULL,
                    "This is the view of the arbitrator %s. To check the data nodes directly, run "
                    "this command on one of them",
                    f.node);
    json_object_set_new(o, "healthy", json_boolean(!p.faulty));
    json_object_set_new(o, "time_ms", json_integer(ls_clock_wall_ms()));
    json_object_set_new(o, "problems", ls_problems_finish(&p));
    return o;
}

/* ---- the command ---- */

static bool watch;
static const char *arbitrator;
static int64_t interval_us = 1000000;

static const struct ls_ctl_option options[] = {
    {"watch", NULL, "Repeat until Ctrl-C. With `--json`, print one line each time.", .flag = &watch,
     .letter = 'w'},
    {"interval", "TIME", "The pause between rounds. Default: 1 s.", .duration_us = &interval_us},
    {"arbitrator", "DIR",
     "Show the view of the arbitrator with this `--workdir`. Default: one below "
     "`/var/lib/lockstep`, if this machine has no node.",
     .text = &arbitrator},
    {0}};

static const char *text_or(const json_t *o, const char *key, const char *otherwise)
{
    const char *text = ls_ctl_json_get(o, key);

    return text[0] != '\0' ? text : otherwise;
}

static void print_headline(const json_t *o)
{
    bool healthy = ls_ctl_json_true(o, "healthy"), quorum = ls_ctl_json_true(o, "quorum");
    int64_t size = ls_ctl_json_number(o, "size", 0);
    const char *owner = ls_ctl_json_get(o, "fenced_by");

    ls_ctl_put(LS_CTL_BOLD, "Cluster %s: ", text_or(o, "cluster", "unknown"));
    if (ls_ctl_json_true(o, "fenced")) {
        ls_ctl_put(LS_CTL_BAD, "rejects all queries%s%s",
                   owner[0] != '\0' ? " for a migration by " : "", owner);
    } else if (quorum) {
        ls_ctl_put(healthy ? LS_CTL_GOOD : LS_CTL_WARN, "%s", healthy ? "healthy" : "degraded");
    } else {
        ls_ctl_put(LS_CTL_BAD, "%s",
                   json_object_get(o, "seen_from") != NULL ? "no quorum" : "no node answers");
    }
    if (quorum) {
        ls_ctl_put(LS_CTL_PLAIN, ", %" PRId64 " member%s", size, size == 1 ? "" : "s");
    }
    if (strcmp(text_or(o, "provider", "Lockstep"), "Lockstep") != 0) {
        ls_ctl_put(LS_CTL_PLAIN, ", %s", ls_ctl_json_get(o, "provider"));
    }
    if (watch) {
        char clock[LS_TERMINAL_TIME_SIZE];

        ls_ctl_put(LS_CTL_DIM, "   %s",
                   ls_terminal_time(ls_ctl_json_number(o, "time_ms", 0), clock));
    }
    ls_ctl_blank_line();
}

static void print_problems(const json_t *problems)
{
    LS_EACH_JSON (p, problems) {
        const char *level = ls_ctl_json_get(p, "level"), *node = ls_ctl_json_get(p, "node");

        if (p_index == 0) {
            ls_ctl_blank_line();
        }
        ls_ctl_put(strcmp(level, "error") == 0     ? LS_CTL_BAD
                   : strcmp(level, "warning") == 0 ? LS_CTL_WARN
                                                   : LS_CTL_DIM,
                   "%-7s", level);
        ls_ctl_say(LS_CTL_PLAIN, "  %s%s%s", node, node[0] != '\0' ? ": " : "",
                   ls_ctl_json_get(p, "text"));
    }
}

/* A last known state is never shown as the current one. */
static void add_state(struct ls_ctl_table *t, const json_t *row)
{
    const json_t *quorum = json_object_get(row, "quorum");
    const char *state = text_or(row, "state", ls_ctl_member_is_arbitrator(row) ? "-" : "unknown");
    bool drained = ls_ctl_json_true(row, "drained");

    if (ls_disks_keep_out(row)) {
        ls_ctl_cell(t, LS_CTL_BAD, "disk full");
    } else if (json_is_false(quorum) && strcmp(state, "Inconsistent") != 0) {
        ls_ctl_cell(t, LS_CTL_BAD, "no quorum");
    } else if (quorum == NULL && json_is_false(json_object_get(row, "reachable"))) {
        ls_ctl_cell(t, LS_CTL_BAD, "unreachable");
    } else if (quorum == NULL && ls_ctl_json_true(row, "stale")) {
        ls_ctl_cell(t, LS_CTL_BAD, "unknown");
    } else if (ls_ctl_json_true(row, "stalled")) {
        ls_ctl_cell(t, LS_CTL_BAD, "stalled");
    } else {
        ls_ctl_cell(t, strcmp(state, "Synced") == 0 && !drained ? LS_CTL_GOOD : LS_CTL_WARN, "%s%s",
                    state, drained ? ", drained" : "");
    }
}

/* The columns that only some clusters need. */
struct columns {
    bool site, seconds;
};

static void note_columns(struct columns *c, const json_t *rows)
{
    LS_EACH_JSON (row, rows) {
        c->site = c->site || json_object_get(row, "site") != NULL;
        c->seconds = c->seconds || ls_row_is_replica(row);
    }
}

static void add_site(struct ls_ctl_table *t, struct columns c, const json_t *row)
{
    if (c.site) {
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", text_or(row, "site", "default"));
    }
}

static void add_seconds(struct ls_ctl_table *t, struct columns c, const json_t *row)
{
    const json_t *lag = json_object_get(row, "lag_seconds");
    double seconds = json_number_value(lag);

    if (c.seconds && lag == NULL) {
        ls_ctl_cell_number(t, -1);
    } else if (c.seconds) {
        ls_ctl_cell(t, seconds < LS_LAG_LIMIT_S ? LS_CTL_PLAIN : LS_CTL_WARN, "%.1f", seconds);
    }
}

/* One that was named with --node, or is the local server, has a row already. */
static void add_missing(struct ls_ctl_table *t, struct columns c, const json_t *rows,
                        const json_t *missing)
{
    const char *name = ls_ctl_json_get(missing, "name");
    const char *reason =
        ls_disks_explain_absence(missing) ? "disk full" : ls_ctl_json_get(missing, "reason");
    bool known = strcmp(reason, "unknown") != 0;

    LS_EACH_JSON (row, rows) {
        if (!ls_ctl_json_true(row, "member") && ls_ctl_json_is(row, "name", name)) {
            return;
        }
    }
    ls_ctl_cell(t, LS_CTL_PLAIN, "%s", known ? name : "-");
    ls_ctl_cell(t, LS_CTL_PLAIN, "%s",
                ls_ctl_json_true(missing, "arbitrator") ? "arbitrator"
                : ls_row_is_replica(missing)            ? "replica"
                                                        : "-");
    add_site(t, c, missing);
    ls_ctl_cell(t, LS_CTL_BAD, "missing%s%s", known ? ", " : "", known ? reason : "");
    ls_ctl_cell_number(t, -1);
    ls_ctl_cell_number(t, -1);
    add_seconds(t, c, missing);
    ls_ctl_cell(t, LS_CTL_PLAIN, "-");
    ls_ctl_cell(t, LS_CTL_PLAIN, "%s", text_or(missing, "group_address", "-"));
}

/* Which voter leads the protocol is nothing to an operator. */
static const char *role_of(const json_t *row, const char *writer)
{
    bool votes = ls_ctl_json_is(row, "role", "leader") || ls_ctl_json_is(row, "role", "voter");

    if (ls_ctl_json_true(row, "stale") && !ls_ctl_member_is_arbitrator(row) &&
        !ls_row_is_replica(row)) {
        return "-";
    }
    return !votes                                ? text_or(row, "role", "-")
           : ls_ctl_json_is(row, "name", writer) ? "writer"
                                                 : "voter";
}

static void print_nodes(const json_t *rows, const json_t *missing, const char *writer)
{
    struct columns c = {};

    note_columns(&c, rows);
    note_columns(&c, missing);
    LS_AUTO char *heads = ls_ctl_format("NODE|ROLE|%sSTATE|>SEQNO|>LAG|%sVERSION|ADDRESS",
                                        c.site ? "SITE|" : "", c.seconds ? ">SECONDS|" : "");
    struct ls_ctl_table *t = ls_ctl_table_new(heads);
    LS_EACH_JSON (row, rows) {
        bool stale = ls_ctl_json_true(row, "stale");
        int64_t applied = stale ? -1 : ls_ctl_json_number(row, "applied", -1);
        int64_t lag = ls_ctl_json_number(
            row, "lag", ls_row_is_replica(row) ? -1 : ls_ctl_json_number(row, "receive_queue", -1));

        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", text_or(row, "name", "-"));
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", role_of(row, writer));
        add_site(t, c, row);
        add_state(t, row);
        ls_ctl_cell_number(t, ls_ctl_json_number(row, "seqno", applied));
        ls_ctl_cell_number(t, stale || json_is_false(json_object_get(row, "quorum")) ? -1 : lag);
        add_seconds(t, c, row);
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", text_or(row, "version", "-"));
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s",
                    text_or(row, "address", text_or(row, "group_address", "-")));
    }
    LS_EACH_JSON (row, missing) {
        add_missing(t, c, rows, row);
    }
    ls_ctl_blank_line();
    ls_ctl_table_print(t);
}

static void print_builds(const json_t *builds)
{
    LS_EACH_JSON (build, builds) {
        LS_AUTO char *progress = ls_ctl_build_progress(build);

        ls_ctl_blank_line();
        ls_ctl_say(LS_CTL_PLAIN, "%s on %s from %s has been building for %s. Writes to %s.",
                   text_or(build, "statement", "DDL"), ls_ctl_json_get(build, "table"),
                   text_or(build, "node", "a node that has left"),
                   ls_job_span(ls_ctl_json_number(build, "seconds", 0)).text,
                   ls_ctl_json_true(build, "writers_wait") ? "this table wait"
                                                           : "this table go on");
        ls_ctl_say(LS_CTL_PLAIN, "  %s", progress);
    }
}

static void print_jobs(json_t *jobs)
{
    const char *name;
    const json_t *job;

    json_object_foreach(jobs, name, job)
    {
        if (ls_ctl_json_get(job, "summary")[0] != '\0') {
            ls_ctl_say(LS_CTL_PLAIN, "%s.", ls_ctl_json_get(job, "summary"));
        }
    }
}

static void print_undo_window(const json_t *nodes)
{
    const json_t *best = NULL;

    LS_EACH_JSON (node, nodes) {
        if (ls_ctl_json_number(node, "log_seconds", -1) >
            ls_ctl_json_number(best, "log_seconds", -1)) {
            best = node;
        }
    }
    if (best != NULL) {
        ls_ctl_say(LS_CTL_PLAIN, "Undo reaches back %s, on %s.",
                   ls_job_span(ls_ctl_json_number(best, "log_seconds", 0)).text,
                   ls_ctl_json_get(best, "name"));
    }
}

static void print_fullest_disk(const json_t *nodes)
{
    const json_t *fullest = NULL;

    LS_EACH_JSON (node, nodes) {
        if (ls_ctl_json_true(node, "reachable") &&
            ls_disk_is_worse(ls_disks_worst(node), ls_disks_worst(fullest))) {
            fullest = node;
        }
    }
    if (fullest != NULL) {
        ls_ctl_say(LS_CTL_PLAIN, "The fullest disk of a member is on %s: %s.",
                   ls_ctl_json_get(fullest, "name"),
                   ls_disk_describe(ls_disks_worst(fullest)).text);
    }
}

static void print_overview(const json_t *o)
{
    int64_t window = ls_ctl_json_number(o, "ist_window_seconds", -1);
    const char *reason = ls_ctl_json_get(o, "writer_reason");

    print_headline(o);
    print_problems(json_object_get(o, "problems"));
    print_nodes(json_object_get(o, "nodes"), json_object_get(o, "missing"),
                ls_ctl_json_get(o, "writer"));
    print_builds(json_object_get(o, "ddl_builds"));
    if (window >= 0 || reason[0] != '\0') {
        ls_ctl_blank_line();
    }
    if (reason[0] != '\0') {
        int64_t since_s = ls_ctl_json_number(o, "writer_since", 0);

        ls_ctl_say(LS_CTL_PLAIN, "%s is the writer: %s%s%s%s.", ls_ctl_json_get(o, "writer"),
                   reason, since_s > 0 ? " (at " : "",
                   since_s > 0 ? ls_moment_text(since_s).text : "", since_s > 0 ? ")" : "");
    }
    if (ls_ctl_json_true(o, "transparent")) {
        ls_ctl_say(LS_CTL_PLAIN, "cluster.transparent is on.");
    }
    const char *engines = ls_ctl_json_get(o, "other_engines");
    if (engines[0] != '\0' &&
        (ls_ctl_json_true(o, "transparent") || strcmp(engines, "keep") != 0)) {
        ls_ctl_say(LS_CTL_PLAIN, "cluster.other_engines is %s.", engines);
    }
    if (window >= 0) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "The logs reach back %s: a node that has been away for less than that can "
                   "rejoin by IST.",
                   window > 0 ? ls_ctl_duration(window * 1000000).text : "0 s");
    }
    print_undo_window(json_object_get(o, "nodes"));
    print_fullest_disk(json_object_get(o, "nodes"));
    print_jobs(json_object_get(o, "jobs"));
    if (ls_ctl_json_number(o, "format", 0) > 0 && ls_ctl_json_number(o, "size", 0) > 1 &&
        json_object_get(json_object_get(o, "jobs"), "scrub") == NULL) {
        ls_ctl_say(LS_CTL_DIM, "No scrub has compared the nodes: see 'lockstepctl scrub --help'.");
    }
}

/* A wait for a row lock is no fault of the cluster, so no problem names it. */
static void print_waits(const struct ls_ctl_cluster *c)
{
    bool is_held_up = false;

    LS_EACH_NODE (n, c) {
        const int64_t waits = ls_ctl_status_number(n, "innodb_row_lock_current_waits", 0);

        if (n->mysql != NULL && waits > 0) {
            ls_ctl_say(LS_CTL_PLAIN,
                       "%" PRId64 " %s on %s: 'lockstepctl diagnose' names the holder.", waits,
                       waits == 1 ? "client waits for a row lock" : "clients wait for row locks",
                       n->name);
        }
        is_held_up |=
            ls_ctl_has_status(n) && (ls_ctl_status(n, "lockstep_apply_wait")[0] != '\0' ||
                                     ls_ctl_status(n, "lockstep_commit_wait")[0] != '\0' ||
                                     ls_ctl_status(n, "lockstep_flow_control_by")[0] != '\0' ||
                                     ls_ctl_status_is(n, "lockstep_refused_full", "ON"));
    }
    if (is_held_up) {
        ls_ctl_say(LS_CTL_PLAIN, "'lockstepctl diagnose' shows what the nodes wait for.");
    }
}

static bool show(const struct ls_ctl_cluster *c)
{
    json_t *o = ls_ctl_overview(c);
    bool healthy = ls_ctl_json_true(o, "healthy");

    print_overview(o);
    print_waits(c);
    ls_ctl_print_json(o);
    return healthy;
}

static bool any_status(const struct ls_ctl_cluster *c)
{
    LS_EACH_NODE (n, c) {
        if (ls_ctl_has_status(n)) {
            return true;
        }
    }
    return false;
}

static enum ls_ctl_exit keep_watching(struct ls_ctl_cluster *c)
{
    while (!ls_ctl_interrupted()) {
        ls_ctl_screen_begin();
        show(c);
        ls_ctl_screen_end();
        if (ls_ctl_output_failed()) {
            return LS_CTL_OK; /* ls_ctl_output_finish() reports it */
        }
        if (ls_ctl_sleep(interval_us > SHORTEST_INTERVAL_US ? interval_us : SHORTEST_INTERVAL_US)) {
            ls_ctl_cluster_refresh(c);
            ls_ctl_cluster_each(c, ls_ctl_refresh_fence, NULL);
        }
    }
    return LS_CTL_STOPPED;
}

static enum ls_ctl_exit show_arbitrator(const char *dir)
{
    enum ls_ctl_exit code;
    struct ls_error err;

    do {
        json_t *o = arbitrator_overview(dir, &err);

        code = o == NULL                        ? LS_CTL_FAILED
               : ls_ctl_json_true(o, "healthy") ? LS_CTL_OK
                                                : LS_CTL_PROBLEM;
        if (o == NULL && !watch) {
            return ls_ctl_fail(code, "No arbitrator answers: %s", err.text);
        }
        o = o != NULL ? o : json_pack("{s:b, s:b}", "healthy", false, "quorum", false);
        if (watch) {
            ls_ctl_screen_begin();
        }
        print_overview(o);
        ls_ctl_print_json(o);
        if (watch) {
            ls_ctl_screen_end();
        }
    } while (watch && !ls_ctl_output_failed() &&
             ls_ctl_sleep(interval_us > SHORTEST_INTERVAL_US ? interval_us : SHORTEST_INTERVAL_US));
    return !watch ? code : ls_ctl_interrupted() ? LS_CTL_STOPPED : LS_CTL_OK;
}

/* The local server was asked by default, and is absent or no node. */
static bool finds_no_node(const struct ls_ctl_cluster *c)
{
    const struct ls_ctl_node *first = c->nodes[0];

    return !c->listed && ls_ctl_is_configured(first) && !ls_ctl_login_refused(first) &&
           (!any_status(c) || (c->count == 1 && first->provider == LS_CTL_NO_PROVIDER));
}

/* A start that waits for space has no status socket yet, and no other node may be up to tell. */
static void warn_of_local_disk(const struct ls_ctl_node *n)
{
    LS_AUTO char *dir = ls_server_likely_datadir();
    uint64_t bytes;

    if (!ls_ctl_has_status(n) && ls_ctl_is_configured(n) &&
        ls_file_free_bytes(dir, &bytes, NULL) == LS_OK && bytes < FULL_DISK_BYTES) {
        ls_ctl_warn("This machine has a full disk: %s has %s free. Free space on it, or enlarge it",
                    dir, ls_ctl_bytes((int64_t)bytes).text);
    }
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};

    if (arbitrator != NULL) {
        return show_arbitrator(arbitrator);
    }
    ls_ctl_cluster_survey(&c);
    LS_AUTO char *found = finds_no_node(&c) ? find_arbitrator() : NULL;
    if (found != NULL) {
        return show_arbitrator(found);
    }
    warn_of_local_disk(c.nodes[0]);
    if (!any_status(&c) && (!watch || ls_ctl_login_refused(c.nodes[0]))) {
        ls_ctl_cluster_warn(&c);
        return LS_CTL_FAILED;
    }
    return watch ? keep_watching(&c) : show(&c) ? LS_CTL_OK : LS_CTL_PROBLEM;
}

const struct ls_ctl_command ls_ctl_status_command = {
    .name = "status",
    .summary = "Show the whole cluster, and what is wrong first",
    .description =
        "The command lists errors, warnings and notes. It then shows each node's role, state, "
        "seqno and site, and by how many write-sets it lags. A replica's lag is also shown in "
        "seconds. The command needs no privilege, and also works with Galera.\n\n"
        "It exits with 1 if there is an error or a warning, and with 3 if no node answers.\n\n"
        "If the local server accepts no SQL connections, the command reads its status socket "
        "instead. For that, run it as root or as the server's user. If that server knows no "
        "members, the command takes them from `wsrep_cluster_address` in the option files. On an "
        "arbitrator's machine, root gets that arbitrator's view.\n\n"
        "The JSON has these fields, unless their value is unknown:\n\n"
        "- `healthy`, `quorum`, `transparent` and `other_engines` describe the cluster. `fenced` "
        "says whether `migrate fence` has stopped its clients.\n"
        "- `writer` names the writer. `writer_reason` and `writer_since` say why, and at which "
        "Unix time, that role last moved.\n"
        "- `problems` lists the errors, warnings and notes, each with `code`, `level`, `node` and "
        "`text`.\n"
        "- `missing`, `ddl_builds`, `discarded_commits` and `jobs` have the missing nodes, the "
        "running builds of tables, the discarded commits and the background jobs.\n"
        "- `nodes` lists the nodes. If one has `stale`, its role and lag are the last known ones. "
        "So is its state, unless `quorum` is present.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
