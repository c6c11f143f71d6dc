/* The files decide whether an upgrade is due, because the donor may be any node, and the command
 * may be a repeated one. */
#include "plugin/ctl/cmd/join/system_tables.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/server_version.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/os/child.h"
#include "plugin/ctl/os/host.h"
#include "sst/state/upgrade_record.h"
#include "wsrep/os/file.h"

#define LOG_FILE "/var/log/lockstep-upgrade.log"
#define POLL_US 200000
#define QUIET_POLLS 5
#define DEBIAN_SCRIPT "debian-start"

static const char *const records[] = {LS_UPGRADE_RECORD, LS_UPGRADE_RECORD_10};

enum ls_rc ls_setup_upgrade_forget(struct ls_error *err)
{
    LS_AUTO char *datadir = ls_ctl_default_datadir();
    enum ls_rc rc = LS_OK;

    for (size_t i = 0; i < sizeof(records) / sizeof(records[0]) && rc == LS_OK; i++) {
        LS_AUTO char *path = ls_ctl_format("%s/%s", datadir, records[i]);

        rc = ls_file_unlink(path, err);
        rc = rc == LS_E_NOTFOUND ? LS_OK : rc;
    }
    return rc != LS_OK ? rc : ls_file_sync_dir(datadir, err);
}

static bool is_recorded(const char *datadir, long series)
{
    bool recorded = false;

    for (size_t i = 0; i < sizeof(records) / sizeof(records[0]); i++) {
        LS_AUTO char *text = ls_ctl_tls_read(datadir, records[i], NULL);

        recorded = recorded || (text != NULL && ls_server_series_number(text) >= series);
    }
    return recorded;
}

bool ls_setup_upgrade_is_due(const struct ls_ctl_node *n)
{
    const char *datadir = ls_ctl_variable(n, "datadir");
    long series = ls_server_series_number(ls_server_series());

    return !is_recorded(datadir, series) && !ls_system_tables_are_current(datadir, series);
}

/* systemd takes the server for started while the script goes on in the background. */
enum ls_rc ls_setup_upgrade_await(struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    for (unsigned polls = 0; rc == LS_OK && ls_host_find_process(DEBIAN_SCRIPT, NULL) != 0;
         polls++) {
        if (polls == QUIET_POLLS) {
            ls_ctl_say(LS_CTL_PLAIN, "Waiting for /etc/mysql/" DEBIAN_SCRIPT ", which runs "
                                     "mariadb-upgrade. Change no account meanwhile");
        }
        rc = ls_wait_pause(POLL_US, err);
    }
    return rc;
}

/* Debian may have started the program too. The second one waits for the first, and finds nothing to
 * do. */
enum ls_rc ls_setup_upgrade_run(struct ls_ctl_node *n, struct ls_error *err)
{
    LS_AUTO char *user =
        ls_ctl_value(n, "SELECT CONCAT('--user=', REGEXP_REPLACE(USER(), '@[^@]*$', ''))");

    if (user == NULL) {
        return ls_error_set(err, LS_E_IO, "%.400s", n->error);
    }
    LS_AUTO char *socket = ls_ctl_format("--socket=%s", n->address);
    LS_AUTO char *password =
        ls_ctl_format("MYSQL_PWD=%s", n->mysql->passwd != NULL ? n->mysql->passwd : "");
    const char *const argv[] = {"mariadb-upgrade",
                                "--no-defaults",
                                "--skip-write-binlog",
                                "--host=localhost",
                                socket,
                                user,
                                NULL};
    bool succeeded = false;
    int pid = 0;

    ls_ctl_say(LS_CTL_PLAIN, "Upgrading the system tables");
    enum ls_rc rc =
        ls_child_start(&(struct ls_child_plan){argv, LOG_FILE, password, NULL}, &pid, err);
    while (rc == LS_OK && !ls_child_has_ended(pid, &succeeded)) {
        if ((rc = ls_wait_pause(POLL_US, err)) != LS_OK) {
            ls_child_kill(pid);
        }
    }
    if (rc == LS_OK && (!succeeded || ls_setup_upgrade_is_due(n))) {
        rc = ls_error_set(err, LS_E_IO,
                          "The node has joined, but mariadb-upgrade has failed. Read " LOG_FILE
                          ", and fix the cause");
    }
    return rc;
}
