/* See logs.h. */
#include "plugin/ctl/cmd/diagnose/logs.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/server_paths.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/os/child.h"
#include "plugin/ctl/os/host.h"
#include "plugin/ctl/os/terminal.h"
#include "wsrep/base/alloc.h"

#include <string.h>

#define TAIL_BYTES ((size_t)256 << 10)
#define JOURNAL_MS 10000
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

struct ls_log_filter *ls_report_logs_filter(const struct ls_ctl_cluster *c)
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

void ls_report_logs_of_provider(const struct ls_log_filter *f, const json_t *answer,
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

enum ls_rc ls_report_logs_of_server(const struct ls_log_filter *f, const struct ls_ctl_node *n,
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
