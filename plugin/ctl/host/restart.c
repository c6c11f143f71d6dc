/* Restarts the local node without an outage (rule 54). Its progress is in two places, from which a
 * repeated command goes on: the cluster's plan says whether the node has the turn and has been
 * restarted in it, and the text of the disabled file whether the drain is ours. */
#include "plugin/ctl/host/restart.h"

#include "gcomm/options/provider_options.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/clients.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/restart_turn.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/drain.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/server_options.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/listen.h"

#include <mysqld_error.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 200'000;
constexpr int64_t SPARE_US = 60'000'000;
constexpr int64_t DRAIN_US = 30'000'000;
constexpr int64_t YIELD_US = 3'000'000; /* a waiting command takes a free turn well within this */
#define END_TRIES 3
#define BEACON "lockstep-restart"
#define MARK "Drained by 'lockstepctl restart', which removes this file.\n"
#define REPEAT "Repeat the command to finish the restart"

enum ls_ctl_exit ls_restart_check_control(const struct ls_ctl_node *n)
{
    const struct ls_ctl_file_choice *files = &ls_ctl_file_choice;
    LS_AUTO char *datadir = ls_ctl_default_datadir();
    LS_AUTO char *control = ls_ctl_format("%s/aria_log_control", datadir);
    bool ours = n->mysql != NULL
                    ? ls_ctl_is_local(n) && ls_file_is_same(datadir, ls_ctl_variable(n, "datadir"))
                    : ls_ctl_is_configured(n);
    bool first_process = ls_host_lock_holder(control) == 1;

    if (!ours) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "%s is not the server of this machine's option files. Run the command "
                           "on the node itself, through its socket",
                           n->address);
    }
    if (first_process) {
        return ls_ctl_fail(LS_CTL_REFUSED, "The server is the first process of its container, "
                                           "which would end with it. Use the container's manager");
    }
    if (ls_setup_options.start_command != NULL) {
        return LS_CTL_OK;
    }
    if (files->none || files->only != NULL || files->extra != NULL || files->suffix != NULL) {
        return ls_ctl_fail(LS_CTL_USAGE, "With other option files than the default ones, give "
                                         "--start-command, and under systemd --stop-command");
    }
    const struct ls_supervisor *host = ls_supervisor();
    return host == NULL || host->needs_root ? ls_setup_need_root() : LS_CTL_OK;
}

/* The disabled files that a restart has created; for json_decref(). An operator's drain outlasts
 * the restart. */
static json_t *marked_files(const struct ls_ctl_node *n)
{
    json_auto_t *files = ls_drain_files(n);
    json_t *marked = json_array();
    size_t size;

    LS_EACH_JSON (file, files) {
        const char *path = json_string_value(file);
        LS_AUTO char *text = NULL;

        if (ls_file_refuse_pipe(path, NULL) == LS_OK &&
            ls_file_read_small(path, sizeof(MARK), &text, &size, NULL) == LS_OK &&
            strcmp(text, MARK) == 0) {
            json_array_append(marked, file);
        }
    }
    return marked;
}

bool ls_restart_is_unfinished(const struct ls_ctl_node *n)
{
    json_auto_t *marked = marked_files(n);
    bool drained = json_array_size(marked) > 0;

    return drained || ls_restart_turn(n, NULL) == LS_TURN_USED;
}

/* The drain ends first: the next node must find this one in rotation. */
static enum ls_ctl_exit finish(struct ls_ctl_node *n)
{
    json_auto_t *marked = marked_files(n);

    LS_TRY(json_array_size(marked) > 0 ? ls_drain_end(n, marked) : LS_CTL_OK);
    for (int tries = 0; tries < END_TRIES; tries++) {
        if ((ls_ctl_refresh(n) || ls_ctl_connect(n)) &&
            (ls_restart_turn(n, NULL) <= LS_TURN_OTHERS || ls_restart_end_turn(n))) {
            return LS_CTL_OK;
        }
    }
    return ls_ctl_fail(LS_CTL_FAILED,
                       "%s may still hold the restart lock, which keeps other nodes from "
                       "restarting: %s. Run 'lockstepctl undrain' when it has quorum",
                       n->name, n->error);
}

struct yielding {
    int64_t free_us;  /* since when the turn could have been taken; 0: it cannot */
    int64_t until_us; /* so that --timeout is not used up */
};

/* The writer restarts last, so that its clients move once: it leaves the turn to the other nodes
 * until that has been free for a while. */
static bool yields_turn(const struct ls_ctl_node *n, struct yielding *y)
{
    const int64_t now_us = ls_clock_us();

    if (!ls_ctl_status_is(n, "lockstep_writer", "ON") || !ls_restart_another_serves(n) ||
        ls_restart_turn(n, NULL) != LS_TURN_FREE) {
        return false;
    }
    y->free_us = y->free_us != 0 ? y->free_us : now_us;
    return now_us - y->free_us < YIELD_US && now_us < y->until_us;
}

/* NULL if the node may go ahead; else for free(). The turn is kept only if the cluster can spare
 * the node then, because the node that is in the way may need a restart itself. */
static char *try_turn(struct ls_ctl_node *n, bool force, struct yielding *y, bool *queued)
{
    char *why = NULL;
    bool turns = ls_restart_takes_turns(n) && ls_ctl_has_quorum(n);

    *queued = turns && ls_restart_turn(n, &why) == LS_TURN_OTHERS;
    if (why == NULL && !force) {
        why = ls_restart_obstacle(n);
    }
    if (why != NULL) {
        y->free_us = 0;
    }
    if (why != NULL || !turns || ls_ctl_common.dry_run) {
        return why;
    }
    if (yields_turn(n, y)) {
        *queued = true;
        return ls_ctl_format("%s is the writer, and lets other nodes restart first", n->name);
    }
    if (!ls_restart_take_turn(n)) {
        return ls_ctl_format("the restart lock cannot be acquired: %s", n->error);
    }
    enum ls_restart_turn turn = ls_restart_turn(n, &why);
    *queued = turn <= LS_TURN_OTHERS;
    if (turn == LS_TURN_FREE) {
        return ls_ctl_format("another node was quicker");
    }
    if (turn != LS_TURN_OTHERS && !force && (why = ls_restart_obstacle(n)) != NULL) {
        (void)ls_restart_end_turn(n);
    }
    return why;
}

static enum ls_ctl_exit await_turn(struct ls_ctl_node *n, const struct ls_restart *r)
{
    struct ls_wait wait = ls_wait_begin(r->timeout_us > 0 ? r->timeout_us : SPARE_US, POLL_US);
    enum ls_ctl_exit code = LS_CTL_OK;
    char *why;
    LS_AUTO char *reported = ls_ctl_format("%s", "");
    bool queued, hopeless = false;
    struct yielding yielding = {
        .until_us = r->timeout_us > 0 ? wait.since_us + r->timeout_us - YIELD_US : INT64_MAX};

    while (code == LS_CTL_OK && (why = try_turn(n, r->force, &yielding, &queued)) != NULL) {
        ls_wait_renew_if(&wait, queued && r->timeout_us == 0);
        hopeless = ls_ctl_status_number(n, "lockstep_expected_size", 0) == 1 || ls_ctl_has_left(n);
        if (n->error_number == ER_SPECIFIC_ACCESS_DENIED_ERROR) {
            code = ls_ctl_fail(LS_CTL_FAILED, "%s: %s", n->name, n->error);
        } else if (ls_ctl_common.dry_run || hopeless ||
                   (!ls_wait_again(&wait) && wait.end == LS_E_TIMEOUT)) {
            code = ls_ctl_fail(LS_CTL_REFUSED, "Not restarting %s: %s%s", n->name, why,
                               queued ? "" : ". To restart it all the same, add --force");
        } else if (strcmp(why, reported) != 0) {
            ls_ctl_say(LS_CTL_PLAIN, "Waiting: %s.", why);
        }
        free(reported);
        reported = why;
        if (code == LS_CTL_OK && wait.end != LS_OK) {
            code = ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. %s was not restarted", n->name);
        } else if (code == LS_CTL_OK && !ls_ctl_refresh(n) && !ls_ctl_connect(n)) {
            code = ls_ctl_fail(LS_CTL_FAILED, "%s: %s", n->name, n->error);
        }
    }
    return code;
}

static enum ls_ctl_exit drain(struct ls_ctl_node *n, const struct ls_restart *r)
{
    json_auto_t *files = ls_drain_files(n);
    enum ls_ctl_exit code = ls_drain_begin(n, files, MARK);
    struct ls_clients_wait wait = {.timeout_us = r->drain_us > 0 ? r->drain_us : DRAIN_US,
                                   .until_quiet = code == LS_CTL_OK && ls_drain_is_heeded(n, files),
                                   .close = true,
                                   .last = !ls_restart_another_serves(n),
                                   .files = files};
    struct ls_clients left;

    code = code != LS_CTL_OK ? code : ls_clients_await(n, &wait, &left);
    if (r->force) {
        return code == LS_CTL_PROBLEM ? LS_CTL_OK : code;
    }
    /* Another node may have failed meanwhile. */
    LS_AUTO char *why = code == LS_CTL_OK && ls_ctl_refresh(n) ? ls_restart_obstacle(n) : NULL;
    if (why != NULL) {
        code = ls_ctl_fail(LS_CTL_REFUSED, "Not restarting %s: %s", n->name, why);
    }
    return code;
}

static enum ls_ctl_exit prepare(const struct ls_restart *r)
{
    struct ls_error err;

    return r->before_stop == NULL || r->before_stop(r->ctx, &err) == LS_OK
               ? LS_CTL_OK
               : ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
}

static enum ls_ctl_exit fail_midway(enum ls_rc rc, const struct ls_error *err)
{
    return rc == LS_E_INTERRUPTED || ls_ctl_interrupted()
               ? ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. " REPEAT)
               : ls_ctl_fail(LS_CTL_FAILED, "%s. " REPEAT, err->text);
}

static enum ls_ctl_exit start(struct ls_ctl_node *n)
{
    struct ls_error err;
    enum ls_rc rc = ls_local_server_start(n, &err);

    return rc == LS_OK ? finish(n) : fail_midway(rc, &err);
}

static enum ls_ctl_exit stop_and_start(struct ls_ctl_node *n)
{
    struct ls_error err;

    ls_ctl_disconnect(n);
    enum ls_rc rc = ls_local_server_stop(&err);
    return rc == LS_OK ? start(n) : fail_midway(rc, &err);
}

static void discard_line(enum ls_logger_level level, const char *text)
{
}

/* The server does not look into this setting before it loads the provider. */
static enum ls_rc try_provider_options(const json_t *values, struct ls_error *err)
{
    struct ls_provider_options *parsed;

    if (strstr(ls_ctl_json_get(values, "wsrep-provider"), "liblockstep") == NULL) {
        return LS_OK;
    }
    LS_AUTO char *text = ls_ctl_server_setting("wsrep-provider-options");
    ls_logger_set_sink(discard_line);
    LS_TRY(ls_provider_options_create(ls_ctl_json_get(values, "datadir"), NULL, &parsed, err));
    enum ls_rc rc = ls_provider_options_load(parsed, text != NULL ? text : "", err);
    ls_provider_options_destroy(parsed);
    return rc == LS_OK ? rc
                       : ls_error_wrap(err, rc,
                                       "The server would not start again, and nothing was changed. "
                                       "Correct wsrep_provider_options in its option files");
}

/* A --start-command may start another program, or give it other options. */
static enum ls_ctl_exit try_option_files(void)
{
    struct ls_error err;

    if (ls_setup_options.start_command != NULL) {
        return LS_CTL_OK;
    }
    json_auto_t *values = ls_setup_ask_values(NULL, &err);
    return values != NULL && try_provider_options(values, &err) == LS_OK
               ? LS_CTL_OK
               : ls_ctl_fail(LS_CTL_REFUSED, "%s", err.text);
}

static enum ls_ctl_exit restart_running(struct ls_ctl_node *n, const struct ls_restart *r)
{
    if (n->provider != LS_CTL_LOCKSTEP) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s does not run Lockstep", n->name);
    }
    if (r->before_stop == NULL && ls_restart_turn(n, NULL) == LS_TURN_USED) {
        ls_ctl_say(LS_CTL_PLAIN, "An interrupted command has restarted the server already. %s.",
                   ls_ctl_common.dry_run ? "Would finish that" : "Finishing that");
        return ls_ctl_common.dry_run ? LS_CTL_OK : start(n);
    }
    LS_TRY(r->before_stop == NULL ? try_option_files() : LS_CTL_OK);
    if (!ls_restart_takes_turns(n) && !ls_ctl_status_is(n, "lockstep_role", "replica")) {
        ls_ctl_warn("Without the status plugin, nothing keeps several nodes from restarting at "
                    "once. Run this command on one node after the other");
    }
    enum ls_ctl_exit code = await_turn(n, r);
    if (ls_ctl_common.dry_run) {
        if (code == LS_CTL_OK) {
            ls_ctl_say(LS_CTL_PLAIN, "Would drain %s, restart it, and put it back into rotation.",
                       n->name);
        }
        return code;
    }
    code = code != LS_CTL_OK ? code : drain(n, r);
    code = code != LS_CTL_OK ? code : prepare(r);
    if (code == LS_CTL_OK) {
        return stop_and_start(n);
    }
    if (finish(n) == LS_CTL_OK && code != LS_CTL_REFUSED) {
        ls_ctl_say(LS_CTL_PLAIN, "%s was not restarted, and is as it was before.", n->name);
    }
    return code;
}

/* A server that takes no SQL is stopping, stopped, or on its way into the cluster. */
static enum ls_ctl_exit restart_without_sql(struct ls_ctl_node *n, const struct ls_restart *r)
{
    LS_AUTO char *provider = ls_ctl_server_setting("wsrep-provider");
    bool node = provider != NULL || ls_setup_options.start_command != NULL;

    if (!node) {
        return ls_ctl_fail(LS_CTL_REFUSED, "This machine's server is not a cluster node. To "
                                           "restart an arbitrator, run 'systemctl restart garb'");
    }
    if (ls_ctl_common.dry_run) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "The server accepts no SQL connections. Would %s, and wait until it is Synced.",
                   r->force ? "restart it" : "start it unless it runs");
        return LS_CTL_OK;
    }
    if (r->force) {
        return prepare(r) == LS_CTL_OK ? stop_and_start(n) : LS_CTL_FAILED;
    }
    if (ls_local_server_runs()) {
        ls_ctl_say(LS_CTL_PLAIN, "Waiting: the server runs, but accepts no SQL connections. It is "
                                 "starting or stopping. To restart it all the same, add --force.");
    }
    while (ls_local_server_runs()) {
        if (!ls_ctl_sleep(POLL_US)) {
            return ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. " REPEAT);
        }
        if (ls_ctl_connect(n)) {
            return restart_running(n, r);
        }
        if (ls_ctl_login_refused(n) && !ls_ctl_has_status(n)) {
            return ls_ctl_fail(LS_CTL_FAILED, "%s", n->error);
        }
    }
    return prepare(r) == LS_CTL_OK ? start(n) : LS_CTL_FAILED;
}

enum ls_ctl_exit ls_restart_node(struct ls_ctl_node *n, const struct ls_restart *r)
{
    if (!ls_ctl_refresh(n) && !ls_ctl_connect(n) && ls_ctl_login_refused(n)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", n->error);
    }
    enum ls_ctl_exit code = ls_restart_check_control(n);
    if (code != LS_CTL_OK) {
        return code;
    }
    LS_AUTO char *datadir = ls_ctl_default_datadir();
    int beacon = ls_listen_open_beacon(BEACON, datadir);

    if (beacon < 0 && ls_listen_has_beacon(BEACON, datadir)) {
        code = ls_ctl_fail(LS_CTL_REFUSED, "Another lockstepctl is restarting this node");
    } else {
        code = n->mysql != NULL ? restart_running(n, r) : restart_without_sql(n, r);
    }
    ls_listen_close(beacon);
    return code;
}
