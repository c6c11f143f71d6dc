/* See removed_settings.h. The switch has kept each old line as a comment. */
#include "plugin/ctl/cmd/migrate/removed_settings.h"

#include "gcomm/options/option_table.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/provider_edits.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

#define FILE_MAX (4 << 20)
#define COMMENT "# Before lockstepctl migrate: "
#define LOOSE "loose-"

static bool has_option(const char *options, const char *name)
{
    struct ls_option_pair pair;

    while (options != NULL && ls_options_next_pair(&options, &pair, NULL) == LS_OK) {
        if (strcmp(pair.name, name) == 0) {
            return true;
        }
    }
    return false;
}

static void check_options(const char *path, const char *former, const char *present)
{
    struct ls_option_pair pair;

    while (ls_options_next_pair(&former, &pair, NULL) == LS_OK) {
        if (ls_provider_option_is_own(pair.name) && !has_option(present, pair.name)) {
            ls_ctl_warn("The switch to Galera removed an option. To have it again, add '%s=%s' to "
                        "wsrep_provider_options in %s, and restart the server",
                        pair.name, pair.value, path);
        }
    }
}

/* The value in what follows a setting's name, without its quotes or comment. For free(). */
static char *value_in(const char *rest)
{
    rest += strspn(rest, " \t=");
    bool quoted = *rest == '"' || *rest == '\'';
    const char *ends = !quoted ? "#\r\n" : *rest == '"' ? "\"\r\n" : "'\r\n";

    return ls_ctl_format("%.*s", (int)strcspn(rest + quoted, ends), rest + quoted);
}

static void check_line(const char *path, const char *line)
{
    size_t size = strcspn(line, " \t=\r\n");
    LS_AUTO char *word = ls_ctl_format("%.*s", (int)size, line), *value = value_in(line + size);

    for (char *mark = word; (mark = strchr(mark, '_')) != NULL;) {
        *mark = '-';
    }
    const char *name = word + (strncmp(word, LOOSE, strlen(LOOSE)) == 0 ? strlen(LOOSE) : 0);
    LS_AUTO char *present = ls_ctl_server_setting(name);

    if (strcmp(name, "wsrep-provider-options") == 0) {
        check_options(path, value, present);
    } else if (present == NULL && ls_option_is_own_variable(name)) {
        ls_ctl_warn("The switch to Galera removed a setting. To have it again, add '%.*s' to "
                    "[mysqld] in %s, and restart the server%s",
                    (int)strcspn(line, "\r\n"), line, path,
                    strcmp(name, "lockstep-health-port") == 0
                        ? ". If lockstep-health has taken that port over, keep the daemon instead, "
                          "or first run 'systemctl disable --now lockstep-health'"
                        : "");
    }
}

static void note_file(const struct ls_ctl_setting *s, void *paths)
{
    json_object_set_new_nocheck(paths, s->path, json_true());
}

void ls_migrate_warn_of_removed(void)
{
    json_auto_t *paths = json_object();

    (void)ls_ctl_option_files_read(note_file, paths, NULL); /* main() has reported errors */
    for (void *i = json_object_iter(paths); i != NULL; i = json_object_iter_next(paths, i)) {
        const char *path = json_object_iter_key(i);
        LS_AUTO char *text = NULL;
        size_t size;

        if (ls_file_read_small(path, FILE_MAX, &text, &size, NULL) == LS_OK) {
            for (const char *at = text; (at = strstr(at, COMMENT)) != NULL;) {
                at += strlen(COMMENT);
                check_line(path, at + strspn(at, " \t"));
            }
        }
    }
}
