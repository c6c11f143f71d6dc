/* Runs mariadbd --wsrep-recover when the server was started after a crash without
 * --wsrep_start_position, as in containers. systemd and mariadbd-safe do this themselves
 * (galera_recovery). Without it the node would need an SST or, as the only node, lose the
 * commits that only the write-set log has. */
#include "plugin/provider/mariadb/server/durability/recover.h"

#include "plugin/provider/mariadb/server/abi/mirror.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "wsrep/base/error.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/process.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define OUTPUT_NAME "lockstep-recovery.log"
#define OUTPUT_MAX ((size_t)16 << 20)
#define FOUND "WSREP: Recovered position:"

/* How long the child may take to exit once it has printed the position. InnoDB's purge can hang
 * there, taking 50 MB of memory a second. Killing a child that is only slow is like a crash: this
 * server recovers once more, which takes no longer than the child's flush would have. */
#define GRACE_MS 5000

/* The options whose paths the server resolved against the directory that it was started in. It
 * has changed to the data directory since, so the child gets the resolved ones. */
enum { DEFAULTS_FILE, EXTRA_FILE, DATADIR, BASEDIR, PLUGIN_DIR, PATH_COUNT };

struct paths {
    char option[PATH_COUNT][PATH_MAX + 32]; /* "--name=path"; empty: unknown */
};

static void find_paths(struct paths *out)
{
    static const char *const names[PATH_COUNT] = {"defaults-file", "defaults-extra-file", "datadir",
                                                  "basedir", "plugin-dir"};
    char cwd[PATH_MAX];
    const char *values[PATH_COUNT] = {
        ls_symbols.defaults_file != NULL ? *ls_symbols.defaults_file : NULL,
        ls_symbols.extra_file != NULL ? *ls_symbols.extra_file : NULL,
        ls_process_directory(cwd, sizeof(cwd)),
        ls_symbols.base_dir,
        ls_symbols.plugin_dir,
    };

    for (size_t i = 0; i < PATH_COUNT; i++) {
        out->option[i][0] = '\0';
        if (values[i] != NULL && values[i][0] == '/') {
            snprintf(out->option[i], sizeof(out->option[i]), "--%s=%s", names[i], values[i]);
        }
    }
}

/* The option files must keep their place at the front of the command line. */
static const char *resolved(const struct paths *paths, const char *arg)
{
    for (size_t i = DEFAULTS_FILE; i <= EXTRA_FILE; i++) {
        const char *option = paths->option[i];
        if (option[0] != '\0' && strncmp(arg, option, strcspn(option, "=") + 1) == 0) {
            return option;
        }
    }
    return arg;
}

/* Options of the command line that the child must not get. */
static bool is_dropped(const char *arg)
{
    static const char *const names[] = {"wsrep-new-cluster",
                                        /* None takes its value as a separate argument. */
                                        "log-error"};
    char name[64];
    size_t len = strcspn(arg, "=");

    if (strncmp(arg, "--", 2) != 0 || len >= sizeof(name)) {
        return false;
    }
    for (size_t i = 2; i <= len; i++) {
        name[i - 2] = arg[i] == '_' ? '-' : arg[i];
    }
    name[len - 2] = '\0';
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (strcmp(name, names[i]) == 0) {
            return true;
        }
    }
    return false;
}

static bool has_line(const char *lines, const char *line)
{
    const size_t len = strlen(line);

    for (const char *at = lines; at != NULL && *at != '\0'; at += strspn(at, "\n")) {
        if (strncmp(at, line, len) == 0 && at[len] == '\n') {
            return true;
        }
        at += strcspn(at, "\n");
    }
    return false;
}

/* The last position in the output: "uuid:seqno", perhaps followed by ",domain-server-sequence". */
static bool find_position(char *text, struct ls_gtid *out)
{
    char *at = NULL;

    for (char *next = text; (next = strstr(next, FOUND)) != NULL; next++) {
        at = next + strlen(FOUND);
    }
    if (at == NULL) {
        return false;
    }
    at += strspn(at, " \t");
    at[strcspn(at, ", \t\r\n")] = '\0';
    return ls_gtid_parse(at, out);
}

static bool read_position(const char *output, struct ls_gtid *out)
{
    char *text = NULL;
    size_t size;
    bool found = ls_file_read_small(output, OUTPUT_MAX, &text, &size, NULL) == LS_OK &&
                 find_position(text, out);

    free(text);
    return found;
}

static bool has_position(const char *output)
{
    struct ls_gtid position;

    return read_position(output, &position);
}

static int run_child(char **args, size_t count, const struct ls_recover_job *job)
{
    /* Relative to the data directory: a socket's path has 107 bytes at most. The child writes no
     * pid file, and that option must stay: a log_bin without a name is named after it. For TLS,
     * MariaDB 11.4 would take seconds to make a key. */
    static const char *const own[] = {"--disable-log-error", "--skip-networking", "--skip-ssl",
                                      "--socket=lockstep-recovery.sock"};
    const size_t own_count = sizeof(own) / sizeof(own[0]);
    const char **argv =
        calloc(count + PATH_COUNT + own_count + job->option_count + 1, sizeof(*argv));
    struct paths paths;
    size_t n = 0;

    if (argv == NULL) {
        return -1;
    }
    find_paths(&paths);
    for (size_t i = 0; i < count; i++) {
        if (i == 0 || !(is_dropped(args[i]) || has_line(job->without, args[i]))) {
            argv[n++] = resolved(&paths, args[i]);
        }
    }
    for (size_t i = DATADIR; i < PATH_COUNT; i++) {
        if (paths.option[i][0] != '\0') {
            argv[n++] = paths.option[i];
        }
    }
    for (size_t i = 0; i < own_count; i++) {
        argv[n++] = own[i];
    }
    for (size_t i = 0; i < job->option_count; i++) {
        argv[n++] = job->options[i];
    }
    int status = ls_process_run_self_on(argv, job->input, job->output, job->is_done, GRACE_MS);
    free(argv);
    return status;
}

int ls_recover_run(const struct ls_recover_job *job)
{
    char **args;
    size_t count;

    if (!ls_process_arguments(&args, &count)) {
        return -1;
    }
    int status = run_child(args, count, job);
    ls_process_arguments_free(args);
    return status;
}

/* Damage that a crash can leave, in the server's words. InnoDB also speaks of corruption when
 * innodb_page_size does not fit its files. */
static bool shows_corruption(const char *errors)
{
    static const char *const signs[] = {
        "corrupt",          "Bad magic header in tc log", "Missing FILE_CHECKPOINT",
        "was not found at", "Aria recovery failed",       "prepared transactions!",
        "Log scan aborted"};
    bool found = false;

    for (size_t i = 0; i < sizeof(signs) / sizeof(signs[0]); i++) {
        found = found || strcasestr(errors, signs[i]) != NULL;
    }
    return found && strstr(errors, "start-up parameter") == NULL;
}

/* If the child aborted its start, this server will too, and an SST would replace good data for
 * nothing. Corruption is the exception: an SST fixes that. */
static enum ls_rc check_aborted(const char *output, struct ls_error *err)
{
    static const char mark[] = "[ERROR] ";
    enum ls_rc rc = LS_E_NOTFOUND;
    char *text = NULL;
    size_t size;

    if (ls_file_read_small(output, OUTPUT_MAX, &text, &size, NULL) != LS_OK) {
        return rc;
    }
    const char *first = strstr(text, mark);
    if (first != NULL && strstr(first, "[ERROR] Aborting") != NULL && !shows_corruption(first)) {
        first += strlen(mark);
        size_t len = strcspn(first, "\n");
        rc = ls_error_set(err, LS_E_INVAL,
                          "position recovery failed with \"%.*s\" (see %s). This node's data and "
                          "position are unchanged: fix that and start again. If the data is beyond "
                          "repair, remove grastate.dat to receive an SST",
                          (int)(len < 180 ? len : 180), first, output);
    }
    free(text);
    return rc;
}

bool ls_recover_storage_is_open(void)
{
    return ls_symbols.engines_up != NULL ? *ls_symbols.engines_up
                                         : ls_mirror_is_open() && ls_mirror_storage_is_open();
}

bool ls_recover_server_is_starting(void)
{
    return ls_symbols.started != NULL && *ls_symbols.started == 0;
}

enum ls_rc ls_recover_position(const char *dir, struct ls_gtid *out, struct ls_error *err)
{
    char output[PATH_MAX];
    struct ls_gtid found;
    static const char *const options[] = {"--wsrep-recover", "--loose-expire-logs-days=0"};
    const struct ls_recover_job job = {
        options, sizeof(options) / sizeof(options[0]), "/dev/null", output, has_position, NULL};

    /* An open storage engine has locked its files. */
    if ((ls_symbols.engines_up == NULL && !ls_mirror_is_open()) || ls_recover_storage_is_open()) {
        return LS_E_NOTFOUND;
    }
    snprintf(output, sizeof(output), "%s/" OUTPUT_NAME, dir);
    ls_info("The server was started without --wsrep_start_position: recovering the position "
            "from the storage engine, as galera_recovery does");
    int status = ls_recover_run(&job);
    if ((status == 0 || status == LS_PROCESS_KILLED) && read_position(output, &found) &&
        found.seqno >= 0 && !ls_uuid_is_zero(&found.uuid)) {
        ls_info("The storage engine is at %s:%lld", LS_UUID_STR(&found.uuid),
                (long long)found.seqno);
        (void)ls_file_unlink(output, NULL);
        *out = found;
        return LS_OK;
    }
    if (status == LS_PROCESS_DENIED) {
        ls_warn(
            "Cannot recover the position: the server is not permitted to execute its own "
            "program, as under Debian's AppArmor profile. Without a position this node needs an "
            "SST. Start the server through systemd or mariadbd-safe, which recover it first, or "
            "include /usr/share/lockstep/apparmor-mariadbd in /etc/apparmor.d/local/mariadbd");
        (void)ls_file_unlink(output, NULL);
        return LS_E_NOTFOUND;
    }
    if (status > 0 && check_aborted(output, err) == LS_E_INVAL) {
        return LS_E_INVAL;
    }
    ls_info("Position recovery found no position, see %s", output);
    return LS_E_NOTFOUND;
}
