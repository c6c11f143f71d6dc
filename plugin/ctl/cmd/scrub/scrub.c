/* lockstepctl scrub: watches the local node, and runs the walk that is due. */
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/clear_text.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/privileges.h"
#include "plugin/ctl/cmd/scrub/beat.h"
#include "plugin/ctl/cmd/scrub/walk.h"
#include "plugin/ctl/compare/known_differences.h"
#include "wsrep/os/clock.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t SECOND_US = 1'000'000;
constexpr int64_t TICK_US = 5 * SECOND_US;
#define RETRY_TICKS 12
/* A voter is awaited, so that a restart leaves no gap. */
constexpr int64_t ABSENCE_US = 3600 * SECOND_US;
#define ONCE_TRIES 20 /* walks that end early */

static bool once;
static int64_t interval_us = 86400 * SECOND_US;
static int64_t duty = 4;
static int64_t chunk_rows = 2000;
static int64_t max_pause_us = SECOND_US;
static int64_t timeout_us = 600 * SECOND_US;
static struct ls_ctl_list excluded;
static const char *position_file;

static const struct ls_ctl_option options[] = {
    {"once", NULL, "Scrub now, or finish an interrupted scrub, and exit.", .flag = &once},
    {"interval", "TIME", "How often a scrub starts. Default: 1d.", .duration_us = &interval_us},
    {"duty", "PERCENT",
     "The share of the time for which one thread on each node reads. Default: 4.", .number = &duty},
    {"exclude", "DB[.TABLE]", "Leave out what is meant to differ.", .list = &excluded},
    {"position-file", "FILE",
     "Save the key of the last compared row in this file, so that the scrub continues within a "
     "table after a restart.",
     .text = &position_file},
    {"chunk-rows", "N", "Rows that one query checksums. Default: 2000.", .number = &chunk_rows},
    {"max-pause", "TIME", "As for `verify`. Default: 1s.", .duration_us = &max_pause_us},
    {"timeout", "TIME", "Limit for each query, 0 for none. Default: 10m.",
     .duration_us = &timeout_us},
    {0}};

struct daemon {
    struct ls_scrub scrub; /* first: is_triggered() gets only this */
    struct ls_ctl_node *local;
    struct ls_scrub_beat beat;
    bool warned;              /* of the privilege */
    int64_t changes, handled; /* read_changes() now, and before the last recent walk */
    int64_t handled_small;    /* and before the last small walk */
    bool was_small;           /* the last walk */
    int64_t pass_owed_us;     /* how long recent walks have kept a pass waiting */
    int64_t absent_since_us;  /* 0: all nodes took part */
    bool pass_wanted;         /* by --once */
    bool unsettled;           /* what is due has not been decided with all nodes since a walk */
    char *complaint;          /* the last one that was printed */
};

enum round {
    ROUND_WALKED, /* the next may follow at once */
    ROUND_SUSPENDED,
    ROUND_IDLE,
    ROUND_BUSY,
    ROUND_FAILED,
};

/* A daemon says each only once. Frees the text. */
static enum round complain(struct daemon *d, char *text)
{
    if (once) {
        (void)ls_ctl_fail(LS_CTL_FAILED, "%s", text);
    } else if (d->complaint == NULL || strcmp(d->complaint, text) != 0) {
        ls_ctl_warn("%s. The scrub waits", text);
    }
    free(d->complaint);
    d->complaint = text;
    return ROUND_FAILED;
}

/* ---- what is due ---- */

/* A number that changes with DDL on this node, also if applied; at the end of an online ALTER; and
 * with the membership, since a node may have been rebuilt. DROP TABLE does not count, because a
 * pause consists of one. */
static bool read_changes(struct daemon *d)
{
    const int64_t alter_is_open = INT64_C(1) << 40;
    json_auto_t *rows = ls_ctl_rows(
        d->local, "SHOW GLOBAL STATUS WHERE Variable_name REGEXP '^(Com_(alter|create|drop|rename|"
                  "grant|revoke)|wsrep_(cluster_conf_id|schema_change)$)' AND "
                  "Variable_name NOT REGEXP 'temporary|drop_table'");

    if (rows != NULL) {
        d->changes = 0;
    }
    LS_EACH_JSON (row, rows) {
        d->changes += ls_ctl_json_get(row, "Value")[0] == '{' ? alter_is_open
                                                              : ls_ctl_json_number(row, "Value", 0);
    }
    return rows != NULL;
}

static bool is_triggered(struct ls_scrub *s)
{
    struct daemon *d = (struct daemon *)s;

    return !once && (read_changes(d) || ls_ctl_connect(d->local)) && d->changes != d->handled_small;
}

/* Besides the interval, what has changed may allow a proof that the last pass could not give. */
static bool is_pass_due(const struct daemon *d, const json_t *state, const json_t *known,
                        size_t nodes)
{
    int64_t since_s = ls_moment_now() - ls_ctl_json_number(state, "started", 0);
    int64_t view = ls_ctl_status_number(d->local, "wsrep_cluster_conf_id", 0);

    return json_object_get(state, "pass") != NULL || llabs(since_s) >= interval_us / SECOND_US ||
           (int64_t)nodes > ls_ctl_json_number(state, "nodes", 0) ||
           (ls_ctl_json_is(state, "result", "different") &&
            ls_ctl_json_number(known, "count", -1) == 0) ||
           (json_object_get(known, "more") != NULL && view != ls_ctl_json_number(state, "view", 0));
}

/* By the local node alone, which spares the others a login at each tick. */
static bool may_be_due(const struct daemon *d)
{
    json_auto_t *state = ls_ctl_job(d->local, LS_SCRUB_JOB);
    json_auto_t *known = ls_ctl_job(d->local, "differences");

    return d->unsettled || d->changes != d->handled || d->changes != d->handled_small ||
           json_object_get(state, "recent") != NULL || is_pass_due(d, state, known, 0);
}

/* ---- one round ---- */

/* Returns the walk to run next, or NULL if none is due. Under constant DDL every other walk is a
 * small one, and a pass gets as much time as the recent walks. */
static const char *choose_walk(struct daemon *d, bool pass_is_due)
{
    d->scrub.deadline_us = 0;
    d->pass_owed_us = pass_is_due && !once && d->pass_owed_us > 0 ? d->pass_owed_us : 0;
    if (!once && d->changes != d->handled_small && !d->was_small) {
        d->handled_small = d->changes;
        return "small";
    }
    if (json_object_get(d->scrub.state, "recent") != NULL) {
        return "recent";
    }
    if (d->changes == d->handled) {
        return pass_is_due ? "pass" : NULL;
    }
    if (d->pass_owed_us > 0) {
        d->scrub.deadline_us = ls_clock_us() + d->pass_owed_us;
        return "pass";
    }
    d->handled = d->changes;
    return "recent";
}

static enum round walk_next(struct daemon *d)
{
    struct ls_scrub *s = &d->scrub;
    json_auto_t *known = ls_verify_job(&s->v, "differences");
    int64_t began_us = ls_clock_us();

    json_decref(s->state);
    s->state = ls_verify_job(&s->v, LS_SCRUB_JOB);
    json_object_set_new(s->state, "interval", json_integer(interval_us / SECOND_US));
    ls_verify_excluded_put(s->state, &s->excluded);
    const char *name =
        choose_walk(d, once ? d->pass_wanted : is_pass_due(d, s->state, known, s->v.count));
    d->was_small = name != NULL && strcmp(name, "small") == 0;
    d->unsettled = name != NULL && strcmp(name, "pass") != 0;
    if (name == NULL) {
        return ROUND_IDLE;
    }
    enum ls_scrub_end end = ls_scrub_walk(s, name);
    if (!d->was_small) {
        d->pass_owed_us += (d->unsettled ? 1 : -1) * (ls_clock_us() - began_us);
    }
    d->pass_wanted = d->pass_wanted && (end != LS_SCRUB_FINISHED || d->unsettled);
    return end == LS_SCRUB_FINISHED    ? ROUND_WALKED
           : end == LS_SCRUB_SUSPENDED ? ROUND_SUSPENDED
                                       : ROUND_FAILED;
}

static bool awaits_a_node(struct daemon *d)
{
    const struct ls_verify *v = &d->scrub.v;

    if (ls_verify_voting_peers(v) == ls_verify_voting_size(v)) {
        d->absent_since_us = 0;
        return false;
    }
    d->absent_since_us = d->absent_since_us != 0 ? d->absent_since_us : ls_clock_us();
    return !once && ls_clock_us() - d->absent_since_us < ABSENCE_US;
}

static enum round lock_and_walk(struct daemon *d)
{
    struct ls_error err = {};
    enum ls_rc rc = ls_verify_lock(&d->scrub.v, LS_SCRUB_LOCK, &err);

    if (rc != LS_OK) {
        return rc == LS_E_BUSY ? ROUND_BUSY : complain(d, ls_ctl_format("%s", err.text));
    }
    free(d->complaint);
    d->complaint = NULL;
    if (!d->warned && !ls_ctl_has_privilege(d->scrub.v.peers[0].reader, "PROCESS", NULL)) {
        ls_ctl_warn("The scrub cannot see which statements wait for it. Grant its account PROCESS");
        d->warned = true;
    }
    atomic_store(&d->beat.able, true);
    return walk_next(d);
}

static enum round on_all_nodes(struct daemon *d)
{
    struct ls_verify *v = &d->scrub.v;
    enum round round;

    *v = (struct ls_verify){.chunk_rows = chunk_rows,
                            .max_pause_us = max_pause_us,
                            .timeout_us = timeout_us,
                            .accounts = true,
                            .duty = duty,
                            .leased = true};
    ls_verify_open(v);
    v->needed = v->count;
    bool awaits = awaits_a_node(d);
    if (awaits) {
        round = complain(d, ls_ctl_format("Not all nodes can be compared"));
    } else if (v->count < 2 || !ls_verify_has_jobs(v)) {
        round = complain(d, ls_ctl_format("The scrub needs two nodes, and has %zu", v->count));
    } else {
        round = lock_and_walk(d);
    }
    atomic_store(&d->beat.able, round != ROUND_FAILED || awaits || ls_verify_cluster_size(v) == 1);
    ls_verify_close(v);
    return round;
}

static enum round one_round(struct daemon *d)
{
    struct ls_ctl_node *n = d->local;

    if (!(n->mysql != NULL && ls_ctl_refresh(n)) && !ls_ctl_connect(n)) {
        return complain(d, ls_ctl_failure_line(n));
    }
    if (!ls_ctl_has_jobs(n)) {
        return complain(d, ls_ctl_format("%s cannot show the results of a scrub, which needs this "
                                         "release of Lockstep and its status plugin. 'lockstepctl "
                                         "verify' needs neither",
                                         n->name));
    }
    if (!ls_ctl_has_quorum(n) || !ls_ctl_status_is(n, "wsrep_ready", "ON")) {
        return complain(d, ls_ctl_format("%s is not in a cluster with quorum", n->name));
    }
    if (!once && ls_ctl_is_replica(n)) {
        atomic_store(&d->beat.able, false);
        return ROUND_IDLE; /* from here, each pause of the voters would last round trips to them */
    }
    LS_AUTO char *holder = ls_ctl_value(n, "SELECT IS_USED_LOCK('" LS_SCRUB_LOCK "')");
    if (holder != NULL) {
        atomic_store(&d->beat.able, true);
        return ROUND_BUSY;
    }
    if (!once && !read_changes(d)) {
        return complain(d, ls_ctl_failure_line(n));
    }
    if (once || may_be_due(d)) {
        return on_all_nodes(d);
    }
    atomic_store(&d->beat.able, true);
    return ROUND_IDLE;
}

/* ---- the command ---- */

/* After a failure it logs in to all nodes less often, unless the membership changes. */
static enum ls_ctl_exit keep_scrubbing(struct daemon *d)
{
    int64_t tick_us = interval_us < TICK_US ? interval_us : TICK_US;

    ls_login_memory_back_off();
    ls_scrub_beat_start(&d->beat, d->local->address);
    while (!ls_ctl_interrupted()) {
        enum round round = one_round(d);
        int64_t changes = d->changes;
        int ticks = round == ROUND_FAILED ? RETRY_TICKS : 1;

        /* The walk that another has made way for follows at once, and so does that one after it. */
        if ((round == ROUND_SUSPENDED &&
             (d->changes != d->handled || d->changes != d->handled_small)) ||
            (round == ROUND_WALKED &&
             (d->was_small || json_object_get(d->scrub.state, "pass") != NULL))) {
            continue;
        }
        while (ticks-- > 0 && ls_ctl_sleep(tick_us) && read_changes(d) && d->changes == changes) {
        }
    }
    ls_scrub_beat_join(&d->beat);
    return LS_CTL_OK;
}

static enum ls_ctl_exit report_once(struct daemon *d)
{
    json_auto_t *known = ls_ctl_refresh(d->local) ? ls_ctl_job(d->local, "differences") : NULL;
    json_t *state = d->scrub.state;
    const char *result = ls_ctl_json_get(state, "result");
    enum ls_ctl_exit code = strcmp(result, "different") == 0 ? LS_CTL_PROBLEM
                            : strcmp(result, "equal") == 0   ? LS_CTL_OK
                                                             : LS_CTL_FAILED;

    if (code != LS_CTL_PROBLEM && ls_ctl_json_number(known, "count", 0) > 0) {
        ls_ctl_say(LS_CTL_BAD, "Other differences are known: see 'lockstepctl status'.");
        code = LS_CTL_PROBLEM;
    }
    ls_ctl_print_json(json_pack(
        "{s:s, s:O, s:O, s:O*, s:o}", "result", code == LS_CTL_PROBLEM ? "different" : result,
        "tables", json_object_get(state, "tables"), "rows", json_object_get(state, "rows"), "gap",
        json_object_get(state, "gap"), "differences",
        known != NULL ? json_incref(json_object_get(known, "objects")) : json_array()));
    return code;
}

static enum ls_ctl_exit scrub_once(struct daemon *d)
{
    int suspended = 0;

    d->pass_wanted = true;
    while (d->pass_wanted) {
        enum round round = one_round(d);

        if (ls_ctl_interrupted()) {
            return LS_CTL_STOPPED;
        }
        if (round == ROUND_BUSY) {
            return ls_ctl_fail(LS_CTL_REFUSED,
                               "Another scrub is running. 'lockstepctl status' shows its progress");
        }
        if (round == ROUND_FAILED) {
            return LS_CTL_FAILED;
        }
        if (round == ROUND_SUSPENDED && ++suspended == ONCE_TRIES) {
            return ls_ctl_fail(LS_CTL_FAILED, "The scrub keeps losing nodes. Repeat it to go on");
        }
    }
    return report_once(d);
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct daemon d = {
        .scrub = {.positions = {.path = position_file}, .is_triggered = is_triggered},
        .handled = -1};

    if (duty < 1 || duty > 100) {
        return ls_ctl_fail(LS_CTL_USAGE, "--duty must be from 1 to 100");
    }
    if (chunk_rows == 0) {
        return ls_ctl_fail(LS_CTL_USAGE, "--chunk-rows must be at least 1");
    }
    if (interval_us < SECOND_US) {
        return ls_ctl_fail(LS_CTL_USAGE, "--interval must be at least 1s");
    }
    enum ls_ctl_exit code = ls_verify_targets_parse(&excluded, &d.scrub.excluded);
    if (code == LS_CTL_OK) {
        ls_ctl_clear_text_refuse();
        d.local = ls_ctl_first_node();
        ls_scrub_positions_load(&d.scrub.positions);
        code = once ? scrub_once(&d) : keep_scrubbing(&d);
        ls_ctl_node_free(d.local);
    }
    ls_verify_targets_free(&d.scrub.excluded);
    json_decref(d.scrub.positions.by_walk);
    json_decref(d.scrub.state);
    free(d.complaint);
    return code;
}

const struct ls_ctl_command ls_ctl_scrub_command = {
    .name = "scrub",
    .summary = "Keep comparing the nodes, and show the result in status and the metrics",
    .description = "The command runs a slow `verify` once in each interval, and compares the "
                   "accounts too. If DDL changes a table, it compares that one within seconds. "
                   "`lockstep-scrub.service` can keep it running on every node. Only one of them "
                   "works at a time, and each can continue where another has stopped.\n\n"
                   "The result says when the nodes were last proved equal, and what differs. A "
                   "difference does not make a node fail its health checks.\n\n"
                   "The account needs the privileges for `verify`, and also `PROCESS` and `SUPER`. "
                   "With `--once`, the command has the exit codes of `verify`, and exits with 4 if "
                   "another scrub is running. The JSON then has `result`, `tables`, `rows` and "
                   "`differences`. If something was not compared, `gap` names it.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
