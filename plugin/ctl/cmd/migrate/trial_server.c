/* See trial_server.h. It has no accounts: only its socket admits clients, and that is in a private
 * directory. It does not run as root, and no statement reaches a file outside that directory. */
#include "plugin/ctl/cmd/migrate/trial_server.h"

#include "plugin/ctl/cli/login_options.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/os/folder.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"
#include "wsrep/service/service.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t START_US = 120'000'000;
constexpr int64_t POLL_US = 20'000;
constexpr size_t OUTPUT_MAX = (size_t)1 << 20;

static const char fixed[] = "[mysqld]\nskip-networking\nskip-grant-tables\nskip-symbolic-links\n"
                            "plugin-load=ha_archive;ha_blackhole\ndebug-no-sync\n"
                            "innodb-buffer-pool-size=32M\ninnodb-log-file-size=16M\n"
                            "innodb-flush-log-at-trx-commit=0\ninnodb-doublewrite=0\n"
                            "innodb-stats-persistent=0\ninnodb-undo-tablespaces=0\n";

/* These settings of the machine decide which definitions its server takes. */
static const char *const inherited[] = {
    "innodb-page-size",       "innodb-default-row-format", "innodb-strict-mode", "sql-mode",
    "lower-case-table-names", "character-set-server",      "collation-server"};

static enum ls_rc launch(struct ls_trial_server *s, const char *output, struct ls_error *err)
{
    static const char *const places[] = {"datadir", "tmpdir", "secure-file-priv"};
    LS_AUTO char *file = ls_ctl_format("%s/my.cnf", s->dir);
    LS_AUTO_BY(ls_argv_free) struct ls_argv a = {};

    for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++) {
        ls_argv_add(&a, "--%s=%s", places[i], s->dir);
    }
    ls_argv_add(&a, "--socket=%s", s->node->address);
    for (size_t i = 0; i < sizeof(inherited) / sizeof(inherited[0]); i++) {
        LS_AUTO char *value = ls_ctl_server_setting(inherited[i]);

        if (value != NULL && value[0] != '\0') {
            ls_argv_add(&a, "--%s=%s", inherited[i], value);
        }
    }
    LS_TRY(ls_file_replace(file, fixed, strlen(fixed), err));
    LS_TRY(ls_file_replace(output, "", 0, err));
    LS_TRY(ls_folder_give_to(s->dir, ls_host_is_root() ? "nobody" : "root", err));
    return ls_temp_server_start(
        &s->process,
        (struct ls_child_plan){(const char *[]){"mariadbd", NULL}, output, NULL, s->dir}, file,
        a.items, err);
}

static enum ls_rc explain(const char *output, const struct ls_ctl_node *n, struct ls_error *err)
{
    LS_AUTO char *text = NULL;
    size_t size;
    const char *line = ls_file_read_small(output, OUTPUT_MAX, &text, &size, NULL) == LS_OK
                           ? strstr(text, "[ERROR]")
                           : NULL;

    line = line != NULL ? line : n->error;
    return ls_error_set(err, LS_E_IO, "The temporary mariadbd has not started: %.*s",
                        (int)strcspn(line, "\n"), line);
}

enum ls_rc ls_trial_server_start(struct ls_trial_server *s, struct ls_error *err)
{
    static char socket[sizeof(s->node->address)]; /* a login may outlive s */
    LS_AUTO char *program = ls_host_find_program("mariadbd");

    if (program == NULL) {
        return ls_error_set(err, LS_E_NOTFOUND,
                            "The check needs mariadbd. Install the package mariadb-server");
    }
    LS_TRY(ls_service_temp_dir(&s->dir, err));
    LS_AUTO char *address = ls_ctl_format("%s/socket", s->dir);
    LS_AUTO char *output = ls_ctl_format("%s/output", s->dir);
    struct ls_wait wait = ls_wait_begin(START_US, POLL_US);

    s->node = ls_ctl_node_new(address);
    ls_text_copy(socket, sizeof(socket), address);
    ls_ctl_login.scratch_socket = socket;
    ls_ctl_login.scratch_user = "root";
    ls_ctl_login.scratch_password = "";
    LS_TRY(launch(s, output, err));
    while (!ls_ctl_connect(s->node)) {
        if (!ls_temp_server_runs(&s->process) || !ls_wait_again(&wait)) {
            return explain(output, s->node, err);
        }
    }
    return LS_OK;
}

void ls_trial_server_close(struct ls_trial_server *s)
{
    ls_ctl_node_free(s->node);
    ls_temp_server_kill(&s->process);
    if (s->dir != NULL) {
        (void)ls_folder_remove(s->dir, false, NULL);
    }
    free(s->dir);
}
