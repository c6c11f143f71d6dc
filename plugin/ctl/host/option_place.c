/* See option_place.h. */
#include "plugin/ctl/host/option_place.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/host/server_options.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

/* Debian numbers its files, and leaves higher numbers to the operator. Elsewhere a number would
 * sort before the distribution's galera.cnf, which turns wsrep off. */
#define NUMBERED_DIR "/etc/mysql/mariadb.conf.d"
#define NUMBERED_NAME "62-lockstep-node.cnf"
#define OTHER_DIR "/etc/my.cnf.d"
#define LAST_NAME "zz-lockstep-node.cnf"

static struct {
    char *path, *lacking;
    char *dir; /* for a new file */
} place;

static void look_in(const char *dir)
{
    static const char *const names[] = {NUMBERED_NAME, LAST_NAME};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]) && place.path == NULL; i++) {
        LS_AUTO char *path = ls_ctl_format("%s/%s", dir, names[i]);

        place.path = ls_file_exists(path) ? ls_ctl_format("%s", path) : NULL;
    }
}

static void note_dir(const char *dir, void *ctx)
{
    size_t size = strlen(dir);

    while (size > 1 && dir[size - 1] == '/') {
        size--;
    }
    free(place.dir);
    place.dir = ls_ctl_format("%.*s", (int)size, dir);
    look_in(place.dir);
}

static void find(void)
{
    json_auto_t *files = ls_setup_ask_files();
    const char *first = NULL;

    LS_EACH_JSON (item, files) {
        const char *file = json_string_value(item);

        first = first == NULL || (!ls_file_exists(first) && ls_file_exists(file)) ? file : first;
        ls_ctl_option_file_dirs(file, note_dir, NULL);
    }
    if (place.dir == NULL) {
        place.lacking = first != NULL ? ls_ctl_format("%s", first) : NULL;
        look_in(NUMBERED_DIR);
        look_in(OTHER_DIR);
        note_dir(first != NULL && strcmp(first, "/etc/my.cnf") == 0 ? OTHER_DIR : NUMBERED_DIR,
                 NULL);
    }
    if (place.path == NULL) {
        place.path = ls_ctl_format(
            "%s/%s", place.dir, strcmp(place.dir, NUMBERED_DIR) == 0 ? NUMBERED_NAME : LAST_NAME);
    }
}

const char *ls_setup_settings_path(void)
{
    if (place.path == NULL) {
        find();
    }
    return place.path;
}

const char *ls_setup_place_lacking(void)
{
    (void)ls_setup_settings_path();
    return place.lacking;
}

void ls_setup_place_last(void)
{
    if (!ls_file_exists(ls_setup_settings_path())) {
        free(place.path);
        place.path = ls_ctl_format("%s/" LAST_NAME, place.dir);
    }
}
