/* See scratch_server.h. */
#include "plugin/ctl/archive/rebuild/scratch_server.h"

#include "plugin/ctl/archive/rebuild/event_status.h"
#include "plugin/ctl/archive/rebuild/server_settings.h"
#include "plugin/ctl/archive/rebuild/system_zone.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/server_version.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/argv.h"
#include "plugin/ctl/os/child.h"
#include "plugin/ctl/os/folder.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/listen.h"
#include "wsrep/service/service.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define POLL_US 50000
#define GRASTATE_BYTES_MAX 4096
#define ACCOUNT LS_SCRATCH_USER "@localhost"
#define PACKAGED_PROVIDER "/usr/lib/lockstep/liblockstep.so"

/* The machine's option files are not read: their paths may be those of a running server. For the
 * same reason a statement's DATA DIRECTORY is ignored. */
static enum ls_rc launch(struct ls_scratch *s, struct ls_argv *purpose, struct ls_error *err)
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
    LS_AUTO_BY(ls_argv_free) struct ls_argv a = {0};
    LS_AUTO char *server_id = ls_ctl_server_setting("server-id"); /* see ls_scheduled_adopt() */

    ls_argv_add(&a, "mariadbd");
    ls_argv_add(&a, "--defaults-file=%s/backup-my.cnf", s->datadir);
    ls_argv_add(&a, "--datadir=%s", s->datadir);
    ls_argv_add(&a, "--socket=%s/socket", s->dir);
    ls_argv_add(&a, "--pid-file=%s/pid", s->dir);
    ls_argv_add(&a, "--tmpdir=%s", s->dir);
    ls_argv_add_all(&a, fixed);
    ls_argv_add(&a, "--server-id=%s", server_id != NULL ? server_id : "1");
    ls_argv_add_all(&a, purpose->items);
    ls_argv_free(purpose);
    for (size_t i = 0; i < s->options->count; i++) {
        const char *option = s->options->items[i];

        ls_argv_add(&a, "--%s", option + strspn(option, "-"));
    }
    enum ls_rc rc = ls_child_start(&(struct ls_child_plan){a.items, s->output, s->zone, s->datadir},
                                   &s->pid, err);
    s->pid = rc == LS_OK ? s->pid : 0;
    return rc;
}

static enum ls_rc report_exit(struct ls_scratch *s, struct ls_error *err)
{
    ls_store_show_output(s->output);
    return ls_error_set(err, LS_E_IO, "mariadbd has failed on the restored files");
}

enum ls_rc ls_scratch_log_in(struct ls_scratch *s, struct ls_error *err)
{
    bool succeeded;

    while (!ls_ctl_connect(s->node)) {
        if (ls_ctl_login_refused(s->node)) {
            return ls_error_set(err, LS_E_IO, "%.400s", s->node->error);
        }
        if (ls_child_has_ended(s->pid, &succeeded)) {
            s->pid = 0;
            return report_exit(s, err);
        }
        if (!ls_ctl_sleep(POLL_US)) {
            return ls_error_set(err, LS_E_INTERRUPTED, "interrupted");
        }
    }
    s->node->timeout_us = 0;
    return LS_OK;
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

/* The password suits the plugins that check its strength. */
enum ls_rc ls_scratch_start(struct ls_scratch *s, struct ls_error *err)
{
    static char password[64], socket[sizeof(s->node->address)]; /* a login may outlive s */
    enum ls_rc rc = ls_service_temp_dir(&s->dir, err);

    if (rc != LS_OK) {
        return rc;
    }
    snprintf(password, sizeof(password), "abcdABCD-+-+%016" PRIx64 "%016" PRIx64, ls_os_random(),
             ls_os_random());
    LS_AUTO char *init = ls_ctl_format("%s/init.sql", s->dir);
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
    rc = ls_file_replace(init, sql, strlen(sql), err);
    rc = rc != LS_OK ? rc : ls_zone_write(s->backup->record, s->dir, &s->zone, err);
    rc = rc != LS_OK ? rc : ls_settings_write(s->backup->record, s->options, s->datadir, err);
    rc = rc != LS_OK ? rc : ls_folder_give(s->dir, s->datadir, err);
    if (rc == LS_OK) {
        struct ls_argv purpose = {0};

        ls_argv_add(&purpose, "--init-file=%s", init);
        rc = launch(s, &purpose, err);
    }
    rc = rc != LS_OK ? rc : ls_scratch_log_in(s, err);
    rc = rc != LS_OK ? rc : check_version(s, err);
    rc = rc != LS_OK ? rc : ls_zone_check(s->backup->record, s->node, err);
    rc = rc != LS_OK ? rc : ls_settings_apply(s->backup->record, s->options, s->node, err);
    rc = rc != LS_OK ? rc : ls_scheduled_apply(s->backup->record, s->node, err);
    return rc != LS_OK ? rc : ls_scratch_log_in(s, err);
}

static enum ls_rc await_exit(struct ls_scratch *s, struct ls_error *err)
{
    bool succeeded;

    while (!ls_child_has_ended(s->pid, &succeeded)) {
        if (!ls_ctl_sleep(POLL_US)) {
            return ls_error_set(err, LS_E_INTERRUPTED, "interrupted");
        }
    }
    s->pid = 0;
    return succeeded ? LS_OK : report_exit(s, err);
}

/* InnoDB takes a position only from a provider. Without grastate.dat, a bootstrap draws a new
 * cluster state UUID. This cluster has a name of its own, and listens only on the loopback. The
 * provider's files are elsewhere, so the data directory can stay marked as unfinished. */
static enum ls_rc bootstrap(struct ls_scratch *s, struct ls_error *err)
{
    static const char *const fixed[] = {"--wsrep-on=ON",
                                        "--wsrep-new-cluster",
                                        "--wsrep-cluster-address=gcomm://",
                                        "--wsrep-node-address=127.0.0.1",
                                        "--binlog-format=ROW",
                                        "--innodb-autoinc-lock-mode=2",
                                        NULL};
    const char *provider = ls_ctl_json_get(s->backup->record, "provider");
    struct ls_argv purpose = {0};
    uint16_t port;
    int fd;
    enum ls_rc rc = ls_listen_open("127.0.0.1", 0, 1, &fd, &port, err); /* finds a free port */

    if (rc != LS_OK) {
        return rc;
    }
    ls_listen_close(fd);
    ls_argv_add_all(&purpose, fixed);
    ls_argv_add(&purpose, "--wsrep-provider=%s",
                ls_file_exists(provider) ? provider : PACKAGED_PROVIDER);
    ls_argv_add(&purpose, "--wsrep-data-home-dir=%s", s->dir);
    ls_argv_add(&purpose, "--wsrep-cluster-name=restore-%016" PRIx64, ls_os_random());
    ls_argv_add(&purpose,
                "--wsrep-provider-options=base_port=%u;gcache.size=8M;"
                "gmcast.listen_addr=tcp://127.0.0.1:%u",
                port, port);
    rc = launch(s, &purpose, err);
    while (rc == LS_OK && (rc = ls_scratch_log_in(s, err)) == LS_OK && !ls_ctl_is_synced(s->node)) {
        rc = ls_wait_pause(POLL_US, err);
    }
    return rc;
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
    ls_child_terminate(s->pid);
    return await_exit(s, err);
}

static enum ls_rc keep_grastate(const struct ls_scratch *s, struct ls_error *err)
{
    LS_AUTO char *from = ls_ctl_format("%s/grastate.dat", s->dir), *text = NULL;
    LS_AUTO char *to = ls_ctl_format("%s/grastate.dat", s->datadir);
    size_t size;
    enum ls_rc rc = ls_file_read_small(from, GRASTATE_BYTES_MAX, &text, &size, err);

    return rc != LS_OK ? rc : ls_file_replace(to, text, size, err);
}

enum ls_rc ls_scratch_finish(struct ls_scratch *s, struct ls_uuid *uuid, struct ls_error *err)
{
    static const char *const forget[] = {"DELETE FROM mysql.wsrep_streaming_log",
                                         "DELETE FROM mysql.wsrep_cluster_members",
                                         "DELETE FROM mysql.wsrep_cluster", NULL};
    static const char *const leave[] = {"DROP USER " ACCOUNT, NULL};
    enum ls_rc rc = ls_scheduled_adopt(s->node, err);

    rc = rc != LS_OK ? rc : stop_after(s, forget, err);
    rc = rc != LS_OK ? rc : bootstrap(s, err);
    if (rc != LS_OK) {
        return rc;
    }
    const char *found = ls_ctl_status(s->node, "wsrep_cluster_state_uuid");
    if (strcmp(found, ls_ctl_json_get(s->backup->record, "cluster_uuid")) == 0 ||
        !ls_uuid_parse(found, uuid)) {
        return ls_error_set(err, LS_E_IO, "the database has not taken a new cluster state UUID");
    }
    rc = stop_after(s, leave, err);
    return rc != LS_OK ? rc : keep_grastate(s, err);
}

void ls_scratch_close(struct ls_scratch *s)
{
    if (s->node != NULL) {
        ls_ctl_node_free(s->node);
    }
    if (s->pid != 0) {
        ls_child_kill(s->pid);
    }
    if (s->dir != NULL) {
        (void)ls_folder_remove(s->dir, false, NULL);
    }
    free(s->dir);
    free(s->output);
    free(s->zone);
    *s = (struct ls_scratch){0};
}
