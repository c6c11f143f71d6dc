/* Copies a value only if its type or its name is listed as safe, so a new one stays out. */
#include "plugin/ctl/cmd/diagnose/report.h"

#include "gcomm/options/option_table.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/server_paths.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cmd/diagnose/gather.h"
#include "plugin/ctl/cmd/diagnose/log_filter.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/os/child.h"
#include "plugin/ctl/os/folder.h"
#include "plugin/ctl/os/host.h"
#include "plugin/ctl/os/terminal.h"
#include "plugin/problems/public.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <zlib.h>

#define TOP "lockstep-report/"
#define TYPED                                                                                      \
    "SELECT LOWER(VARIABLE_NAME) AS name FROM information_schema.SYSTEM_VARIABLES "                \
    "WHERE VARIABLE_TYPE REGEXP '^((BIG)?INT( UNSIGNED)?|DOUBLE|BOOLEAN|ENUM|SET|FLAGSET)$'"

/* ---- the logs ---- */

/* The logs of a bug report, after log_filter.h. */

constexpr size_t TAIL_BYTES = 256 << 10;
constexpr int JOURNAL_MS = 10'000;
#define ERRNO_MAX 133

/* A running server's value, or else that of the option files; NULL if it is empty. For free(). */
static char *setting_of(const struct ls_ctl_node *n, const char *variable, const char *option)
{
    char *value = n->variables != NULL ? ls_strdup(ls_ctl_variable(n, variable))
                                       : ls_ctl_server_setting(option);

    if (value != NULL && value[0] == '\0') {
        free(value);
        return NULL;
    }
    return value;
}

static bool learn_program(struct ls_log_filter *f, const char *path, bool is_own)
{
    LS_AUTO_FD int fd = -1;
    const uint8_t *bytes = NULL;
    uint64_t size = 0;

    if (path == NULL || ls_file_refuse_pipe(path, NULL) != LS_OK ||
        ls_file_open(path, LS_FILE_READ, &fd, NULL) != LS_OK ||
        ls_file_size(fd, &size, path, NULL) != LS_OK || size < sizeof("\177ELF") ||
        ls_file_map(fd, size, &bytes, path, NULL) != LS_OK) {
        return false;
    }
    const bool is_program = memcmp(bytes, "\177ELF", strlen("\177ELF")) == 0;
    if (is_program) {
        ls_log_filter_learn(f, (const char *)bytes, size, is_own);
    }
    ls_file_unmap(bytes, size);
    return is_program;
}

static void add_names(struct ls_log_filter *f, const struct ls_ctl_node *n)
{
    static const char *const variables[] = {"wsrep_cluster_name", "wsrep_cluster_address",
                                            "wsrep_sst_method", "datadir", "version"};
    LS_AUTO_MEMBERS members = ls_ctl_expected(n);

    ls_log_filter_add_name(f, n->name);
    ls_log_filter_add_name(f, ls_ctl_status(n, "wsrep_cluster_state_uuid"));
    for (size_t i = 0; i < sizeof(variables) / sizeof(variables[0]); i++) {
        ls_log_filter_add_name(f, ls_ctl_variable(n, variables[i]));
    }
    LS_EACH_MEMBER (m, &members) {
        ls_log_filter_add_name(f, m->name);
        ls_log_filter_add_name(f, m->uuid);
        ls_log_filter_add_name(f, m->site);
        ls_log_filter_add_name(f, m->address);
        ls_log_filter_add_name(f, m->group_address);
    }
}

/* Returns a filter that knows the provider and the server of this machine, and the cluster's nodes.
 * Warns if it lacks the provider. */
static struct ls_log_filter *report_logs_filter(const struct ls_ctl_cluster *c)
{
    struct ls_log_filter *f = ls_log_filter_new();
    LS_AUTO char *provider = setting_of(c->nodes[0], "wsrep_provider", "wsrep-provider");
    LS_AUTO char *server = ls_host_find_program("mariadbd");

    if (!learn_program(f, provider, true)) {
        ls_ctl_warn("The report has only the times of log messages, because this machine lacks the "
                    "provider. Run this command on a node's machine");
    }
    (void)learn_program(f, server, false);
    for (int i = 1; i <= ERRNO_MAX; i++) {
        ls_log_filter_add_name(f, strerror(i));
    }
    LS_EACH_NODE (n, c) {
        add_names(f, n);
    }
    return f;
}

/* Adds the provider's latest lines from a node's answer (gather.h). */
static void report_logs_of_provider(const struct ls_log_filter *f, const json_t *answer,
                                    struct ls_ctl_buf *out)
{
    char clock[LS_TERMINAL_TIME_SIZE];

    LS_EACH_JSON (line, json_object_get(answer, "log")) {
        const int64_t time_ms = ls_ctl_json_number(line, "time_ms", 0);

        ls_ctl_buf_add(out, "%s.%03d [%s] ", ls_terminal_time(time_ms, clock),
                       (int)(time_ms % 1000), ls_ctl_json_get(line, "level"));
        ls_log_filter_message(f, ls_ctl_json_get(line, "text"), out);
        ls_ctl_buf_add(out, "\n");
    }
}

static enum ls_rc read_tail(const char *path, struct ls_ctl_buf *text, struct ls_error *err)
{
    LS_AUTO char *bytes = ls_alloc_raw(TAIL_BYTES);
    LS_AUTO_FD int fd = -1;
    uint64_t size;
    size_t got;

    LS_TRY(ls_file_refuse_pipe(path, err));
    LS_TRY(ls_file_open(path, LS_FILE_READ, &fd, err));
    LS_TRY(ls_file_size(fd, &size, path, err));
    LS_TRY(ls_file_read_at(fd, bytes, TAIL_BYTES, size > TAIL_BYTES ? size - TAIL_BYTES : 0, &got,
                           path, err));
    ls_ctl_buf_bytes(text, bytes, got);
    return LS_OK;
}

static enum ls_rc read_journal(struct ls_ctl_buf *text, struct ls_error *err)
{
    const char *argv[] = {"journalctl", "--unit=mariadb", "--lines=2000", "--output=cat", NULL};
    const struct ls_child_plan plan = {.argv = argv, .output = "/dev/null"};
    LS_AUTO_FD int fd = -1;
    char bytes[4096];
    enum ls_rc rc;
    size_t got;
    int pid;

    LS_TRY(ls_child_start_piped(&plan, &pid, &fd, err));
    while ((rc = ls_child_read(fd, bytes, sizeof(bytes), JOURNAL_MS, &got, err)) == LS_OK &&
           got > 0) {
        ls_ctl_buf_bytes(text, bytes, got);
    }
    ls_child_kill(pid);
    return rc != LS_OK || text->size > 0
               ? rc
               : ls_error_set(err, LS_E_NOTFOUND, "it is neither in a file nor in the journal");
}

static enum ls_rc read_log(const struct ls_ctl_node *n, struct ls_ctl_buf *text,
                           struct ls_error *err)
{
    LS_AUTO char *file = setting_of(n, "log_error", "log-error");
    LS_AUTO char *unsupervised = ls_setup_log_file("mariadb");

    if (file == NULL) {
        return ls_file_exists(unsupervised) ? read_tail(unsupervised, text, err)
                                            : read_journal(text, err);
    }
    LS_AUTO char *dir = n->variables != NULL ? ls_strdup(ls_ctl_variable(n, "datadir"))
                                             : ls_server_likely_datadir();
    LS_AUTO char *path = file[0] == '/' ? ls_strdup(file) : ls_ctl_format("%s/%s", dir, file);
    return read_tail(path, text, err);
}

/* Adds the end of the error log of a node on this machine, which may be stopped. */
static enum ls_rc report_logs_of_server(const struct ls_log_filter *f, const struct ls_ctl_node *n,
                                        struct ls_ctl_buf *out, struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    LS_TRY(read_log(n, &text, err));
    for (size_t i = 0; i < text.size; i++) {
        text.text[i] = (char)(text.text[i] == '\0' ? ' ' : text.text[i]);
    }
    if (text.size > 0) {
        ls_log_filter_lines(f, text.text, out);
    }
    return LS_OK;
}

/* ---- the tar format ---- */

/* Builds a compressed tar archive of small text files in memory. The format is POSIX ustar, in
 * gzip. */

#define BLOCK ((size_t)512)
#define GZIP_BITS (MAX_WBITS + 16)

struct header {
    char name[100], mode[8], user[8], group[8], size[12], time[12], sum[8], type, link[100];
    char magic[6], version[2], rest[247];
};
static_assert(sizeof(struct header) == BLOCK, "a header is one block");

static const char zeros[2 * BLOCK];

/* The name has fewer than 100 bytes. */
static void tarball_add(struct ls_ctl_buf *tar, const char *name, const char *text)
{
    struct header h = {.mode = "0000600",
                       .user = "0000000",
                       .group = "0000000",
                       .type = '0',
                       .magic = "ustar",
                       .version = {'0', '0'}};
    const size_t size = strlen(text);
    unsigned sum = 0;

    LS_ASSERT(strlen(name) < sizeof(h.name));
    memcpy(h.name, name, strlen(name));
    snprintf(h.size, sizeof(h.size), "%011o", (unsigned)size);
    snprintf(h.time, sizeof(h.time), "%011o", (unsigned)(ls_clock_wall_ms() / 1000));
    memset(h.sum, ' ', sizeof(h.sum));
    for (size_t i = 0; i < sizeof(h); i++) {
        sum += ((const unsigned char *)&h)[i];
    }
    snprintf(h.sum, sizeof(h.sum), "%06o", sum & 0777777);
    ls_ctl_buf_bytes(tar, &h, sizeof(h));
    ls_ctl_buf_bytes(tar, text, size);
    ls_ctl_buf_bytes(tar, zeros, (BLOCK - size % BLOCK) % BLOCK);
}

/* Returns the bytes for free(), or NULL. */
static unsigned char *compress_all(const struct ls_ctl_buf *tar, size_t *size)
{
    z_stream z = {.next_in = (unsigned char *)tar->text, .avail_in = (unsigned)tar->size};

    if (deflateInit2(&z, Z_DEFAULT_COMPRESSION, Z_DEFLATED, GZIP_BITS, MAX_MEM_LEVEL,
                     Z_DEFAULT_STRATEGY) != Z_OK) {
        return NULL;
    }
    z.avail_out = (unsigned)deflateBound(&z, tar->size);
    unsigned char *bytes = z.next_out = ls_alloc_raw(z.avail_out);
    if (deflate(&z, Z_FINISH) != Z_STREAM_END) {
        free(bytes);
        bytes = NULL;
    }
    *size = z.total_out;
    deflateEnd(&z);
    return bytes;
}

/* Ends the archive, and writes it to a new file that only its owner can read. A failure leaves no
 * file behind. */
static enum ls_rc tarball_write(struct ls_ctl_buf *tar, const char *path, struct ls_error *err)
{
    LS_AUTO_FD int fd = -1;
    size_t size = 0;

    ls_ctl_buf_bytes(tar, zeros, sizeof(zeros));
    LS_AUTO unsigned char *bytes = compress_all(tar, &size);
    if (bytes == NULL) {
        return ls_error_set(err, LS_E_IO, "it cannot be compressed");
    }
    LS_TRY(ls_folder_create_file(path, &fd, err));
    enum ls_rc rc = ls_file_write_at(fd, bytes, size, 0, path, err);
    rc = rc == LS_OK ? ls_file_sync_data(fd, path, err) : rc;
    if (rc != LS_OK) {
        (void)ls_file_unlink(path, NULL);
    }
    return rc;
}

/* ---- what may be copied ---- */

/* The settings that are text, and hold no secret. Each list has a blank at both ends. */
static const char safe_variables[] =
    " basedir bind_address character_set_server collation_server datadir default_storage_engine "
    "enforce_storage_engine hostname innodb_data_file_path innodb_log_group_home_dir "
    "log_bin_basename "
    "log_error plugin_dir socket ssl_ca ssl_cert system_time_zone time_zone tmpdir version "
    "version_comment version_compile_machine version_source_revision version_ssl_library "
    "wsrep_cluster_address wsrep_cluster_name wsrep_data_home_dir wsrep_node_address "
    "wsrep_node_incoming_address wsrep_node_name wsrep_provider wsrep_sst_donor wsrep_sst_method "
    "wsrep_sst_receive_address ";
static const char safe_options[] =
    " base_dir base_host gcache.dir gmcast.listen_addr node.site socket.ssl_ca socket.ssl_cert "
    "socket.ssl_cipher ";
static const char conflict_fields[] =
    " id time_ms kind table index loser_node loser_connection loser_seqno loser_account "
    "loser_statement winner_node winner_connection winner_seqno winner_ddl winner_account "
    "winner_statement ";

static bool is_among(const char *word, const char *list)
{
    LS_AUTO char *padded = ls_ctl_format(" %s ", word);

    return strstr(list, padded) != NULL;
}

/* ---- a node's parts ---- */

/* Returns the names of the variables that are no text, as keys. A number can be a password too, so
 * it is the type that counts. A server with a full tmpdir cannot tell, so the next is asked. */
static json_t *read_typed(const struct ls_ctl_cluster *c)
{
    json_t *is_typed = json_object();

    for (size_t i = 0; i < c->count && json_object_size(is_typed) == 0; i++) {
        json_auto_t *rows = c->nodes[i]->mysql != NULL ? ls_ctl_rows(c->nodes[i], TYPED) : NULL;

        LS_EACH_JSON (row, rows) {
            json_object_set_new(is_typed, ls_ctl_json_get(row, "name"), json_true());
        }
    }
    return is_typed;
}

static json_t *settings_of(const struct ls_ctl_node *n, const json_t *is_typed)
{
    json_t *settings = json_object(), *value;
    const char *name;

    json_object_foreach(n->variables, name, value)
    {
        const bool is_safe = json_string_length(value) == 0 || is_among(name, safe_variables) ||
                             json_object_get(is_typed, name) != NULL;

        json_object_set_new(settings, name,
                            is_safe ? json_incref(value) : json_string(LS_PUBLIC_HIDDEN));
    }
    for (size_t i = 0; i < ls_provider_option_count; i++) {
        const struct ls_option_def *def = &ls_provider_option_defs[i];
        LS_AUTO char *text = ls_ctl_provider_option(n, def->name);

        if (text != NULL) {
            const bool is_safe =
                def->type != LS_OPT_STRING || text[0] == '\0' || is_among(def->name, safe_options);

            json_object_set_new(settings, def->name,
                                ls_ctl_json_text(is_safe ? text : LS_PUBLIC_HIDDEN));
        }
    }
    return settings;
}

/* The cluster's variables as an outsider sees them, and the server's counters. */
static json_t *status_of(struct ls_ctl_node *n)
{
    json_auto_t *rows = n->mysql != NULL ? ls_ctl_rows(n, "SHOW GLOBAL STATUS") : NULL;
    json_t *status = json_object(), *value;
    const char *name;

    json_object_foreach(n->status, name, value)
    {
        LS_AUTO char *text = ls_public_value(name, json_string_value(value));

        json_object_set_new(status, name, ls_ctl_json_text(text));
    }
    LS_EACH_JSON (row, rows) {
        const char *text = ls_ctl_json_get(row, "Value");

        name = ls_ctl_json_get(row, "Variable_name");
        if (text[strspn(text, "0123456789.")] == '\0' && strncasecmp(name, "wsrep_", 6) != 0 &&
            strncasecmp(name, "lockstep_", 9) != 0) {
            json_object_set_new(status, name, json_string(text));
        }
    }
    return status;
}

static json_t *conflicts_of(struct ls_ctl_node *n)
{
    json_t *rows = ls_diagnose_read_list(n, "", "conflict"), *value;
    const char *field;
    void *next;

    LS_EACH_JSON (row, rows) {
        json_object_foreach_safe(row, next, field, value)
        {
            if (!is_among(field, conflict_fields)) {
                json_object_del(row, field);
            }
        }
    }
    return rows;
}

/* A part that fails is left out. */
static void read_parts(struct ls_ctl_node *n, size_t index, void *all)
{
    json_t *parts = json_array_get(all, index);

    json_object_set_new(parts, "status.json", status_of(n));
    (void)json_object_set_new(parts, "conflicts.json", conflicts_of(n));
    (void)json_object_set_new(parts, "events.json", ls_diagnose_read_list(n, "", "event"));
}

/* ---- the archive ---- */

static void add_file(struct ls_ctl_buf *tar, const char *folder, const char *name, const char *text)
{
    LS_AUTO char *path = ls_ctl_format(TOP "%s%s", folder, name);

    tarball_add(tar, path, text);
}

static void add_json(struct ls_ctl_buf *tar, const char *folder, const char *name,
                     const json_t *value)
{
    LS_AUTO char *text = json_dumps(value, JSON_INDENT(1) | JSON_REAL_PRECISION(6));
    LS_AUTO char *lines = ls_ctl_format("%s\n", text != NULL ? text : "null");

    add_file(tar, folder, name, lines);
}

/* Two nodes can have one name, and a name can have any bytes. */
static char *folder_of(const struct ls_ctl_node *n, size_t index)
{
    char *folder = ls_ctl_format("%zu-%.40s/", index + 1, n->name);

    for (char *c = folder; c[1] != '\0'; c++) {
        *c = (char)(isalnum((unsigned char)*c) || *c == '-' || *c == '.' ? *c : '_');
    }
    return folder;
}

static void add_logs(struct ls_ctl_buf *tar, const char *folder, const struct ls_log_filter *filter,
                     const struct ls_ctl_node *n, const json_t *answer)
{
    LS_AUTO_BUF struct ls_ctl_buf own = {}, server = {};
    struct ls_error err;

    report_logs_of_provider(filter, answer, &own);
    if (own.size > 0) {
        add_file(tar, folder, "lockstep.log", own.text);
    } else if (n->mysql != NULL) {
        ls_ctl_warn("The report lacks the log of %s, which needs the SUPER privilege, and this "
                    "release's provider and status plugin",
                    n->name);
    }
    if (!ls_ctl_is_local(n)) {
        return;
    }
    if (report_logs_of_server(filter, n, &server, &err) == LS_OK) {
        add_file(tar, folder, "error.log", ls_ctl_buf_text(&server));
    } else {
        ls_ctl_warn("The report lacks the error log of %s: %s", n->name, err.text);
    }
}

/* The text of a node's wait may quote an error, and that a row. status.json has its safe part. */
static json_t *summary_of(const json_t *diagnosis)
{
    json_t *summary = json_deep_copy(diagnosis);

    LS_EACH_JSON (node, json_object_get(summary, "nodes")) {
        json_object_del(node, "waits");
    }
    json_object_set_new(summary, "lockstepctl", json_string(LS_VERSION));
    json_object_set_new(summary, "time_ms", json_integer(ls_clock_wall_ms()));
    return summary;
}

enum ls_rc ls_report_write(const char *path, struct ls_ctl_cluster *c, const json_t *answers,
                           const json_t *diagnosis, struct ls_error *err)
{
    LS_AUTO_BY(ls_log_filter_free) struct ls_log_filter *filter = report_logs_filter(c);
    json_auto_t *summary = summary_of(diagnosis), *all = json_array(), *is_typed = read_typed(c);
    LS_AUTO_BUF struct ls_ctl_buf tar = {};

    LS_EACH_NODE (n, c) {
        json_array_append_new(all, n->mysql == NULL && n->status != NULL
                                       ? json_pack("{s:o}", "status.json", status_of(n))
                                       : json_object());
    }
    ls_ctl_cluster_each(c, read_parts, all);
    add_json(&tar, "", "diagnosis.json", summary);
    LS_EACH_NODE (n, c) {
        LS_AUTO char *folder = folder_of(n, n_index);
        const char *name;
        json_t *part;

        json_object_foreach(json_array_get(all, n_index), name, part)
        {
            add_json(&tar, folder, name, part);
        }
        if (n->variables != NULL) {
            json_auto_t *settings = settings_of(n, is_typed);

            add_json(&tar, folder, "settings.json", settings);
        }
        add_logs(&tar, folder, filter, n, json_array_get(answers, n_index));
    }
    return tarball_write(&tar, path, err);
}
