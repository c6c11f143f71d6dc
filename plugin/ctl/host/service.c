/* See service.h. */
#include "plugin/ctl/host/service.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/server_paths.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/server_options.h"
#include "plugin/ctl/os/admin.h"
#include "plugin/ctl/os/child.h"
#include "plugin/ctl/os/host.h"
#include "plugin/ctl/os/input.h"
#include "plugin/settings/start_file.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 200'000;
constexpr size_t COMMAND_LINE_MAX_BYTES = 65'536;
constexpr int64_t REPORT_US = 10'000'000;
constexpr int64_t GONE_US = 30'000'000; /* a supervisor may take a while to run the server */
/* With an open status socket, so after InnoDB's recovery. */
constexpr int64_t NO_CLUSTER_US = 60'000'000;

static bool is_supervised(void)
{
    return ls_setup_options.start_command == NULL && ls_supervisor() != NULL;
}

char *ls_setup_log_file(const char *unit)
{
    return ls_ctl_format("/var/log/lockstep-%s.log", unit);
}

char *ls_setup_log_advice(const char *unit)
{
    LS_AUTO char *own = strcmp(unit, "mariadb") == 0 ? ls_ctl_server_setting("log-error") : NULL;
    LS_AUTO char *file = ls_setup_log_file(unit);

    if (own != NULL) {
        return ls_ctl_format("Read the error log %s", own);
    }
    if (!is_supervised()) {
        return ls_ctl_format("Read %s", file);
    }
    const char *journal = ls_supervisor()->journal;
    return journal != NULL ? ls_ctl_format("Read '%s %s'", journal, unit)
                           : ls_ctl_format("Read the container's log");
}

static enum ls_rc fail_with_log(const char *unit, enum ls_rc rc, const char *what,
                                struct ls_error *err)
{
    LS_AUTO char *advice = ls_setup_log_advice(unit);

    return ls_error_set(err, rc, "%s. %s, and fix the cause", what, advice);
}

enum ls_rc ls_setup_start(struct ls_setup_start *s, const char *unit, const char **argv,
                          const char *dir, struct ls_error *err)
{
    const char *by_shell[] = {"sh", "-c", ls_setup_options.start_command, NULL};
    const char *by_supervisor[] = {NULL, NULL, unit, NULL};
    enum ls_rc rc = LS_OK;

    *s = (struct ls_setup_start){.unit = unit};
    LS_AUTO char *log = is_supervised() ? ls_ctl_format("/dev/null") : ls_setup_log_file(unit);
    if (ls_setup_options.start_command != NULL) {
        argv = by_shell;
    } else if (is_supervised()) {
        by_supervisor[0] = ls_supervisor()->program;
        by_supervisor[1] = ls_supervisor()->verbs[LS_UNIT_START];
        argv = by_supervisor;
        if (!ls_supervisor_says(LS_UNIT_IS_ENABLED, unit)) {
            rc = ls_supervisor_do(LS_UNIT_ENABLE, unit, err);
        }
    } else {
        s->is_daemon = true;
    }
    const char *name = argv[0];
    LS_AUTO char *program = ls_host_find_program(name);
    argv[0] = program;
    if (rc == LS_OK) {
        struct ls_child_plan plan = {.argv = argv, .output = log};

        rc = program != NULL ? ls_child_start_daemon(&plan, s->is_daemon ? dir : "/", &s->pid, err)
                             : ls_error_set(err, LS_E_NOTFOUND, "Install %s", name);
    }
    argv[0] = name;
    return rc;
}

enum ls_rc ls_setup_start_check(struct ls_setup_start *s, struct ls_error *err)
{
    bool succeeded;

    if (s->pid == 0 || !ls_child_has_ended(s->pid, &succeeded)) {
        return LS_OK;
    }
    s->pid = 0;
    return succeeded && !s->is_daemon
               ? LS_OK
               : fail_with_log(s->unit, LS_E_IO, "The start has failed", err);
}

/* ---- the server ---- */

char *ls_local_server_user(void)
{
    char *user = ls_ctl_server_setting("user");

    return user != NULL ? user : ls_ctl_format("mysql");
}

/* 0: none. -1: it runs in another container. A server that waits for its cluster has neither a pid
 * file nor locks yet; and in a container, root may not see where another user's process works. */
static int server_pid(void)
{
    LS_AUTO char *datadir = ls_ctl_default_datadir();
    LS_AUTO char *control = ls_ctl_format("%s/aria_log_control", datadir);
    int pid = ls_host_lock_holder(control);

    pid = pid != 0 ? pid : ls_host_find_process("mariadbd", datadir);
    pid = pid != 0 ? pid : ls_host_find_process("mysqld", datadir);
    return pid;
}

bool ls_local_server_runs(void)
{
    return server_pid() != 0;
}

json_t *ls_setup_arguments_of(int pid)
{
    LS_AUTO char *path = ls_ctl_format("/proc/%d/cmdline", pid), *text = NULL;
    json_t *arguments = json_array();
    size_t size = 0;

    if (pid > 0 &&
        ls_service_read_input(path, COMMAND_LINE_MAX_BYTES, &text, &size, NULL) == LS_OK) {
        for (size_t at = 0; at < size; at += strlen(text + at) + 1) {
            json_array_append_new(arguments, json_string_nocheck(text + at));
        }
    }
    return arguments;
}

char *ls_local_server_own_files(void)
{
    bool supervised = is_supervised() || ls_setup_options.start_command != NULL;
    json_auto_t *arguments = ls_setup_arguments_of(supervised ? server_pid() : 0);
    char *found = NULL;

    for (size_t i = 0; i < json_array_size(arguments) && found == NULL; i++) {
        const char *word = json_string_value(json_array_get(arguments, i));

        if (strncmp(word, "--defaults-file=", strlen("--defaults-file=")) == 0 ||
            strncmp(word, "--defaults-extra-file=", strlen("--defaults-extra-file=")) == 0 ||
            strcmp(word, "--no-defaults") == 0) {
            found = ls_ctl_format("%s", word);
        }
    }
    return found;
}

static enum ls_rc stop_unit(struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    if (ls_supervisor_says(LS_UNIT_IS_ENABLED, "mariadb.socket") ||
        ls_supervisor_says(LS_UNIT_IS_ACTIVE, "mariadb.socket")) {
        ls_ctl_say(LS_CTL_PLAIN, "Disabling mariadb.socket, with which a node cannot start");
        rc = ls_supervisor_do(LS_UNIT_TURN_OFF, "mariadb.socket", err);
    }
    return rc != LS_OK ? rc : ls_supervisor_do(LS_UNIT_STOP, "mariadb", err);
}

enum ls_rc ls_local_server_stop(struct ls_error *err)
{
    const char *command = ls_setup_options.stop_command;
    bool runs = ls_local_server_runs();
    enum ls_rc rc = LS_OK;
    int asked = 0;

    if (runs) {
        ls_ctl_say(LS_CTL_PLAIN, "Stopping the server");
    }
    if (command != NULL) {
        rc = runs ? ls_service_run_shell(command, err) : LS_OK;
    } else if (ls_supervisor() != NULL) {
        rc = stop_unit(err);
    }
    for (int pid; rc == LS_OK && (pid = server_pid()) != 0;) {
        if (pid < 0) {
            return ls_error_set(err, LS_E_BUSY,
                                "A server in another container uses the data directory. Stop it");
        }
        if (pid != asked && command == NULL) {
            ls_child_terminate(pid);
            asked = pid;
        }
        rc = ls_wait_pause(POLL_US, err);
    }
    return ls_ctl_interrupted() ? ls_error_set(err, LS_E_INTERRUPTED, "interrupted") : rc;
}

/* What the wait has seen. */
struct watch {
    int64_t ran_us, unconnected_us, reported_us;
    bool as_node;
};

static enum ls_rc watch_server(struct watch *w, const struct ls_ctl_node *n, struct ls_error *err)
{
    int64_t now = ls_clock_us();
    const char *transfer = ls_ctl_has_status(n) ? ls_ctl_status(n, "lockstep_transfer") : "";

    if (ls_ctl_login_refused(n) && !(w->as_node && ls_ctl_has_status(n))) {
        return ls_error_set(err, LS_E_IO, "The server runs, but %.400s", n->error);
    }
    if (w->as_node && n->mysql != NULL && n->provider != LS_CTL_LOCKSTEP) {
        return ls_error_set(err, LS_E_INVAL,
                            "The server runs without Lockstep. Make sure that it reads the option "
                            "file in full, and stop it");
    }
    w->ran_us = ls_ctl_has_status(n) || ls_local_server_runs() ? now : w->ran_us;
    if (now - w->ran_us > GONE_US) {
        return fail_with_log("mariadb", LS_E_IO, "The server does not run", err);
    }
    if (!w->as_node) {
        return ls_wait_pause(POLL_US, err);
    }
    if (!ls_ctl_has_status(n) || ls_ctl_has_quorum(n) || transfer[0] != '\0') {
        w->unconnected_us = now;
    } else if (now - w->unconnected_us > NO_CLUSTER_US) {
        return fail_with_log("mariadb", LS_E_TIMEOUT,
                             "The node has not reached a cluster with quorum, and keeps trying",
                             err);
    }
    if (now - w->reported_us > REPORT_US) {
        ls_ctl_say(LS_CTL_PLAIN, "Waiting: %s",
                   transfer[0] != '\0'     ? transfer
                   : !ls_ctl_has_status(n) ? "the server is starting"
                   : !ls_ctl_has_quorum(n) ? "the node looks for the cluster"
                                           : "the node is catching up");
        w->reported_us = now;
    }
    return ls_wait_pause(POLL_US, err);
}

/* Makes the server read the files from which we have its data directory. A --defaults-file that
 * names none holds only a login, and the server of that directory reads the default files. */
static void add_file_choice(struct ls_argv *argv)
{
    const struct ls_ctl_file_choice *choice = &ls_ctl_file_choice;
    const char *file = choice->only != NULL ? choice->only : choice->extra;
    LS_AUTO char *datadir = ls_ctl_server_setting("datadir");
    LS_AUTO char *path = file != NULL && datadir != NULL ? realpath(file, NULL) : NULL;

    if (path != NULL) {
        ls_argv_add(argv, "--defaults%s-file=%s", choice->only != NULL ? "" : "-extra", path);
    }
    if (choice->suffix != NULL) {
        ls_argv_add(argv, "--defaults-group-suffix=%s", choice->suffix);
    }
}

/* Without a supervisor, nothing else makes the directory of Debian's socket and pid file. The
 * server starts in its data directory, so that a repeated command finds it at once. */
static enum ls_rc launch_server(struct ls_setup_start *s, bool as_node, struct ls_error *err)
{
    LS_AUTO char *user = ls_local_server_user(), *datadir = ls_ctl_default_datadir();
    LS_AUTO_BY(ls_argv_free) struct ls_argv argv = {};

    ls_argv_add(&argv, "mariadbd");
    add_file_choice(&argv);
    ls_argv_add(&argv, "--user=%s", user);
    if (as_node) {
        ls_start_settings_add(&argv, datadir);
    }
    LS_TRY(is_supervised() ? LS_OK : ls_local_server_make_run_dirs(user, err));
    return ls_setup_start(s, "mariadb", argv.items, datadir, err);
}

static bool is_synced_voter(const struct ls_ctl_node *n)
{
    return n->provider == LS_CTL_LOCKSTEP && ls_ctl_is_synced(n) && !ls_ctl_is_learner(n);
}

static enum ls_rc start_server(struct ls_ctl_node *n, bool as_node, struct ls_error *err)
{
    int64_t now = ls_clock_us();
    struct watch w = {now, now, now, as_node};
    struct ls_setup_start s = {};
    enum ls_rc rc = LS_OK;

    if (!ls_local_server_runs()) {
        ls_ctl_say(LS_CTL_PLAIN, "Starting the server");
        rc = launch_server(&s, as_node, err);
    }
    while (rc == LS_OK && !(ls_ctl_connect(n) && (!as_node || is_synced_voter(n)) &&
                            (s.pid == 0 || !is_supervised()))) {
        rc = ls_setup_start_check(&s, err);
        rc = rc != LS_OK ? rc : watch_server(&w, n, err);
    }
    return rc;
}

enum ls_rc ls_local_server_start(struct ls_ctl_node *n, struct ls_error *err)
{
    return start_server(n, true, err);
}

enum ls_rc ls_local_server_start_plain(struct ls_ctl_node *n, struct ls_error *err)
{
    return start_server(n, false, err);
}

/* ---- the scrub ---- */

void ls_setup_start_scrub(void)
{
    struct ls_error err;

    if (!is_supervised()) {
        ls_ctl_say(LS_CTL_PLAIN, "Keep 'lockstepctl scrub' running here, so that the cluster "
                                 "notices a difference between its nodes.");
    } else if (ls_supervisor_do(LS_UNIT_TURN_ON, "lockstep-scrub", &err) != LS_OK) {
        LS_AUTO char *command = ls_supervisor_command(LS_UNIT_TURN_ON, "lockstep-scrub");

        ls_ctl_warn("Cannot start the scrub, so a difference between the nodes may go unnoticed: "
                    "%s. Run '%s'",
                    err.text, command);
    }
}

enum ls_rc ls_local_server_make_run_dirs(const char *user, struct ls_error *err)
{
    static const char *const names[] = {"socket", "pid-file"};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        LS_AUTO char *path = ls_server_path(names[i]);

        if (path != NULL && (strstr(path, "/run/") == path || strstr(path, "/var/run/") == path)) {
            *strrchr(path, '/') = '\0';
            LS_TRY(ls_file_exists(path) ? LS_OK : ls_host_make_dir(path, 0755, user, err));
        }
    }
    return LS_OK;
}

/* ---- the shared settings ---- */

struct gathering {
    struct ls_argv words;
    bool tries_each;
};

static void add_setting(void *gathering, const char *name, const char *value)
{
    struct gathering *g = gathering;
    LS_AUTO_BY(ls_argv_free) struct ls_argv own = {};
    char lines[LS_SHARED_ARGUMENTS_SIZE], *rest = lines;

    ls_shared_arguments(name, value, lines);
    while (rest[0] != '\0') {
        ls_argv_add(&own, "%s", strsep(&rest, "\n"));
    }
    if (own.count > 0 && !(g->tries_each && ls_setup_refuses_options(own.items))) {
        ls_argv_add_all(&g->words, own.items);
    }
}

/* The installed server may be another one than that which has taken the values, and would not start
 * with a collation or a locale that it lacks. */
void ls_start_settings_add(struct ls_argv *words, const char *datadir)
{
    LS_AUTO char *home = ls_ctl_server_setting("wsrep-data-home-dir");
    LS_AUTO char *usual = home == NULL && datadir == NULL ? ls_ctl_default_datadir() : NULL;
    const char *dir = home != NULL ? home : datadir != NULL ? datadir : usual;
    struct gathering g = {};

    ls_shared_file_each(dir, add_setting, &g);
    if (g.words.count > 0 && ls_setup_refuses_options(g.words.items) &&
        !ls_setup_refuses_options(NULL)) {
        ls_argv_free(&g.words);
        g = (struct gathering){.tries_each = true};
        ls_shared_file_each(dir, add_setting, &g);
    }
    if (g.words.count > 0) {
        ls_argv_add_all(words, g.words.items);
    }
    ls_argv_free(&g.words);
}

/* ---- a temporary server ---- */

enum ls_rc ls_temp_server_start(struct ls_temp_server *s, struct ls_child_plan plan,
                                const char *option_file, const char *const *options,
                                struct ls_error *err)
{
    LS_AUTO_BY(ls_argv_free) struct ls_argv a = {};

    ls_argv_add_all(&a, plan.argv);
    ls_argv_add(&a, "--defaults-file=%s", option_file);
    ls_argv_add_all(&a, options);
    plan.argv = a.items;
    enum ls_rc rc = ls_child_start(&plan, &s->pid, err);
    *s = (struct ls_temp_server){.pid = rc == LS_OK ? s->pid : 0};
    return rc;
}

bool ls_temp_server_runs(struct ls_temp_server *s)
{
    if (s->pid != 0 && ls_child_has_ended(s->pid, &s->succeeded)) {
        ls_offspring_kill(s->pid);
        s->pid = 0;
    }
    return s->pid != 0;
}

void ls_temp_server_kill(struct ls_temp_server *s)
{
    if (s->pid != 0) {
        ls_offspring_kill(s->pid);
        ls_child_kill(s->pid);
        s->pid = 0;
    }
}
