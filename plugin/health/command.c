/* Reads and checks the command line and the configuration file of lockstep-health. */
#include "plugin/health/command.h"

#include "lockstep_version.h"
#include "plugin/health/token.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/disabled.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"
#include "wsrep/os/owner.h"
#include "wsrep/service/config.h"

#include <argp.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DEFAULT_SOCKET "/run/mysqld/mysqld.sock"
#define NEWER_RUN_DIR "/run/mariadbd" /* of Debian's packages after Debian 13 */
#define DEFAULT_USER "lockstep_health"
#define CONNECTIONS 1024

const char *argp_program_version = "lockstep-health " LS_VERSION_LONG;

/* Keys above 255: no short form. */
enum {
    KEY_AGENT = 300,
    KEY_LISTEN,
    KEY_SOCKET,
    KEY_HOST,
    KEY_PASSWORD,
    KEY_TIMEOUT,
    KEY_DONOR,
    KEY_READ_ONLY,
    KEY_DISABLED,
    KEY_TOKEN,
    KEY_MEMBERS,
    KEY_LAG,
    KEY_LOG,
    KEY_SKIP_TLS,
    KEY_WRITER_AFTER,
};

static const struct argp_option options[] = {
    {"port", 'p', "PORT", 0, "HTTP port (default: 9200)", 0},
    {"agent-port", KEY_AGENT, "PORT", 0,
     "Port for HAProxy's agent-check, 0 for none (default: 9201)", 0},
    {"listen", KEY_LISTEN, "ADDRESS", 0, "Address to listen on (default: all)", 0},
    {"socket", KEY_SOCKET, "FILE", 0, "Unix socket of the server (default: " DEFAULT_SOCKET ")", 0},
    {"host", KEY_HOST, "HOST[:PORT]", 0, "Connect to the server by TCP instead of the socket", 0},
    {"skip-tls", KEY_SKIP_TLS, "YES|NO", OPTION_ARG_OPTIONAL,
     "Connect to the server without TLS, even if the client library defaults to it (default: no)",
     0},
    {"user", 'u', "NAME", 0,
     "Database account; without PROCESS it learns no names of tables (default: " DEFAULT_USER ")",
     0},
    {"password-file", KEY_PASSWORD, "FILE", 0,
     "File whose first line is the password (default: no password)", 0},
    {"config", 'c', "FILE", 0,
     "Configuration file with \"option = value\" lines; the command line overrides it", 0},
    {"timeout", KEY_TIMEOUT, "SECONDS", 0,
     "Report the node as down if the server takes longer to answer (default: 1)", 0},
    {"available-when-donor", KEY_DONOR, "YES|NO", OPTION_ARG_OPTIONAL,
     "Report a donor or desynced node as up (default: no)", 0},
    {"available-when-read-only", KEY_READ_ONLY, "YES|NO", OPTION_ARG_OPTIONAL,
     "Report a node with read_only as up (default: no)", 0},
    {"disabled-file", KEY_DISABLED, "FILE", 0,
     "Report the node as down while this file exists (default: " LS_DISABLED_FILE ")", 0},
    {"token-file", KEY_TOKEN, "FILE", 0,
     "File with the token for which names of tables and accounts are shown "
     "(default: " LS_HEALTH_TOKEN_FILE ")",
     0},
    {"members-file", KEY_MEMBERS, "FILE", 0,
     "File that keeps the members for the live page's links over a restart (default: none)", 0},
    {"max-lag", KEY_LAG, "N", 0,
     "Report the node as down with more than N write-sets in the receive queue (default: 0, no "
     "limit)",
     0},
    {"writer-after", KEY_WRITER_AFTER, "LIST", 0,
     "Under Galera, be the writer unless one of these endpoints (HOST:PORT,... or none) takes "
     "writes (default: no writer)",
     0},
    {"log", KEY_LOG, "FILE", 0, "Log file, reopened on SIGHUP (default: stderr)", 0},
    {"version", 'V', NULL, 0, "Print the version and exit", 0},
    {"help", 'h', NULL, 0, "Print this help and exit", 0},
    {0},
};

static void keep(char **at, const char *value)
{
    free(*at);
    *at = ls_strdup(value);
}

static enum ls_rc take_number(const char *name, const char *value, int64_t low, int64_t high,
                              int64_t *out, struct ls_error *err)
{
    char *end;

    errno = 0;
    *out = strtoll(value, &end, 10);
    if (errno != 0 || end == value || *end != '\0' || *out < low || *out > high) {
        return ls_error_set(err, LS_E_INVAL,
                            "--%s: '%.40s' is invalid, expected a number from %lld to %lld", name,
                            value, (long long)low, (long long)high);
    }
    return LS_OK;
}

static enum ls_rc take_port(const char *name, const char *value, int64_t low, uint16_t *out,
                            struct ls_error *err)
{
    int64_t port;
    enum ls_rc rc = take_number(name, value, low, 65535, &port, err);

    if (rc == LS_OK) {
        *out = (uint16_t)port;
    }
    return rc;
}

static enum ls_rc take_timeout(const char *value, int64_t *out, struct ls_error *err)
{
    char *end;
    double seconds = strtod(value, &end);

    if (end == value || *end != '\0' || !(seconds >= 0.1 && seconds <= 60)) {
        return ls_error_set(
            err, LS_E_INVAL,
            "--timeout: '%.40s' is invalid, expected seconds from 0.1 to 60, such as 0.5", value);
    }
    *out = (int64_t)(seconds * 1e6);
    return LS_OK;
}

static enum ls_rc take(struct ls_health_command *c, int key, const char *name, const char *value,
                       struct ls_error *err)
{
    value = value != NULL ? value : "yes";
    switch (key) {
    case 'p':
        return take_port(name, value, 1, &c->health.port, err);
    case KEY_AGENT:
        return take_port(name, value, 0, &c->health.agent_port, err);
    case KEY_TIMEOUT:
        return take_timeout(value, &c->health.timeout_us, err);
    case KEY_DONOR:
        return ls_service_config_flag(name, value, &c->health.policy.available_when_donor, err);
    case KEY_READ_ONLY:
        return ls_service_config_flag(name, value, &c->health.policy.available_when_read_only, err);
    case KEY_SKIP_TLS:
        return ls_service_config_flag(name, value, &c->skip_tls, err);
    case KEY_LAG:
        return take_number(name, value, 0, INT64_MAX, &c->health.policy.max_lag, err);
    case KEY_LISTEN:
        keep(&c->listen, value);
        return LS_OK;
    case KEY_SOCKET:
        keep(&c->socket, value);
        return LS_OK;
    case KEY_HOST:
        keep(&c->host, value);
        return LS_OK;
    case 'u':
        keep(&c->user, value);
        return LS_OK;
    case KEY_PASSWORD:
        keep(&c->password_file, value);
        return LS_OK;
    case KEY_DISABLED:
        keep(&c->disabled_file, value);
        return LS_OK;
    case KEY_MEMBERS:
        keep(&c->members_file, value);
        return LS_OK;
    case KEY_TOKEN:
        keep(&c->token_file, value);
        return LS_OK;
    case KEY_WRITER_AFTER:
        keep(&c->writer_after, value);
        return LS_OK;
    case KEY_LOG:
        keep(&c->log, value);
        return LS_OK;
    default:
        return ls_error_set(err, LS_E_INVAL, "there is no option '%.80s'", name);
    }
}

static const struct argp_option *option_of(int key)
{
    for (const struct argp_option *o = options; o->name != NULL; o++) {
        if (o->key == key) {
            return o;
        }
    }
    return NULL;
}

static enum ls_rc take_setting(void *ctx, const struct ls_service_setting *s, struct ls_error *err)
{
    if (s->earlier_line != 0) {
        ls_warn("Line %u of the configuration file sets '%s' again and overrides line %u. Remove "
                "one of them",
                s->line, s->option->name, s->earlier_line);
    }
    return take(ctx, s->option->key, s->option->name, s->value, err);
}

/* Twice over the same command line: first for --config alone, since the file comes before the rest.
 */
struct pass {
    struct ls_health_command *command;
    bool config_only;
    bool given[sizeof(options) / sizeof(options[0])];
};

static void warn_if_repeated(struct pass *pass, const struct argp_option *o)
{
    if (o == NULL || pass->config_only) {
        return;
    }
    if (pass->given[o - options]) {
        ls_warn("--%s is given more than once: the last value is used. Remove the others", o->name);
    }
    pass->given[o - options] = true;
}

static error_t parse(int key, char *arg, struct argp_state *state)
{
    struct pass *pass = state->input;
    const struct argp_option *o = option_of(key);
    struct ls_error err = {};

    warn_if_repeated(pass, o);
    switch (key) {
    case 'V':
        printf("%s\n", argp_program_version);
        exit(0);
    case 'h':
        argp_state_help(state, stdout, ARGP_HELP_STD_HELP);
        return 0;
    case 'c':
        keep(&pass->command->config, arg);
        return 0;
    case ARGP_KEY_ARG:
        argp_error(state, "unexpected argument '%s'", arg);
        return EINVAL;
    default:
        if (o == NULL) {
            return ARGP_ERR_UNKNOWN;
        }
        if (!pass->config_only && take(pass->command, key, o->name, arg, &err) != LS_OK) {
            argp_error(state, "%s", err.text);
        }
        return 0;
    }
}

enum ls_rc ls_health_command_read(struct ls_health_command *c, int argc, char **argv,
                                  struct ls_error *err)
{
    static const struct argp argp = {
        options,
        parse,
        NULL,
        "Health checks for load balancers and metrics for Prometheus, for one node of a Lockstep "
        "cluster. Serves /, /writer, /replica, /health and /metrics.",
        NULL,
        NULL,
        NULL};
    struct pass pass = {.command = c, .config_only = true};
    const struct ls_service_config config = {
        .options = options, .not_in_file = "cVh", .take = take_setting, .ctx = c};
    enum ls_rc rc = LS_OK;

    memset(c, 0, sizeof(*c));
    c->health = (struct ls_health_options){.port = LS_HEALTH_PORT,
                                           .agent_port = LS_HEALTH_AGENT_PORT,
                                           .timeout_us = 1000000,
                                           .server_user = ls_owner_self(),
                                           .connections = CONNECTIONS};
    keep(&c->listen, "");
    keep(&c->disabled_file, LS_DISABLED_FILE);
    keep(&c->token_file, LS_HEALTH_TOKEN_FILE);
    keep(&c->user, DEFAULT_USER);
    argp_err_exit_status = 1;
    argp_parse(&argp, argc, argv, ARGP_NO_HELP, NULL, &pass);
    if (c->config != NULL) {
        rc = ls_service_config_file(c->config, &config, err);
    }
    if (rc == LS_OK) {
        pass.config_only = false;
        argp_parse(&argp, argc, argv, ARGP_NO_HELP, NULL, &pass);
    }
    if (rc == LS_OK && c->socket != NULL && c->host != NULL) {
        rc = ls_error_set(err, LS_E_INVAL,
                          "--socket and --host exclude each other: give one of them");
    }
    if (rc == LS_OK && c->health.port == c->health.agent_port) {
        rc =
            ls_error_set(err, LS_E_INVAL,
                         "--port and --agent-port are the same: change one, or set --agent-port=0");
    }
    if (c->socket == NULL && c->host == NULL) {
        keep(&c->socket, DEFAULT_SOCKET);
        if (!ls_file_exists("/run/mysqld") && ls_file_exists(NEWER_RUN_DIR)) {
            keep(&c->socket, NEWER_RUN_DIR "/mysqld.sock");
        }
    }
    c->health.listen = c->listen;
    c->health.disabled_file = c->disabled_file;
    c->health.token_file = c->token_file;
    return rc;
}

void ls_health_command_free(struct ls_health_command *c)
{
    char *texts[] = {c->listen,       c->disabled_file, c->socket,      c->host,
                     c->user,         c->password_file, c->config,      c->log,
                     c->writer_after, c->token_file,    c->members_file};

    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        free(texts[i]);
    }
    memset(c, 0, sizeof(*c));
}

/* ---- the password file ---- */

/* Reads the password from a file, as an editor may have saved it. */

static int kept_fd = -1;

enum ls_rc ls_health_password_keep_open(const char *path, struct ls_error *err)
{
    enum ls_rc rc = ls_file_refuse_pipe(path, err);

    return rc != LS_OK ? rc : ls_file_open(path, LS_FILE_READ, &kept_fd, err);
}

bool ls_health_password_needs_restart(const char *path)
{
    struct ls_health_password password;
    bool needs = kept_fd >= 0 && ls_file_exists(path) && ls_file_has_lost_name(kept_fd, path) &&
                 ls_health_password_read(path, &password, NULL) != LS_OK;

    explicit_bzero(&password, sizeof(password));
    return needs;
}

static enum ls_rc read_text(const char *path, char **text, size_t *size, struct ls_error *err)
{
    enum ls_rc rc = ls_file_read_small(path, LS_HEALTH_PASSWORD_SIZE - 1, text, size, err);

    if (rc == LS_OK || rc == LS_E_TOOBIG || kept_fd < 0 || ls_file_has_lost_name(kept_fd, path)) {
        return rc;
    }
    *text = calloc(1, LS_HEALTH_PASSWORD_SIZE);
    if (*text == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "out of memory");
    }
    rc = ls_file_read_at(kept_fd, *text, LS_HEALTH_PASSWORD_SIZE - 1, 0, size, path, err);
    if (rc != LS_OK) {
        free(*text);
    }
    return rc;
}

static void take_lines(char *text, struct ls_health_password *out)
{
    char *line = ls_text_next_line(&text);

    ls_text_copy(out->exact, sizeof(out->exact), line != NULL ? line : "");
    out->tidy[0] = '\0';
    for (; line != NULL && out->tidy[0] == '\0'; line = ls_text_next_line(&text)) {
        ls_text_copy(out->tidy, sizeof(out->tidy), ls_text_unquote(ls_text_trim(line)));
    }
}

enum ls_rc ls_health_password_read(const char *path, struct ls_health_password *out,
                                   struct ls_error *err)
{
    char *text;
    size_t size;
    enum ls_rc rc = read_text(path, &text, &size, err);

    if (rc != LS_OK) {
        return ls_error_wrap(err, rc, "cannot read the password file");
    }
    if (ls_text_is_utf16(text, size)) {
        rc = ls_error_set(err, LS_E_INVAL,
                          "the password file is encoded in UTF-16. Save it as UTF-8: '%.200s'",
                          path);
    } else {
        take_lines(text, out);
    }
    explicit_bzero(text, size);
    free(text);
    return rc;
}
