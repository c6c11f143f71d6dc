/* Reads the table of variables at the end of `mariadbd --help --verbose`. */
#include "plugin/ctl/cli/server_paths.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/text.h"
#include "wsrep/os/file.h"
#include "wsrep/os/spawn.h"
#include "wsrep/os/thread.h"

#include <string.h>

#define OLDER_DATADIR "/var/lib/mysql"
#define NEWER_DATADIR "/var/lib/mariadb"

/* Without --skip-grant-tables, some releases open mysql.plugin beside a running server. */
static const char *built_in_values(void)
{
    static const char script[] =
        "PATH=$PATH:/usr/sbin:/usr/libexec; "
        "exec \"$(command -v mariadbd || echo mysqld)\" --no-defaults --skip-grant-tables "
        "${1:+\"--basedir=$1\"} --help --verbose </dev/null 2>/dev/null";
    static ls_mutex lock = LS_MUTEX_STATIC;
    static char *output;

    ls_mutex_lock(&lock);
    if (output == NULL) {
        LS_AUTO char *base = ls_ctl_server_setting("basedir");
        const char *const argv[] = {"/bin/sh", "-c", script, "sh", base, NULL};

        if (ls_capture(argv, &output, NULL) != LS_OK) {
            output = ls_ctl_format("%s", "");
        }
    }
    ls_mutex_unlock(&lock);
    return output;
}

static char *built_in_path(const char *name)
{
    LS_AUTO char *mark = ls_ctl_format("\n%s  ", name);
    const char *at = strstr(built_in_values(), mark);

    if (at == NULL) {
        return NULL;
    }
    at += strlen(mark);
    at += strspn(at, " ");
    size_t size = strcspn(at, "\n");
    size -= size > 1 && at[size - 1] == '/';
    return at[0] == '/' ? ls_ctl_format("%.*s", (int)size, at) : NULL;
}

char *ls_server_path(const char *name)
{
    char *path = ls_ctl_server_setting(name);

    return path != NULL ? path : built_in_path(name);
}

static char *usual_datadir(void)
{
    const bool is_newer = ls_file_exists(NEWER_DATADIR) && !ls_file_exists(OLDER_DATADIR);

    return ls_ctl_format("%s", is_newer ? NEWER_DATADIR : OLDER_DATADIR);
}

char *ls_server_datadir(void)
{
    char *dir = ls_server_path("datadir");

    return dir != NULL ? dir : usual_datadir();
}

char *ls_server_likely_datadir(void)
{
    const bool has_both = ls_file_exists(NEWER_DATADIR) && ls_file_exists(OLDER_DATADIR);
    char *dir = has_both ? ls_server_path("datadir") : ls_ctl_server_setting("datadir");

    return dir != NULL ? dir : usual_datadir();
}
