/* See scratch_server.h. */
#include "plugin/ctl/archive/rebuild/scratch_server.h"

#include "plugin/ctl/archive/rebuild/event_status.h"
#include "plugin/ctl/archive/rebuild/server_settings.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/server_version.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/argv.h"
#include "plugin/ctl/os/folder.h"
#include "plugin/records/patches_variable.h"
#include "sst/state/grastate.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/unix_socket.h"
#include "wsrep/service/service.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 50'000;
#define APPLIERS 4 /* if the backup has not recorded their number */
#define APPLIERS_MAX 64
#define IGNORES_MISSING_ROWS                                                                       \
    2 /* of wsrep_ignore_apply_errors; the other bits hide errors of DDL                           \
       */
#define ACCOUNT LS_SCRATCH_USER "@localhost"

#define NAME "liblockstep.so"

#define PACKAGED "/usr/lib/lockstep/" NAME

#define BYTES_MAX ((size_t)256 << 20)

static char *beside_program(const char *relative)
{
    LS_AUTO char *own = realpath("/proc/self/exe", NULL);

    return own != NULL ? ls_ctl_format("%.*s/%s", (int)(strrchr(own, '/') - own), own, relative)
                       : ls_ctl_format("%s", "");
}

/* Finds the provider that belongs to this lockstepctl. An installed one stays where it is, because
 * AppArmor lets the server map no other. That of a build directory, which the server's user may be
 * unable to enter, is copied into temp_dir. The last resort is `recorded`. *path is for free(). */
static enum ls_rc own_provider_find(const char *temp_dir, const char *recorded, char **path,
                                    struct ls_error *err)
{
    LS_AUTO char *built = beside_program(NAME), *bytes = NULL;
    LS_AUTO char *installed = beside_program("../lib/lockstep/" NAME);
    const char *const places[] = {installed, PACKAGED, recorded};
    size_t size;

    if (ls_file_exists(built)) {
        *path = ls_ctl_format("%s/" NAME, temp_dir);
        LS_TRY(ls_file_read_small(built, BYTES_MAX, &bytes, &size, err));
        return ls_file_replace(*path, bytes, size, err);
    }
    for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++) {
        if ((*path = realpath(places[i], NULL)) != NULL) {
            return LS_OK;
        }
    }
    return ls_error_set(err, LS_E_IO, "a restore needs the provider. Install " PACKAGED);
}

/* The machine's option files are not read: their paths may be those of a running server. For the
 * same reason a statement's DATA DIRECTORY is ignored. */
static enum ls_rc launch(struct ls_scratch *s, const char *const *purpose, struct ls_error *err)
{
    static const char *const fixed[] = {"--user=root",
                                        "--skip-networking",
                                        "--skip-slave-start",
                                        "--skip-symbolic-links",
                                        "--event-scheduler=OFF",
                                        "--max-allowed-packet=1G",
                                        "--ignore-db-dirs=lost+found",
                                        "--innodb-buffer-pool-size=512M",
                                        "--innodb-flush-log-at-trx-commit=0",
                                        "--innodb-doublewrite=0",
                                        "--skip-innodb-buffer-pool-load-at-startup",
                                        "--loose-skip-strict-password-validation",
                                        NULL};
    LS_AUTO_BY(ls_argv_free) struct ls_argv a = {};
    LS_AUTO char *server_id = ls_ctl_server_setting("server-id"); /* see ls_scheduled_adopt() */
    LS_AUTO char *plugins = ls_ctl_server_setting("plugin-dir");
    LS_AUTO char *file = ls_ctl_format("%s/backup-my.cnf", s->datadir);
    struct ls_child_plan plan = {(const char *[]){"mariadbd", NULL}, s->output, s->zone,
                                 s->datadir};

    ls_argv_add(&a, "--datadir=%s", s->datadir);
    ls_argv_add(&a, "--socket=%s/socket", s->dir);
    ls_argv_add(&a, "--pid-file=%s/pid", s->dir);
    ls_argv_add(&a, "--tmpdir=%s", s->dir);
    ls_argv_add_all(&a, fixed);
    if (plugins != NULL) {
        ls_argv_add(&a, "--plugin-dir=%s", plugins);
    }
    ls_argv_add(&a, "--server-id=%s", server_id != NULL ? server_id : "1");
    ls_argv_add(&a, "--wsrep-slave-threads=%" PRId64,
                ls_ctl_json_number(s->backup->record, "appliers", APPLIERS));
    for (size_t i = 0; i < s->options->count; i++) {
        const char *option = s->options->items[i];

        ls_argv_add(&a, "--%s", option + strspn(option, "-"));
    }
    ls_argv_add_all(&a, purpose);
    return ls_temp_server_start(&s->process, plan, file, a.items, err);
}

static enum ls_rc report_exit(struct ls_scratch *s, struct ls_error *err)
{
    ls_store_show_output(s->output);
    return ls_error_set(err, LS_E_IO, "mariadbd has failed on the restored files");
}

enum ls_rc ls_scratch_log_in(struct ls_scratch *s, struct ls_error *err)
{
    while (!ls_ctl_connect(s->node)) {
        LS_TRY(ls_check_query(!ls_ctl_login_refused(s->node), s->node, err));
        if (!ls_temp_server_runs(&s->process)) {
            return report_exit(s, err);
        }
        ls_ctl_progress(0, 0, NULL, "Starting the server");
        LS_TRY(ls_wait_pause(POLL_US, err));
    }
    ls_ctl_progress_end();
    s->node->timeout_us = 0;
    return ls_check_query(ls_ctl_exec(s->node, "SET wsrep_on = OFF, wait_timeout = 31536000"),
                          s->node, err);
}

static enum ls_rc check_version(const struct ls_scratch *s, struct ls_error *err)
{
    const char *wanted = ls_ctl_json_get(s->backup->record, "server_version");
    const char *found = ls_ctl_variable(s->node, "version");
    long series = ls_server_series_number(wanted);

    if (series != 0 && series == ls_server_series_number(found)) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_VERSION, "the backup is of MariaDB %s, but this machine has %s",
                        wanted, found);
}

/* Runs the statements, which NULL ends, and shuts the server down. */
static enum ls_rc stop_after(struct ls_scratch *s, const char *const *statements,
                             struct ls_error *err)
{
    for (; *statements != NULL; statements++) {
        if (!ls_ctl_exec(s->node, "%s", *statements)) {
            return ls_error_set(err, LS_E_IO, "%s: %.400s", *statements, s->node->error);
        }
    }
    ls_ctl_disconnect(s->node);
    ls_child_terminate(s->process.pid);
    while (ls_temp_server_runs(&s->process)) {
        LS_TRY(ls_wait_pause(POLL_US, err));
    }
    return s->process.succeeded ? LS_OK : report_exit(s, err);
}

/* The password suits the plugins that check its strength. */
static enum ls_rc start_plain(struct ls_scratch *s, struct ls_error *err)
{
    static char password[64], socket[sizeof(s->node->address)]; /* a login may outlive s */

    LS_TRY(ls_service_temp_dir(&s->dir, err));
    snprintf(password, sizeof(password), "abcdABCD-+-+%016" PRIx64 "%016" PRIx64, ls_os_random(),
             ls_os_random());
    LS_AUTO char *init = ls_ctl_format("%s/init.sql", s->dir);
    LS_AUTO char *runs_init = ls_ctl_format("--init-file=%s", init);
    LS_AUTO char *address = ls_ctl_format("%s/socket", s->dir);
    LS_AUTO char *sql = ls_ctl_format("SET old_passwords = 0;\nCREATE OR REPLACE USER " ACCOUNT
                                      " IDENTIFIED BY '%s';\n"
                                      "GRANT ALL ON *.* TO " ACCOUNT " WITH GRANT OPTION;\n",
                                      password);
    s->output = ls_ctl_format("%s/output", s->dir);
    s->node = ls_ctl_node_new(address);
    memcpy(socket, s->node->address, sizeof(socket));
    ls_ctl_login.scratch_socket = socket;
    ls_ctl_login.scratch_user = LS_SCRATCH_USER;
    ls_ctl_login.scratch_password = password;
    LS_TRY(ls_file_replace(init, sql, strlen(sql), err));
    LS_TRY(ls_zone_write(s->backup->record, s->dir, &s->zone, err));
    LS_TRY(ls_settings_write(s->backup->record, s->options, s->datadir, err));
    LS_TRY(ls_folder_give(s->dir, s->datadir, err));
    LS_TRY(launch(s, (const char *[]){runs_init, NULL}, err));
    LS_TRY(ls_scratch_log_in(s, err));
    LS_TRY(check_version(s, err));
    return ls_zone_check(s->backup->record, s->node, err);
}

/* No provider without the restore mode accepts these options, or this address.
 *
 * InnoDB's position includes a GTID, with which servers with MDEV-38147 begin a new binary log. In
 * another domain than the cluster's, only the first node would have it.
 *
 * With binlog_annotate_row_events, BLACKHOLE and so each stand-in takes an applier's ALTER TABLE
 * for a row event, and returns rows without end. */
static enum ls_rc launch_with_provider(struct ls_scratch *s, struct ls_error *err)
{
    static const char *const fixed[] = {"--wsrep-on=ON",
                                        "--wsrep-new-cluster",
                                        "--wsrep-cluster-address=restore://",
                                        "--wsrep-node-address=127.0.0.1",
                                        "--wsrep-slave-threads=1",
                                        "--binlog-format=ROW",
                                        "--binlog-annotate-row-events=OFF",
                                        NULL};
    LS_AUTO_BY(ls_argv_free) struct ls_argv purpose = {};
    LS_AUTO char *domain = ls_settings_gtid_domain(s->backup->record), *provider = NULL;
    LS_AUTO char *patches = ls_ctl_provider_setting("server.patches");

    if (patches != NULL) { /* as on this machine's node, unless the user's environment has it */
        setenv(LS_PATCHES_VARIABLE, patches, 0);
    }
    LS_TRY(
        own_provider_find(s->dir, ls_ctl_json_get(s->backup->record, "provider"), &provider, err));
    LS_TRY(ls_folder_give(s->dir, s->datadir, err));
    ls_argv_add_all(&purpose, fixed);
    ls_argv_add(&purpose, "--wsrep-provider=%s", provider);
    ls_argv_add(&purpose, "--wsrep-provider-options=" LS_FEED_OPTION);
    ls_argv_add(&purpose, "--wsrep-gtid-domain-id=%s", domain);
    ls_argv_add(&purpose, "--wsrep-data-home-dir=%s", s->dir);
    return launch(s, purpose.items, err);
}

static enum ls_rc start_with_provider(struct ls_scratch *s, struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s/" LS_FEED_SOCKET, s->dir);
    int listener;

    LS_TRY(ls_unix_listen(path, &listener, err));
    enum ls_rc rc = launch_with_provider(s, err);
    bool is_launched = rc == LS_OK;
    rc = rc != LS_OK ? rc : ls_scratch_log_in(s, err);
    int connection = ls_listen_accept(listener, 0);
    ls_listen_close(listener);
    if (connection >= 0) {
        s->feeder = ls_feeder_create(connection, s->node, s->backup->record);
    } else if (is_launched && rc != LS_E_INTERRUPTED) {
        rc = ls_error_set(err, LS_E_IO,
                          "mariadbd has not loaded a provider that can restore. Install the "
                          "liblockstep.so of this lockstepctl's release");
    }
    return rc;
}

/* An applier's session takes the global settings when it starts. The server's first one applies
 * nothing. */
static enum ls_rc start_appliers(struct ls_scratch *s, int64_t count, struct ls_error *err)
{
    LS_TRY(ls_settings_apply(s->backup->record, s->options, s->node, err));
    bool started =
        ls_ctl_exec(s->node,
                    "SET GLOBAL wsrep_ignore_apply_errors = @@wsrep_ignore_apply_errors & %d",
                    IGNORES_MISSING_ROWS) &&
        ls_ctl_exec(s->node, "SET GLOBAL wsrep_slave_threads = %" PRId64,
                    1 + (count < APPLIERS_MAX ? count : APPLIERS_MAX));
    LS_TRY(ls_check_query(started, s->node, err));
    enum ls_rc rc = ls_feeder_drain(s->feeder, err);
    return rc == LS_E_UNKNOWN ? report_exit(s, err) : rc;
}

/* A server with a provider would disable events and resume the old cluster's streaming
 * transactions, so one without it prepares their tables. */
enum ls_rc ls_scratch_start(struct ls_scratch *s, struct ls_error *err)
{
    static const char *const forget[] = {"DELETE FROM mysql.wsrep_streaming_log",
                                         "DELETE FROM mysql.wsrep_cluster_members",
                                         "DELETE FROM mysql.wsrep_cluster", NULL};

    LS_TRY(start_plain(s, err));
    int64_t appliers = ls_ctl_json_number(s->node->variables, "innodb_autoinc_lock_mode", 0) == 2
                           ? ls_ctl_json_number(s->node->variables, "wsrep_slave_threads", 1)
                           : 1; /* as the server demands */
    LS_TRY(ls_scheduled_apply(s->backup->record, s->node, err));
    LS_TRY(stop_after(s, forget, err));
    LS_TRY(start_with_provider(s, err));
    LS_TRY(start_appliers(s, appliers, err));
    return ls_scratch_log_in(s, err);
}

static enum ls_rc write_grastate(const char *datadir, const struct ls_grastate *state,
                                 struct ls_error *err)
{
    struct ls_saved_state *saved = NULL;
    struct ls_saved_state_found found;

    LS_TRY(ls_saved_state_open(datadir, &saved, &found, err));
    enum ls_rc rc = ls_saved_state_set(saved, state, err);
    ls_saved_state_close(saved);
    return rc;
}

enum ls_rc ls_scratch_finish(struct ls_scratch *s, struct ls_uuid *uuid, struct ls_error *err)
{
    static const char *const leave[] = {"DROP USER IF EXISTS " ACCOUNT, NULL};
    struct ls_grastate state = {.safe_to_bootstrap = true};

    LS_TRY(ls_scheduled_finish(s->reached_s, s->node, err));
    LS_TRY(ls_scheduled_adopt(s->node, err));
    LS_TRY(ls_feeder_finish(s->feeder, &state.position, err));
    *uuid = state.position.uuid;
    LS_TRY(stop_after(s, leave, err));
    return write_grastate(s->datadir, &state, err);
}

void ls_scratch_close(struct ls_scratch *s)
{
    ls_ctl_node_free(s->node);
    ls_temp_server_kill(&s->process);
    ls_feeder_destroy(s->feeder);
    if (s->dir != NULL) {
        (void)ls_folder_remove(s->dir, false, NULL);
    }
    free(s->dir);
    free(s->output);
    free(s->zone);
    *s = (struct ls_scratch){};
}

/* ---- its tables ---- */

/* A table whose engine is missing has none here. Other engines may read from another server. */
enum ls_rc ls_readable_check(struct ls_ctl_node *n, json_t *unreadable, struct ls_error *err)
{
    json_auto_t *tables = ls_ctl_rows(
        n, "SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name FROM information_schema.TABLES"
           " WHERE TABLE_TYPE NOT IN ('VIEW', 'SYSTEM VIEW')"
           " AND (ENGINE IS NULL OR ENGINE IN ('InnoDB', 'Aria', 'MyISAM'))");
    size_t count = json_array_size(tables);

    for (size_t i = 0; i < count && n->mysql != NULL; i++) {
        const char *db = ls_ctl_json_get(json_array_get(tables, i), "db");
        const char *name = ls_ctl_json_get(json_array_get(tables, i), "name");

        if (!ls_ctl_exec(n, "SELECT 1 FROM `%s`.`%s` LIMIT 1", db, name) && n->mysql != NULL) {
            LS_AUTO char *table = ls_ctl_format("%s.%s", db, name);

            ls_ctl_warn("The restored table %s cannot be read: %s", table, n->error);
            json_array_append_new(unreadable, ls_ctl_json_text(table));
        }
        ls_ctl_progress((int64_t)i, (int64_t)count, "tables", "Opening the tables");
    }
    ls_ctl_progress_end();
    bool checked = tables != NULL && n->mysql != NULL;
    return checked
               ? LS_OK
               : ls_error_set(err, LS_E_IO, "cannot open the restored tables: %.400s", n->error);
}
