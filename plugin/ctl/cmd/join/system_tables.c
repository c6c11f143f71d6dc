/* The files decide whether an upgrade is due, because the donor may be any node, and the command
 * may be a repeated one. */
#include "plugin/ctl/cmd/join/system_tables.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/server_version.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/os/child.h"
#include "wsrep/base/cursor.h"
#include "wsrep/os/file.h"

#define LOG_FILE "/var/log/lockstep-upgrade.log"
#define POLL_US 200000
#define FRM_VERSION_OFFSET 51 /* of the server that has written the definition, as in 101119 */

static const char *const records[] = {"mariadb_upgrade_info", "mysql_upgrade_info"};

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

static bool is_older_table(const char *dir, const char *name, long series)
{
    LS_AUTO char *path = ls_ctl_format("%s/%s", dir, name);
    uint8_t head[FRM_VERSION_OFFSET + 4] = {0};
    struct ls_reader r = ls_reader_init(head + FRM_VERSION_OFFSET, 4);
    size_t got = 0;
    int fd;

    if (ls_file_open(path, LS_FILE_READ, &fd, NULL) == LS_OK) {
        (void)ls_file_read_at(fd, head, sizeof(head), 0, &got, path, NULL);
    }
    ls_file_close(fd);
    return got == sizeof(head) && head[0] == 0xfe && (long)(ls_get_u32(&r) / 100) < series;
}

bool ls_setup_upgrade_is_due(const struct ls_ctl_node *n)
{
    const char *datadir = ls_ctl_variable(n, "datadir");
    LS_AUTO char *dir = ls_ctl_format("%s/mysql", datadir);
    const char *own = ls_server_series();
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {0};
    bool due = false;

    long series = ls_server_series_number(own);
    if (!is_recorded(datadir, series) && ls_file_list_dir(dir, "", ".frm", &list, NULL) == LS_OK) {
        for (size_t i = 0; i < list.count && !due; i++) {
            due = is_older_table(dir, list.names[i], series);
        }
    }
    return due;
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
