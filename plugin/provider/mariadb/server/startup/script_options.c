/* Runs my_print_defaults as the scripts do. The server's own reader of option files cannot be
 * called again, because it resets the names of the files that the server was started with. */
#include "plugin/provider/mariadb/server/startup/script_options.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "sst/transport/script.h"
#include "wsrep/base/scope.h"
#include "wsrep/os/process.h"
#include "wsrep/os/spawn.h"

#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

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
    LS_AUTO char *server = NULL;
    LS_AUTO char *sst = NULL;
    LS_AUTO char *xtrabackup = NULL;
    LS_AUTO char *mariabackup = NULL;

    *out = 0;
    if (ls_symbols.version == NULL) {
        return LS_OK; /* this process is no server, and has no scripts */
    }
    LS_TRY(print_group("--mysqld", &server, err));
    LS_TRY(print_group("sst", &sst, err));
    LS_TRY(print_group("xtrabackup", &xtrabackup, err));
    LS_TRY(print_group("mariabackup", &mariabackup, err));
    *out = ls_script_plain_methods(&(struct ls_script_options){server, sst, xtrabackup, mariabackup,
                                                               ls_script_finds_stunnel()});
    return LS_OK;
}

enum ls_rc ls_script_options_source_port(uint16_t *out, struct ls_error *err)
{
    LS_AUTO char *sst = NULL;

    *out = 0;
    if (ls_symbols.version != NULL) {
        LS_TRY(print_group("sst", &sst, err));
        *out = sst != NULL ? ls_script_source_port(sst) : 0;
    }
    return LS_OK;
}

static void normalize_names(char *text)
{
    bool in_name = true;

    for (char *c = text; *c != '\0'; c++) {
        in_name = *c == '\n' || (in_name && *c != '=');
        if (in_name) {
            *c = (char)(*c == '_' ? '-' : tolower((unsigned char)*c));
        }
    }
}

char *ls_script_options_of_server(void)
{
    char *text = NULL, *sst = NULL, **args = NULL;
    size_t count = 0;

    if (print_group("--mysqld", &text, NULL) != LS_OK || print_group("sst", &sst, NULL) != LS_OK ||
        !ls_process_arguments(&args, &count)) {
        free(text);
        free(sst);
        return NULL;
    }
    for (size_t i = 0; text != NULL && i <= count; i++) {
        char *longer;
        bool ok = asprintf(&longer, "%s\n%s", text, i < count ? args[i] : sst) >= 0;
        free(text);
        text = ok ? longer : NULL;
    }
    ls_process_arguments_free(args);
    free(sst);
    if (text != NULL) {
        normalize_names(text);
    }
    return text;
}

char *ls_script_options_in_files(void)
{
    char *text = NULL;

    return print_group("--mysqld", &text, NULL) == LS_OK ? text : NULL;
}
