/* Runs my_print_defaults as the scripts do. The server's own reader of option files cannot be
 * called again, because it resets the names of the files that the server was started with. */
#include "plugin/provider/mariadb/script_options.h"

#include "plugin/provider/mariadb/symbols.h"

#include "sst/transport/script.h"
#include "wsrep/os/capture.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

enum { FILE_OPTIONS = 3 };

static enum ls_rc print_groups(const char *first, const char *second, char **out,
                               struct ls_error *err)
{
    static const char *const names[FILE_OPTIONS] = {"defaults-file", "defaults-extra-file",
                                                    "defaults-group-suffix"};
    const char *const *values[FILE_OPTIONS] = {ls_symbols.defaults_file, ls_symbols.extra_file,
                                               ls_symbols.group_suffix};
    char options[FILE_OPTIONS][PATH_MAX + 32];
    const char *argv[FILE_OPTIONS + 4] = {"my_print_defaults"};
    size_t n = 1;

    for (size_t i = 0; i < FILE_OPTIONS; i++) {
        if (values[i] != NULL && *values[i] != NULL) {
            snprintf(options[i], sizeof(options[i]), "--%s=%s", names[i], *values[i]);
            argv[n++] = options[i];
        }
    }
    argv[n++] = first;
    argv[n] = second;
    return ls_capture(argv, out, err);
}

enum ls_rc ls_script_options_plain_methods(uint32_t *out, struct ls_error *err)
{
    char *server = NULL, *sst = NULL, *backup = NULL;

    *out = 0;
    if (ls_symbols.version == NULL) {
        return LS_OK; /* this process is no server, and has no scripts */
    }
    enum ls_rc rc = print_groups("--mysqld", NULL, &server, err);
    if (rc == LS_OK) {
        rc = print_groups("sst", NULL, &sst, err);
    }
    if (rc == LS_OK) {
        rc = print_groups("xtrabackup", "mariabackup", &backup, err);
    }
    if (rc == LS_OK) {
        *out = ls_script_plain_methods(
            &(struct ls_script_options){server, sst, backup, ls_script_finds_stunnel()});
    }
    free(server);
    free(sst);
    free(backup);
    return rc;
}
