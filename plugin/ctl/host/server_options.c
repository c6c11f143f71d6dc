/* Runs `mariadbd --help --verbose`. */
#include "plugin/ctl/host/server_options.h"

#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/host/argv.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/os/host.h"
#include "plugin/settings/server_help.h"
#include "wsrep/os/machine.h"
#include "wsrep/os/spawn.h"

#include <stdlib.h>
#include <string.h>

#define FILES_HEADING "following files in the given order:\n"
#define FAILURE "\nlockstepctl: it has failed\n"
#define NO_DATA "--datadir=/nonexistent"

/* Its warnings are for a real start, and must neither be shown nor mix with the help. */
static const char script[] =
    "exec 3>&1; errors=$(\"$@\" 2>&1 >&3) || printf '%s%s' \"$0\" \"$errors\"";

/* For free(); NULL if there is no server. Any argument may be NULL. With a binary log, the server
 * would create its index, as root. */
static char *ask_with(const char *files, const char *suffix, const char *datadir,
                      const char *const *more)
{
    LS_AUTO char *program = ls_host_find_program("mariadbd");
    LS_AUTO_BY(ls_argv_free) struct ls_argv argv = {};
    char *text = NULL;
    /* The image's entrypoint gives the address as an argument. Even --help fails without one. */
    const char *address = ls_machine_is_container() ? "--wsrep-cluster-address=gcomm://" : NULL;
    const char *const given[] = {files,   suffix, "--help", "--verbose", "--skip-log-bin",
                                 datadir, address};

    if (program == NULL) {
        return NULL;
    }
    ls_argv_add_all(&argv, (const char *[]){"sh", "-c", script, FAILURE, program, NULL});
    for (size_t i = 0; i < sizeof(given) / sizeof(given[0]); i++) {
        ls_argv_add_all(&argv, (const char *[]){given[i], NULL});
    }
    if (more != NULL) {
        ls_argv_add_all(&argv, more);
    }
    (void)ls_capture(argv.items, &text, NULL);
    return text;
}

static char *ask(const char *files, const char *suffix, const char *datadir)
{
    return ask_with(files, suffix, datadir, NULL);
}

bool ls_setup_refuses_options(const char *const *options)
{
    LS_AUTO char *text = ask_with("--no-defaults", NULL, NO_DATA, options);

    return text != NULL && strstr(text, FAILURE) != NULL;
}

json_t *ls_setup_ask_files(void)
{
    LS_AUTO char *text = ask("--no-defaults", NULL, NO_DATA);
    char *at = text != NULL ? strstr(text, FILES_HEADING) : NULL;
    json_t *files = at != NULL ? json_array() : NULL;

    for (at = at != NULL ? at + strlen(FILES_HEADING) : NULL;
         at != NULL && *at != '\n' && *at != '\0';) {
        size_t size = strcspn(at, " \n");

        if (*at == '/') {
            json_array_append_new(files, json_stringn_nocheck(at, size));
        }
        at += size + (at[size] == ' ');
    }
    return files;
}

static void complain(const char *text, struct ls_error *err)
{
    const char *at = text != NULL ? strstr(text, FAILURE) : NULL;
    const char *error = at != NULL ? strstr(at, "[ERROR] ") : NULL;

    at = error != NULL ? error + strlen("[ERROR] ")
         : at != NULL  ? at + strlen(FAILURE)
                       : "mariadbd --help --verbose lists no options";
    (void)ls_error_set(
        err, LS_E_INVAL,
        "The server would not start again, and nothing was changed. Correct its option files: %.*s",
        (int)strcspn(at, "\n"), at);
}

/* The data directory is left alone unless it is needed: the options of plugins that were loaded by
 * INSTALL SONAME are unknown without it. */
json_t *ls_setup_ask_values(const char *group_suffix, struct ls_error *err)
{
    LS_AUTO char *files = ls_local_server_own_files();
    LS_AUTO char *suffix =
        group_suffix != NULL ? ls_ctl_format("--defaults-group-suffix=%s", group_suffix) : NULL;
    LS_AUTO char *text = ask(files, suffix, NO_DATA);

    if (text != NULL && strstr(text, FAILURE) != NULL) {
        free(text);
        text = ask(files, suffix, NULL);
    }
    json_t *values =
        text != NULL && strstr(text, FAILURE) == NULL ? ls_server_help_values(text) : NULL;

    if (values == NULL) {
        complain(text, err);
    }
    return values;
}
