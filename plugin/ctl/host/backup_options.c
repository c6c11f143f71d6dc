/* With --print-param it reads its options, and touches neither the server nor the data. */
#include "plugin/ctl/host/backup_options.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/host/argv.h"
#include "plugin/ctl/os/child.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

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

char *ls_backup_options_complaint(const char *program, const char *socket)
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
