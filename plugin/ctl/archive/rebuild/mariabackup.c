/* See mariabackup.h. It does not read the machine's option files, which may be meant for other
 * backups: partial, streamed or unlocked ones, or those of another account. It asks the server
 * where the files are. */
#include "plugin/ctl/archive/rebuild/mariabackup.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/argv.h"
#include "plugin/ctl/host/disk_space.h"
#include "plugin/ctl/os/child.h"
#include "plugin/ctl/schema/columns.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 250'000;
constexpr int64_t END_POLL_US = 10'000;
#define END_POLLS 100
constexpr size_t OUTPUT_BYTES = 1 << 20;
constexpr int64_t REDO_POLL_US = 100'000;
#define REDO_LAG_BYTES (12 << 20) /* mariabackup buffers 10 MiB before it writes */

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
    if ((ls_is_among(s->name, c->copies ? FOR_COPY : FOR_BOTH_STEPS) &&
         (own || ls_ctl_is_server_group(s->group))) ||
        (c->copies && (own || client) && ls_is_among(s->name, FOR_LOGIN))) {
        ls_argv_add(c->argv, "--loose-%s%s%s", s->name, s->value != NULL ? "=" : "",
                    s->value != NULL ? s->value : "");
    } else if (own && c->copies && !ls_is_among(s->name, REPLACED)) {
        ls_ctl_warn("%s:%d: ignoring %s in [%s], because a restore needs a whole, plain copy",
                    s->path, s->line, s->name, s->group);
    }
}

static enum ls_rc add_configured(struct ls_argv *argv, bool copies, struct ls_error *err)
{
    struct selection others = {argv, copies, false}, own = {argv, copies, true};

    LS_TRY(ls_ctl_option_files_read(select_option, &others, err));
    return ls_ctl_option_files_read(select_option, &own, err);
}

static enum ls_rc report_failure(const char *output, struct ls_error *err)
{
    ls_store_show_output(output);
    return ls_error_set(err, LS_E_IO, "mariabackup has failed");
}

/* dir is where the files grow. expected_bytes is -1 for the prepare step. */
static enum ls_rc run(const char *dir, const char *output, struct ls_argv *argv,
                      const char *setting, int64_t expected_bytes, struct ls_error *err)
{
    bool copies = expected_bytes >= 0, succeeded = false;
    int pid = 0;

    LS_TRY(add_configured(argv, copies, err));
    enum ls_rc rc =
        ls_child_start(&(struct ls_child_plan){argv->items, output, setting, NULL}, &pid, err);
    while (rc == LS_OK && !ls_child_has_ended(pid, &succeeded)) {
        int64_t size = copies ? ls_backup_size(dir) : 0;

        ls_ctl_progress(size, size <= expected_bytes ? expected_bytes : 0, copies ? "bytes" : NULL,
                        copies ? "Copying the database" : "Preparing the backup");
        rc = ls_ctl_sleep(POLL_US) ? ls_disk_check_space(dir, 0, err)
                                   : ls_error_set(err, LS_E_INTERRUPTED, "interrupted");
        if (rc != LS_OK) {
            ls_child_kill(pid);
        }
    }
    ls_ctl_progress_end();
    return rc != LS_OK || succeeded ? rc : report_failure(output, err);
}

/* *password is a setting for its environment, which other users cannot read. For free(). */
static enum ls_rc begin_copy(struct ls_argv *argv, const char *dir, struct ls_ctl_node *n,
                             char **password, struct ls_error *err)
{
    /* The connection does not record the login name that it has used by default. */
    LS_AUTO char *user = ls_ctl_value(n, "SELECT REGEXP_REPLACE(USER(), '@[^@]*$', '')");

    LS_TRY(ls_check_query(user != NULL, n, err));
    ls_argv_add_all(argv, (const char *[]){"mariabackup", "--no-defaults", "--backup",
                                           "--galera-info", "--host=localhost", NULL});
    ls_argv_add(argv, "--datadir=%s", ls_ctl_variable(n, "datadir"));
    ls_argv_add(argv, "--socket=%s", n->address);
    ls_argv_add(argv, "--user=%s", user);
    ls_argv_add(argv, "--target-dir=%s/data", dir);
    *password = ls_ctl_format("MYSQL_PWD=%s", n->mysql->passwd);
    return LS_OK;
}

enum ls_rc ls_mariabackup_copy(const char *dir, const char *output, struct ls_ctl_node *n,
                               int64_t expected_bytes, struct ls_error *err)
{
    LS_AUTO_BY(ls_argv_free) struct ls_argv argv = {};
    LS_AUTO char *password = NULL;

    LS_TRY(begin_copy(&argv, dir, n, &password, err));
    return run(dir, output, &argv, password, expected_bytes, err);
}

struct piped {
    int pid, fd;
    const char *output;
    uint64_t output_at; /* what precedes was searched */
    bool locks;
    int64_t done, expected;

    struct ls_ctl_node *node;
    const struct ls_pack *pack;
    int64_t lsn, lsn_us; /* the server's, and when it was read; -1: it cannot be read */
    int64_t least_lead;  /* of that LSN over the bytes of redo log in the stream */
};

static enum ls_rc read_pipe(void *ctx, void *out, size_t size, size_t *got, struct ls_error *err)
{
    struct piped *p = ctx;
    size_t more = 0;

    for (*got = 0; *got < size; *got += more) {
        LS_TRY(ls_check_interrupt(err));
        enum ls_rc rc =
            ls_child_read(p->fd, (char *)out + *got, size - *got, POLL_US / 1000, &more, err);
        if (rc != LS_E_TIMEOUT && (rc != LS_OK || more == 0)) {
            return rc;
        }
    }
    p->done += (int64_t)size;
    ls_ctl_progress(p->done, p->done <= p->expected ? p->expected : 0, "bytes",
                    "Copying the database");
    return LS_OK;
}

/* From this stage on it holds locks that make the node's clients wait. It says so before it takes
 * them. If its output cannot be read, they are assumed. */
static bool holds_locks(struct piped *p)
{
    static const char mark[] = "BACKUP STAGE FLUSH";
    char text[1 << 14];
    size_t got = sizeof(text);
    LS_AUTO_FD int fd = -1;

    p->locks = p->locks || ls_file_open(p->output, LS_FILE_READ, &fd, NULL) != LS_OK;
    while (!p->locks && got == sizeof(text)) {
        p->locks =
            ls_file_read_at(fd, text, sizeof(text), p->output_at, &got, p->output, NULL) != LS_OK ||
            memmem(text, got, mark, strlen(mark)) != NULL;
        p->output_at += got > sizeof(mark) ? got - sizeof(mark) : 0;
    }
    return p->locks;
}

/* The thread that copies the redo log writes to the same pipe. If that keeps it waiting, the server
 * overwrites what it has yet to copy, and the backup fails. */
static bool is_redo_behind(struct piped *p)
{
    int64_t size = strtoll(ls_ctl_variable(p->node, "innodb_log_file_size"), NULL, 10);

    if (p->lsn >= 0 && ls_clock_us() - p->lsn_us >= REDO_POLL_US) {
        LS_AUTO char *lsn =
            ls_ctl_value(p->node, "SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS "
                                  "WHERE VARIABLE_NAME = 'INNODB_LSN_CURRENT'");

        p->lsn = lsn != NULL ? strtoll(lsn, NULL, 10) : -1;
        p->lsn_us = ls_clock_us();
        if (p->lsn >= 0 && p->lsn - p->pack->redo_bytes < p->least_lead) {
            p->least_lead = p->lsn - p->pack->redo_bytes;
        }
    }
    return p->lsn < 0 || p->lsn - p->pack->redo_bytes - p->least_lead >
                             (size / 4 < REDO_LAG_BYTES ? size / 4 : REDO_LAG_BYTES);
}

static bool must_not_wait(void *ctx)
{
    return holds_locks(ctx) || is_redo_behind(ctx);
}

/* A stream that is cut short is only the effect of mariabackup's failure. */
static enum ls_rc await_end(const struct piped *p, enum ls_rc rc, struct ls_error *err)
{
    bool succeeded = false;

    for (int polls = 0; !ls_child_has_ended(p->pid, &succeeded); polls++) {
        if ((rc != LS_OK && (rc != LS_E_CORRUPT || polls == END_POLLS)) ||
            !ls_ctl_sleep(END_POLL_US)) {
            ls_child_kill(p->pid);
            return rc != LS_OK ? rc : ls_error_set(err, LS_E_INTERRUPTED, "interrupted");
        }
    }
    return !succeeded && (rc == LS_OK || rc == LS_E_CORRUPT) ? report_failure(p->output, err) : rc;
}

enum ls_rc ls_mariabackup_stream(const char *dir, const char *output, struct ls_ctl_node *n,
                                 int64_t expected_bytes, struct ls_pack *pack, struct ls_error *err)
{
    struct piped p = {.fd = -1,
                      .output = output,
                      .expected = expected_bytes,
                      .node = n,
                      .pack = pack,
                      .least_lead = INT64_MAX};
    LS_AUTO_BY(ls_argv_free) struct ls_argv argv = {};
    LS_AUTO char *password = NULL;

    LS_TRY(begin_copy(&argv, dir, n, &password, err));
    ls_argv_add(&argv, "--stream=xbstream");
    LS_TRY(add_configured(&argv, true, err));
    enum ls_rc rc = ls_child_start_piped(
        &(struct ls_child_plan){argv.items, output, password, NULL}, &p.pid, &p.fd, err);
    if (rc == LS_OK) {
        rc = ls_pack_take(pack, &(struct ls_xb_source){read_pipe, &p}, must_not_wait, err);
        ls_ctl_progress_end();
        rc = await_end(&p, rc, err);
    }
    ls_file_close(p.fd);
    return rc != LS_OK ? rc : ls_omissions_check_info(ls_ctl_buf_text(&pack->info), err);
}

/* This step reads only the copy's backup-my.cnf, which has the page size, and the plugins for
 * encryption and compression. --no-defaults would hide that file.
 *
 * It writes InnoDB's position into *_galera_info, and prints it. Older releases, such as 10.11.6,
 * do neither while that file exists. */
enum ls_rc ls_mariabackup_prepare(const char *copy, const char *output, struct ls_error *err)
{
    static const char *const prefixes[] = {"xtrabackup", "mariadb_backup"};
    LS_AUTO_BY(ls_argv_free) struct ls_argv argv = {};

    for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++) {
        LS_AUTO char *path = ls_ctl_format("%s/%s_galera_info", copy, prefixes[i]);

        (void)ls_file_unlink(path, NULL);
    }
    ls_argv_add_all(&argv, (const char *[]){"mariabackup", "--prepare", NULL});
    ls_argv_add(&argv, "--target-dir=%s", copy);
    return run(copy, output, &argv, NULL, -1, err);
}

enum ls_rc ls_mariabackup_parse_position(const char *text, const struct ls_backup *b,
                                         int64_t *seqno, struct ls_error *err)
{
    LS_AUTO char *word = ls_ctl_format("%.*s", (int)strcspn(text, " ,\n"), text);
    struct ls_gtid position = {.seqno = -1};
    bool valid = ls_gtid_parse(word, &position) && position.seqno >= 0 &&
                 ls_ctl_json_is(b->record, "cluster_uuid", LS_UUID_STR(&position.uuid));

    *seqno = position.seqno;
    return valid ? LS_OK
                 : ls_error_set(err, LS_E_CORRUPT, "the copy has no position in this cluster");
}

enum ls_rc ls_mariabackup_read_position(const char *output, const struct ls_backup *b,
                                        int64_t *seqno, struct ls_error *err)
{
    static const char mark[] = "Recovered WSREP position: ";
    LS_AUTO char *tail = ls_store_read_tail(output, OUTPUT_BYTES);
    const char *text = strstr(tail, mark);

    return ls_mariabackup_parse_position(text != NULL ? text + strlen(mark) : "", b, seqno, err);
}

/* ---- what a copy may lack ---- */

#define TEXT_BYTES_MAX ((size_t)1 << 30)
#define STEP_END "completed OK!"

static enum ls_rc read_text(const struct ls_backup *b, const char *name, char **text,
                            struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s/%s", b->dir, name);
    size_t size;

    return ls_file_read_small(path, TEXT_BYTES_MAX, text, &size, err);
}

enum ls_rc ls_omissions_check_info(const char *info, struct ls_error *err)
{
    return strstr(info, "\npartial = N") != NULL
               ? LS_OK
               : ls_error_set(err, LS_E_CORRUPT,
                              "it is a partial copy, made with an option of mariabackup such as "
                              "databases-exclude or tables");
}

/* The other warnings are about the machine, such as a kernel without io_uring. */
static bool is_about_data(const char *line)
{
    static const char *const subjects[] = {".ibd",       "ibdata",  "tablespace", "page id",
                                           "log record", "corrupt", "decrypt",    "compress"};

    for (size_t i = 0; i < sizeof(subjects) / sizeof(subjects[0]); i++) {
        if (strcasestr(line, subjects[i]) != NULL) {
            return true;
        }
    }
    return false;
}

/* cursor is where the output of the prepare step begins; NULL if that is unknown. */
static enum ls_rc check_redo(char *cursor, struct ls_error *err)
{
    char *line;

    if (cursor == NULL || strstr(cursor + 1, STEP_END) == NULL) {
        return ls_error_set(err, LS_E_CORRUPT,
                            LS_BACKUP_OUTPUT " does not show that the redo log was applied");
    }
    while ((line = ls_text_next_line(&cursor)) != NULL) {
        const char *error = strstr(line, "[ERROR] InnoDB"), *warning = strstr(line, "[Warning] ");

        if (error != NULL || (warning != NULL && is_about_data(warning))) {
            return ls_error_set(err, LS_E_CORRUPT,
                                "mariabackup has not applied all of the redo log: %.350s",
                                error != NULL ? error : warning);
        }
    }
    return LS_OK;
}

enum ls_rc ls_omissions_check(const struct ls_backup *b, struct ls_error *err)
{
    LS_AUTO char *output = NULL;
    LS_AUTO char *info = NULL;

    if (ls_ctl_json_true(b->record, "whole")) {
        return LS_OK;
    }
    enum ls_rc rc = read_text(b, "data/mariadb_backup_info", &info, err);
    if (rc == LS_E_NOTFOUND) { /* its name before MariaDB 11 */
        rc = read_text(b, "data/xtrabackup_info", &info, err);
    }
    LS_TRY(rc);
    LS_TRY(ls_omissions_check_info(info, err));
    LS_TRY(read_text(b, LS_BACKUP_OUTPUT, &output, err));
    return check_redo(strstr(output, STEP_END), err);
}

enum ls_rc ls_omissions_check_prepare(const char *output_path, struct ls_error *err)
{
    LS_AUTO char *output = NULL;
    size_t size = 0;

    LS_TRY(ls_file_read_small(output_path, TEXT_BYTES_MAX, &output, &size, err));
    return check_redo(size > 0 ? output : NULL, err);
}

bool ls_omissions_warn(const struct ls_backup *b)
{
    struct ls_error why;

    if (ls_omissions_check(b, &why) == LS_OK) {
        return false;
    }
    ls_ctl_warn("Backup %s may have lost commits: %s. Take a new backup", b->name, why.text);
    return true;
}
