/* See donor_trial.h. */
#include "plugin/ctl/host/donor_trial.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/privileges.h"
#include "plugin/ctl/host/argv.h"
#include "plugin/ctl/os/admin.h"
#include "plugin/ctl/os/child.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <mysqld_error.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t REPEAT_US = 600'000'000;
constexpr int64_t UNDECIDED_US = 30'000'000;
constexpr int TIMEOUT_S = 5;
#define FIRST_VERSION_WITH_OWN_ACCOUNT                                                             \
    110600 /* it creates one for each SST, unless it is given                                      \
            */
#define UNLIMITED_PASSWORD_ERRORS INT64_C(4294967295)

/* ---- the option files ---- */

/* Asks mariadb-backup whether it accepts this machine's option files, as an SST would run it. With
 * --print-param it reads its options, and touches neither the server nor the data. */

constexpr int PATIENCE_MS = 5000;
constexpr size_t ERRORS_SIZE = 4096;

static void add_files(struct ls_argv *argv)
{
    const struct ls_ctl_file_choice *c = &ls_ctl_file_choice;

    if (c->none) {
        ls_argv_add(argv, "%s", "--no-defaults");
    } else if (c->only != NULL) {
        ls_argv_add(argv, "--defaults-file=%s", c->only);
    }
    if (c->suffix != NULL) {
        ls_argv_add(argv, "--defaults-group-suffix=%s", c->suffix);
    }
}

/* We may lack the right to kill another user's process, so one that hangs is not waited for. */
static void read_errors(int pid, int pipe_fd, char out[ERRORS_SIZE])
{
    size_t size = 0, got = 1;
    bool succeeded;

    while (got > 0 && size < ERRORS_SIZE - 1) {
        if (ls_child_read(pipe_fd, out + size, ERRORS_SIZE - 1 - size, PATIENCE_MS, &got, NULL) !=
            LS_OK) {
            ls_file_close(pipe_fd);
            ls_child_terminate(pid);
            (void)ls_child_has_ended(pid, &succeeded);
            return;
        }
        size += got;
    }
    ls_file_close(pipe_fd);
    ls_child_kill(pid);
}

/* Runs the program as the owner of the server's socket. Returns its complaint about an option, for
 * free(); NULL if it has none, or cannot be asked. */
static char *backup_options_complaint(const char *program, const char *socket)
{
    static const char *const complaints[] = {"unknown variable '", "unknown option '"};
    LS_AUTO_BY(ls_argv_free) struct ls_argv argv = {};
    char errors[ERRORS_SIZE] = "";
    int pid, pipe_fd;

    ls_argv_add_all(&argv,
                    (const char *[]){"sh", "-c", "exec \"$0\" \"$@\" --print-param 2>&1 >/dev/null",
                                     program, NULL});
    add_files(&argv);
    /* The server does not read our own ~/.my.cnf. */
    const struct ls_child_plan plan = {argv.items, "/dev/null", "HOME=/nonexistent", socket};
    if (ls_child_start_piped(&plan, &pid, &pipe_fd, NULL) != LS_OK) {
        ls_file_close(pipe_fd);
        return NULL;
    }
    read_errors(pid, pipe_fd, errors);
    for (const char *line = errors; *line != '\0'; line += strspn(line, "\n")) {
        const size_t len = strcspn(line, "\n");

        for (size_t i = 0; i < sizeof(complaints) / sizeof(complaints[0]); i++) {
            const char *at = memmem(line, len, complaints[i], strlen(complaints[i]));
            const char *name = at != NULL ? at + strlen(complaints[i]) : NULL;

            /* A loose option is only a warning. The value may be a password. */
            if (name != NULL && memmem(line, len, "loose", strlen("loose")) == NULL) {
                return ls_ctl_format("mariadb-backup rejects the option '%.*s' of the option files",
                                     (int)strcspn(name, "='\n"), name);
            }
        }
        line += len;
    }
    return NULL;
}

/* ---- the trial ---- */

/* The last value of each option, by who reads it. */
struct files {
    json_t *server, *script, *backup;
};

struct trial {
    const struct ls_ctl_node *local;
    json_t *login; /* mariabackup's options, with "user" and "password"; NULL: they are unknown */
    char *cause;
    bool is_decided, is_wrong_password;
};

static bool is_backup_group(const char *group)
{
    static const char *const groups[] = {"mariabackup", "mariadb-backup", "xtrabackup",
                                         "client",      "client-server",  "client-mariadb"};

    for (size_t i = 0; i < sizeof(groups) / sizeof(groups[0]); i++) {
        if (ls_ctl_group_is(group, groups[i])) {
            return true;
        }
    }
    return false;
}

/* The server does not read our own ~/.my.cnf. */
static void take_setting(const struct ls_ctl_setting *s, void *ctx)
{
    const struct files *f = ctx;
    const char *name = strrchr(s->path, '/');
    json_t *options = is_backup_group(s->group)          ? f->backup
                      : ls_ctl_group_is(s->group, "sst") ? f->script
                      : ls_ctl_is_server_group(s->group) ? f->server
                                                         : NULL;

    if (options != NULL && (name == NULL || strcmp(name, "/.my.cnf") != 0)) {
        json_object_set_new(options, s->name, json_string_nocheck(s->value ? s->value : ""));
    }
}

static const char *option(const json_t *options, const char *name)
{
    return json_string_value(json_object_get(options, name));
}

/* The account or the way to the server is in options that this file does not follow. */
static bool is_unusual(const struct files *f)
{
    const char *host = ls_ctl_json_get(f->backup, "host");
    const char *more = ls_ctl_json_get(f->script, "inno-backup-opts");

    return (host[0] != '\0' && strcmp(host, "localhost") != 0) ||
           option(f->backup, "protocol") != NULL || option(f->script, "use-extra") != NULL ||
           strstr(more, "user") != NULL || strstr(more, "password") != NULL ||
           strstr(more, "defaults") != NULL;
}

/* The script passes the user as an argument, and the password in the environment. So only a
 * password in mariabackup's groups outweighs wsrep_sst_auth. */
static void read_login(const char *user, void *ctx)
{
    struct trial *t = ctx;
    json_auto_t *server = json_object(), *script = json_object(), *backup = json_object();
    struct files f = {server, script, backup};

    if (ls_ctl_option_files_read(take_setting, &f, NULL) != LS_OK || is_unusual(&f)) {
        return;
    }
    const char *auth = ls_ctl_json_get(server, "wsrep-sst-auth");
    /* The server shows only whether it has a value. One from its command line is unknown here. */
    if ((auth[0] != '\0') != (ls_ctl_variable(t->local, "wsrep_sst_auth")[0] != '\0') ||
        (auth[0] == '\0' &&
         mysql_get_server_version(t->local->mysql) >= FIRST_VERSION_WITH_OWN_ACCOUNT)) {
        return;
    }
    auth = auth[0] != '\0' ? auth : ls_ctl_json_get(script, "wsrep-sst-auth");
    const size_t size = strcspn(auth, ":");
    if (size > 0 || option(backup, "user") == NULL) {
        json_object_set_new(backup, "user",
                            size > 0 ? json_stringn_nocheck(auth, size)
                                     : json_string_nocheck(user));
    }
    if (option(backup, "password") == NULL) {
        json_object_set_new(backup, "password",
                            json_string_nocheck(auth[size] == ':' ? auth + size + 1 : auth));
    }
    t->login = json_incref(backup);
}

/* TLS is offered, for an account that requires it. The socket needs no check of the server. */
static bool connect_as_backup(struct ls_ctl_node *n, const json_t *login, bool with_tls)
{
    const unsigned protocol = MYSQL_PROTOCOL_SOCKET, seconds = TIMEOUT_S, off = 0;
    const my_bool no = 0;
    MYSQL *mysql = mysql_init(NULL);

    if (mysql == NULL) {
        return false;
    }
    mysql_options(mysql, MYSQL_OPT_PROTOCOL, &protocol);
    mysql_options(mysql, MYSQL_OPT_CONNECT_TIMEOUT, &seconds);
    mysql_options(mysql, MYSQL_OPT_READ_TIMEOUT, &seconds);
    mysql_options(mysql, MYSQL_OPT_LOCAL_INFILE, &off);
    if (with_tls) {
        mysql_ssl_set(mysql, option(login, "ssl-key"), option(login, "ssl-cert"), NULL, NULL, NULL);
    }
    mysql_options(mysql, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &no);
    if (mysql_real_connect(mysql, "localhost", option(login, "user"), option(login, "password"),
                           NULL, 0, n->address, 0) != NULL) {
        n->mysql = mysql;
        return true;
    }
    n->error_number = mysql_errno(mysql);
    snprintf(n->error, sizeof(n->error), "%s", mysql_error(mysql));
    mysql_close(mysql);
    return false;
}

/* The first privilege without which mariabackup would end, or NULL. See also n->error_number. */
static const char *find_lacking(struct ls_ctl_node *n, bool has_binlog)
{
    static const char *const needed[] = {"RELOAD", "PROCESS"};

    for (size_t i = 0; i < sizeof(needed) / sizeof(needed[0]); i++) {
        if (!ls_ctl_has_privilege(n, needed[i], NULL)) {
            return n->error_number == 0 ? needed[i] : NULL;
        }
    }
    return has_binlog && !ls_ctl_exec(n, "SHOW MASTER STATUS") &&
                   n->error_number == ER_SPECIFIC_ACCESS_DENIED_ERROR
               ? "BINLOG MONITOR"
               : NULL;
}

/* A server that is busy or stopping decides nothing. */
static void try_login(const char *user, void *ctx)
{
    struct trial *t = ctx;
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_node_new(t->local->address);
    const bool has_tls = strcmp(ls_ctl_variable(t->local, "have_ssl"), "YES") == 0;
    const bool has_binlog = strcmp(ls_ctl_variable(t->local, "log_bin"), "ON") == 0;
    const char *lacking = NULL;

    if (connect_as_backup(n, t->login, has_tls) &&
        ls_ctl_exec(n, "SET SESSION wsrep_sync_wait = 0")) {
        lacking = find_lacking(n, has_binlog);
    }
    if (lacking != NULL) {
        t->cause = ls_ctl_format("the account %s lacks %s", option(t->login, "user"), lacking);
    } else if (ls_ctl_login_refused(n) || n->error_number == ER_MUST_CHANGE_PASSWORD) {
        t->cause = ls_ctl_format("mariadb-backup cannot log in: %s", n->error);
    }
    t->is_wrong_password = n->error_number == ER_ACCESS_DENIED_ERROR;
    t->is_decided = t->cause != NULL || n->error_number == 0;
}

/* For free(); NULL if it is not installed. */
static char *find_backup_program(const struct ls_ctl_node *n)
{
    static const char *const names[] = {"mariadb-backup", "mariabackup"};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        LS_AUTO char *found = ls_host_find_program(names[i]);
        LS_AUTO char *own = ls_ctl_format("%s/bin/%s", ls_ctl_variable(n, "basedir"), names[i]);

        if (found != NULL || ls_file_exists(own)) {
            return ls_ctl_format("%s", found != NULL ? found : own);
        }
    }
    return NULL;
}

/* For free(); NULL if the program would start. */
static char *try_program(const struct ls_ctl_node *n)
{
    static char *complaint;
    static int64_t due_us;
    LS_AUTO char *program = find_backup_program(n);

    if (program == NULL) {
        return ls_ctl_format("%s", "mariadb-backup is not installed");
    }
    if (ls_clock_us() >= due_us) {
        free(complaint);
        complaint = backup_options_complaint(program, n->address);
        due_us = ls_clock_us() + UNDECIDED_US;
    }
    return complaint != NULL ? ls_ctl_format("%s", complaint) : NULL;
}

/* What a trial depends on, for free(); NULL if that cannot be read now. */
static char *describe(struct ls_ctl_node *n, const json_t *login)
{
    LS_AUTO char *options = json_dumps(login, JSON_COMPACT | JSON_SORT_KEYS);
    LS_AUTO char *account = ls_ctl_value(
        n,
        "SELECT CONCAT(COUNT(*), ' ', BIT_XOR(CRC32(CONCAT(Host, Priv)))) FROM mysql.global_priv "
        "WHERE User = '%s'",
        ls_ctl_json_get(login, "user"));

    return account != NULL ? ls_ctl_format("%s %s", account, options != NULL ? options : "") : NULL;
}

static bool uses_mariabackup(const struct ls_ctl_node *n)
{
    const char *method = ls_ctl_variable(n, "wsrep_sst_method");

    return (strcmp(method, "mariabackup") == 0 || strcmp(method, "mariadb-backup") == 0) &&
           ls_ctl_is_configured(n);
}

bool ls_donor_logs_in_by_socket(const struct ls_ctl_node *n)
{
    struct trial t = {.local = n};

    if (uses_mariabackup(n)) {
        (void)ls_user_call_as_owner(n->address, read_login, &t);
    }
    json_auto_t *login = t.login;
    return login != NULL && ls_ctl_json_is(login, "user", "mysql") &&
           option(login, "password")[0] == '\0';
}

char *ls_donor_trial(struct ls_ctl_node *n, bool is_service)
{
    static char *tried, *cause;
    static int64_t due_us;
    const bool may_block =
        ls_ctl_json_number(n->variables, "max_password_errors", 0) < UNLIMITED_PASSWORD_ERRORS;
    struct trial t = {.local = n};

    if (!uses_mariabackup(n)) {
        return NULL;
    }
    char *of_program = try_program(n);
    if (of_program != NULL) {
        return of_program;
    }
    (void)ls_user_call_as_owner(n->address, read_login, &t);
    json_auto_t *login = t.login;
    if (login == NULL || (may_block && !is_service && option(login, "password")[0] != '\0')) {
        return NULL;
    }
    LS_AUTO char *now = describe(n, login);
    if (now != NULL && (tried == NULL || strcmp(tried, now) != 0 || ls_clock_us() >= due_us) &&
        ls_user_call_as_owner(n->address, try_login, &t)) {
        free(tried);
        free(cause);
        tried = ls_ctl_format("%s", now);
        cause = t.cause;
        due_us = may_block && t.is_wrong_password
                     ? INT64_MAX
                     : ls_clock_us() + (t.is_decided ? REPEAT_US : UNDECIDED_US);
    }
    return cause != NULL ? ls_ctl_format("%s", cause) : NULL;
}
