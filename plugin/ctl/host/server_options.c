/* Parses the output of `mariadbd --help --verbose`. */
#include "plugin/ctl/host/server_options.h"

#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/base/text.h"
#include "wsrep/os/capture.h"
#include "wsrep/os/machine.h"

#include <stdlib.h>
#include <string.h>

#define FILES_HEADING "following files in the given order:\n"
#define VALUES_HEADING "\nVariables (--variable-name=value)\n"
#define FAILURE "\nlockstepctl: it has failed\n"
#define NO_DATA "--datadir=/nonexistent"

/* Its warnings are for a real start, and must neither be shown nor mix with the help. */
static const char script[] =
    "exec 3>&1; errors=$(\"$@\" 2>&1 >&3) || printf '%s%s' \"$0\" \"$errors\"";

/* For free(); NULL if there is no server. Any argument may be NULL. With a binary log, the server
 * would create its index, as root. */
static char *ask(const char *files, const char *suffix, const char *datadir)
{
    LS_AUTO char *program = ls_host_find_program("mariadbd");
    char *text = NULL;
    /* The image's entrypoint gives the address as an argument. Even --help fails without one. */
    const char *address = ls_machine_is_container() ? "--wsrep-cluster-address=gcomm://" : NULL;
    const char *const given[] = {files,   suffix, "--help", "--verbose", "--skip-log-bin",
                                 datadir, address};
    const char *argv[13] = {"sh", "-c", script, FAILURE, program};
    size_t count = 5;

    for (size_t i = 0; i < sizeof(given) / sizeof(given[0]); i++) {
        if (given[i] != NULL) {
            argv[count++] = given[i];
        }
    }
    if (program != NULL) {
        (void)ls_capture(argv, &text, NULL);
    }
    return text;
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

/* MariaDB 11 lists wsrep-provider twice, in either order: as a setting, and as a plugin's switch.
 */
static bool is_plugin_switch(const char *value)
{
    return strcmp(value, "ON") == 0 || strcmp(value, "OFF") == 0 ||
           strncmp(value, "FORCE", strlen("FORCE")) == 0;
}

static json_t *parse_values(char *cursor)
{
    json_t *values = json_object();
    char *line;

    while ((line = ls_text_next_line(&cursor)) != NULL && line[0] != '-') {
    }
    while ((line = ls_text_next_line(&cursor)) != NULL && line[0] != '\0') {
        char *end = line + strcspn(line, " "), *value = end + strspn(end, " ");

        *end = '\0';
        if (json_object_get(values, line) != NULL && is_plugin_switch(value)) {
            continue;
        }
        json_object_set_new_nocheck(
            values, line,
            json_string_nocheck(strcmp(value, "(No default value)") == 0 ? "" : value));
    }
    return values;
}

static void complain(const char *text, struct ls_error *err)
{
    const char *at = text != NULL ? strstr(text, FAILURE) : NULL;
    const char *error = at != NULL ? strstr(at, "[ERROR] ") : NULL;

    at = error != NULL ? error + strlen("[ERROR] ")
         : at != NULL  ? at + strlen(FAILURE)
                       : "mariadbd --help --verbose lists no options";
    ls_error_set(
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
    char *list =
        text != NULL && strstr(text, FAILURE) == NULL ? strstr(text, VALUES_HEADING) : NULL;
    json_t *values = list != NULL ? parse_values(list) : NULL;

    if (values == NULL) {
        complain(text, err);
    }
    return values;
}
