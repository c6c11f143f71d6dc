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
constexpr size_t OUTPUT_MAX = (size_t)16 << 20;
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

/* ---- the stored view ---- */

/* The choice between IST and SST is made before the server opens its storage engine. So a child
 * process reads mysql.wsrep_cluster and mysql.wsrep_cluster_members: mariadbd --bootstrap, which
 * runs the statements on its standard input and starts neither replicas nor events. */

/* In the data directory, which is the server's working directory. */
#define QUERY_FILE "lockstep-view.sql"
#define RESULT_FILE "lockstep-view.txt"
#define OUTPUT_FILE "lockstep-view.err"
constexpr size_t RESULT_MAX = 65'536;

/* The last line shows that the file is complete. */
static const char query[] =
    "SET SESSION sql_mode = '', sql_select_limit = 1000, max_statement_time = 0;\n"
    "SELECT line FROM (SELECT 1 AS place, CONCAT_WS(CHAR(9 USING ascii), c.cluster_uuid, c.view_id,"
    " c.view_seqno, m.node_uuid) AS line FROM mysql.wsrep_cluster c"
    " JOIN mysql.wsrep_cluster_members m USING (cluster_uuid) UNION ALL SELECT 2, 'end') t"
    " ORDER BY place INTO OUTFILE '" RESULT_FILE "' CHARACTER SET ascii FIELDS ESCAPED BY '';\n";

/* --bootstrap implies --skip-grant-tables, which also skips mysql.plugin: the options of installed
 * plugins would be unknown. The child must not replace the list of hot pages, nor does it need
 * them. */
static const char *const options[] = {"--bootstrap",
                                      "--skip-grant-tables=0",
                                      "--wsrep-on=OFF",
                                      "--secure-file-priv=",
                                      "--loose-innodb-buffer-pool-load-at-startup=OFF",
                                      "--loose-innodb-buffer-pool-dump-at-shutdown=OFF"};

static bool parse_count(const char *text, int64_t *out)
{
    char *end;

    *out = strtoll(text, &end, 10);
    return end != text && *end == '\0' && *out >= 0 && *out <= LS_COUNT_MAX;
}

/* Rows of another cluster state UUID are left from an earlier life of this database. */
static bool parse_row(char *line, struct ls_lineage *l)
{
    const char *fields[4];
    struct ls_uuid cluster, member;

    for (size_t i = 0; i < 4; i++) {
        fields[i] = strsep(&line, "\t");
    }
    if (fields[3] == NULL || line != NULL || !ls_uuid_parse(fields[0], &cluster) ||
        !ls_uuid_parse(fields[3], &member)) {
        return false;
    }
    return !ls_uuid_equal(&cluster, &l->position.uuid) ||
           (parse_count(fields[1], &l->view) && parse_count(fields[2], &l->view_seqno) &&
            ls_lineage_add_member(l, &member));
}

bool ls_stored_view_parse(char *text, struct ls_lineage *l)
{
    struct ls_lineage found = {.position = l->position};
    char *line = strsep(&text, "\n");

    while (line != NULL && strcmp(line, "end") != 0 && parse_row(line, &found)) {
        line = strsep(&text, "\n");
    }
    if (line == NULL || strcmp(line, "end") != 0 || found.count == 0) {
        return false;
    }
    *l = found;
    return true;
}

static bool has_result(const char *output)
{
    return ls_file_exists(RESULT_FILE);
}

void ls_stored_view_read(struct ls_lineage *l)
{
    const struct ls_recover_job job = {
        options, sizeof(options) / sizeof(options[0]), QUERY_FILE, OUTPUT_FILE, has_result, NULL};
    struct ls_error err = {};
    char *text = NULL;
    size_t size;

    (void)ls_file_unlink(RESULT_FILE, NULL);
    if (ls_file_replace(QUERY_FILE, query, sizeof(query) - 1, &err) != LS_OK) {
        ls_info("Cannot read the last view that the database has stored: %s", err.text);
        return;
    }
    int status = ls_recover_run(&job);
    if (ls_file_read_small(RESULT_FILE, RESULT_MAX, &text, &size, NULL) == LS_OK &&
        ls_stored_view_parse(text, l)) {
        ls_info("The database has stored view %lld (seqno %lld, %u members)", (long long)l->view,
                (long long)l->view_seqno, l->count);
        (void)ls_file_unlink(OUTPUT_FILE, NULL);
    } else {
        ls_info("Cannot read the last view that the database has stored: %s",
                status == LS_PROCESS_DENIED
                    ? "the server is not permitted to execute its own program. Under AppArmor, add "
                      "'/usr/sbin/mariadbd ix,' to /etc/apparmor.d/local/mariadbd"
                : text != NULL ? "mysql.wsrep_cluster has no view of this cluster"
                               : "the query failed, see " OUTPUT_FILE " in the data directory");
    }
    free(text);
    (void)ls_file_unlink(QUERY_FILE, NULL);
    (void)ls_file_unlink(RESULT_FILE, NULL);
}
