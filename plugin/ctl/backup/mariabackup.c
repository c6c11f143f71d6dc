/* See mariabackup.h. It does not read the machine's option files, which may be meant for other
 * backups: partial, streamed or unlocked ones, or those of another account. It asks the server
 * where the files are. */
#include "plugin/ctl/backup/mariabackup.h"

#include "plugin/ctl/backup/argv.h"
#include "plugin/ctl/backup/omissions.h"
#include "plugin/ctl/frame/interrupt.h"
#include "plugin/ctl/frame/option_file.h"
#include "plugin/ctl/frame/output.h"
#include "wsrep/service/child.h"

#include <stdlib.h>
#include <string.h>

#define POLL_US 250000

/* Options that say how to work, and cannot leave anything out of the copy. */
#define FOR_BOTH_STEPS                                                                             \
    " use-memory open-files-limit tmpdir innodb-use-native-aio innodb-linux-aio "                  \
    "innodb-flush-method innodb-read-io-threads innodb-write-io-threads innodb-io-capacity "
#define FOR_COPY                                                                                   \
    FOR_BOTH_STEPS                                                                                 \
    "parallel throttle verbose close-files log-copy-interval extended-validation "                 \
    "encrypted-backup ftwrl-wait-query-type ftwrl-wait-threshold ftwrl-wait-timeout "              \
    "startup-wait-timeout kill-long-queries-timeout kill-long-query-type slave-info "              \
    "safe-slave-backup safe-slave-backup-timeout innodb-checksum-algorithm "                       \
    "innodb-buffer-pool-filename innodb-log-buffer-size innodb-log-file-mmap "                     \
    "innodb-log-file-buffering innodb-log-write-ahead-size innodb-log-checkpoint-now "             \
    "rocksdb-datadir plugin-dir "
#define FOR_LOGIN                                                                                  \
    " ssl skip-ssl disable-ssl ssl-ca ssl-capath ssl-cert ssl-key ssl-cipher ssl-crl ssl-crlpath " \
    "tls-version ssl-verify-server-cert skip-ssl-verify-server-cert "                              \
    "disable-ssl-verify-server-cert "
/* We supply these ourselves. */
#define REPLACED " user password host port socket protocol backup galera-info target-dir datadir "

static bool is_among(const char *names, const char *name)
{
    char *word = ls_ctl_format(" %s ", name);
    bool found = strstr(names, word) != NULL;

    free(word);
    return found;
}

struct selection {
    struct ls_argv *argv;
    bool copies;
    bool own_groups; /* this pass takes mariabackup's groups, which override the others */
};

static void select_option(const struct ls_ctl_setting *s, void *ctx)
{
    const struct selection *c = ctx;
    bool own = ls_ctl_group_is(s->group, "mariabackup") ||
               ls_ctl_group_is(s->group, "mariadb-backup") ||
               ls_ctl_group_is(s->group, "xtrabackup");
    bool client = ls_ctl_group_is(s->group, "client") ||
                  ls_ctl_group_is(s->group, "client-server") ||
                  ls_ctl_group_is(s->group, "client-mariadb");

    if (own != c->own_groups) {
        return;
    }
    if ((is_among(c->copies ? FOR_COPY : FOR_BOTH_STEPS, s->name) &&
         (own || ls_ctl_is_server_group(s->group))) ||
        (c->copies && (own || client) && is_among(FOR_LOGIN, s->name))) {
        ls_argv_add(c->argv, "--loose-%s%s%s", s->name, s->value != NULL ? "=" : "",
                    s->value != NULL ? s->value : "");
    } else if (own && c->copies && !is_among(REPLACED, s->name)) {
        ls_ctl_warn("%s:%d: ignoring %s in [%s], because a restore needs a whole, plain copy",
                    s->path, s->line, s->name, s->group);
    }
}

static enum ls_rc add_configured(struct ls_argv *argv, bool copies, struct ls_error *err)
{
    struct selection others = {argv, copies, false}, own = {argv, copies, true};
    enum ls_rc rc = ls_ctl_option_files_read(select_option, &others, err);

    return rc != LS_OK ? rc : ls_ctl_option_files_read(select_option, &own, err);
}

/* Frees argv. expected_bytes is -1 for the prepare step. */
static enum ls_rc run(const struct ls_backup *b, struct ls_argv *argv, const char *setting,
                      int64_t expected_bytes, struct ls_error *err)
{
    char *output = ls_ctl_format("%s/" LS_BACKUP_OUTPUT, b->dir);
    bool copies = expected_bytes >= 0, succeeded = false;
    int pid = 0;

    ls_argv_add(argv, "--target-dir=%s/data", b->dir);
    enum ls_rc rc = add_configured(argv, copies, err);
    if (rc == LS_OK) {
        rc = ls_child_start(&(struct ls_child_plan){argv->items, output, setting, NULL}, &pid, err);
    }
    while (rc == LS_OK && !ls_child_has_ended(pid, &succeeded)) {
        int64_t size = copies ? ls_backup_size(b->dir) : 0;

        ls_ctl_progress(size, size <= expected_bytes ? expected_bytes : 0, "bytes",
                        copies ? "Copying the database" : "Preparing the backup");
        rc = ls_ctl_sleep(POLL_US) ? ls_store_check_space(b->dir, 0, err)
                                   : ls_error_set(err, LS_E_INTERRUPTED, "interrupted");
        if (rc != LS_OK) {
            ls_child_kill(pid);
        }
    }
    ls_ctl_progress_end();
    if (rc == LS_OK && !succeeded) {
        ls_store_show_output(output);
        rc = ls_error_set(err, LS_E_IO, "mariabackup has failed");
    }
    ls_argv_free(argv);
    free(output);
    return rc;
}

/* The password goes through the environment, which other users cannot read. */
enum ls_rc ls_mariabackup_copy(const struct ls_backup *b, struct ls_ctl_node *n,
                               int64_t expected_bytes, struct ls_error *err)
{
    /* The connection does not record the login name that it has used by default. */
    char *user = ls_ctl_value(n, "SELECT REGEXP_REPLACE(USER(), '@[^@]*$', '')");
    struct ls_argv argv = {0};

    if (user == NULL) {
        return ls_error_set(err, LS_E_IO, "%.400s", n->error);
    }
    char *password = ls_ctl_format("MYSQL_PWD=%s", n->mysql->passwd);
    ls_argv_add_all(&argv, (const char *[]){"mariabackup", "--no-defaults", "--backup",
                                            "--galera-info", "--host=localhost", NULL});
    ls_argv_add(&argv, "--datadir=%s", ls_ctl_variable(n, "datadir"));
    ls_argv_add(&argv, "--socket=%s", n->address);
    ls_argv_add(&argv, "--user=%s", user);
    enum ls_rc rc = run(b, &argv, password, expected_bytes, err);
    free(password);
    free(user);
    return rc;
}

/* This step reads only the copy's backup-my.cnf, which has the page size, and the plugins for
 * encryption and compression. --no-defaults would hide that file. */
enum ls_rc ls_mariabackup_prepare(const struct ls_backup *b, struct ls_error *err)
{
    struct ls_argv argv = {0};

    ls_argv_add_all(&argv, (const char *[]){"mariabackup", "--prepare", NULL});
    enum ls_rc rc = run(b, &argv, NULL, -1, err);
    return rc != LS_OK ? rc : ls_omissions_check(b, err);
}
