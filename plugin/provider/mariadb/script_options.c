/* Runs my_print_defaults as the scripts do. The server's own reader of option files cannot be
 * called again, because it resets the names of the files that the server was started with. */
#include "plugin/provider/mariadb/script_options.h"

#include "plugin/provider/mariadb/symbols.h"

#include "sst/transport/script.h"
#include "wsrep/os/capture.h"
#include "wsrep/os/process.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { FILE_OPTIONS = 3 };

static enum ls_rc print_group(const char *group, char **out, struct ls_error *err)
{
    static const char *const names[FILE_OPTIONS] = {"defaults-file", "defaults-extra-file",
                                                    "defaults-group-suffix"};
    const char *const *values[FILE_OPTIONS] = {ls_symbols.defaults_file, ls_symbols.extra_file,
                                               ls_symbols.group_suffix};
    char options[FILE_OPTIONS][PATH_MAX + 32];
    const char *argv[FILE_OPTIONS + 3] = {"my_print_defaults"};
    size_t n = 1;

    for (size_t i = 0; i < FILE_OPTIONS; i++) {
        if (values[i] != NULL && *values[i] != NULL) {
            snprintf(options[i], sizeof(options[i]), "--%s=%s", names[i], *values[i]);
            argv[n++] = options[i];
        }
    }
    argv[n] = group;
    return ls_capture(argv, out, err);
}

enum ls_rc ls_script_options_plain_methods(uint32_t *out, struct ls_error *err)
{
    char *server = NULL, *sst = NULL, *xtrabackup = NULL, *mariabackup = NULL;

    *out = 0;
    if (ls_symbols.version == NULL) {
        return LS_OK; /* this process is no server, and has no scripts */
    }
    enum ls_rc rc = print_group("--mysqld", &server, err);
    if (rc == LS_OK) {
        rc = print_group("sst", &sst, err);
    }
    if (rc == LS_OK) {
        rc = print_group("xtrabackup", &xtrabackup, err);
    }
    if (rc == LS_OK) {
        rc = print_group("mariabackup", &mariabackup, err);
    }
    if (rc == LS_OK) {
        *out = ls_script_plain_methods(&(struct ls_script_options){
            server, sst, xtrabackup, mariabackup, ls_script_finds_stunnel()});
    }
    free(server);
    free(sst);
    free(xtrabackup);
    free(mariabackup);
    return rc;
}

/* Changes the text. */
static bool names_any(char *text, const char *const *names)
{
    bool found = false;

    for (char *c = text; (c = strchr(c, '_')) != NULL; c++) {
        *c = '-';
    }
    for (; *names != NULL; names++) {
        found = found || strcasestr(text, *names) != NULL;
    }
    return found;
}

bool ls_script_options_may_set(const char *const *names)
{
    char *server = NULL, **args = NULL;
    size_t count = 0;
    bool found = print_group("--mysqld", &server, NULL) != LS_OK || names_any(server, names) ||
                 !ls_process_arguments(&args, &count);

    for (size_t i = 0; !found && i < count; i++) {
        found = names_any(args[i], names);
    }
    if (args != NULL) {
        ls_process_arguments_free(args);
    }
    free(server);
    return found;
}
