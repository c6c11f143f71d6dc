/* See server_facts.h. */
#include "plugin/ctl/cli/server_facts.h"

#include "plugin/ctl/cli/option_file.h"
#include "wsrep/os/file.h"
#include "wsrep/os/spawn.h"
#include "wsrep/os/thread.h"

#include <stdio.h>
#include <string.h>

/* ---- versions ---- */

#define MARK " Ver "

char *ls_server_version_in(const char *output)
{
    const char *at = strstr(output, MARK);

    if (at == NULL) {
        return NULL;
    }
    at += strlen(MARK);
    return ls_ctl_format("%.*s", (int)strcspn(at, " \n"), at);
}

void ls_server_series_of(const char *version, char *out, size_t size)
{
    size_t major = strspn(version, "0123456789");
    size_t length =
        version[major] == '.' ? major + 1 + strspn(version + major + 1, "0123456789") : 0;

    snprintf(out, size, "%.*s", (int)length, version);
}

long ls_server_series_number(const char *version)
{
    char *end;
    long major = strtol(version, &end, 10), minor = *end == '.' ? strtol(end + 1, NULL, 10) : -1;

    return major > 0 && major < 100 && minor >= 0 && minor < 100 ? major * 100 + minor : 0;
}

const char *ls_server_series(void)
{
    static const char *const programs[] = {"mariadbd", "/usr/sbin/mariadbd",
                                           "/usr/libexec/mariadbd", "mysqld"};
    static char series[16];
    static bool asked;

    for (size_t i = 0; !asked && i < sizeof(programs) / sizeof(programs[0]); i++) {
        const char *const argv[] = {programs[i], "--no-defaults", "--version", NULL};
        LS_AUTO char *out = NULL;
        LS_AUTO char *version =
            ls_capture(argv, &out, NULL) == LS_OK ? ls_server_version_in(out) : NULL;

        ls_server_series_of(version != NULL ? version : "", series, sizeof(series));
        asked = series[0] != '\0';
    }
    asked = true;
    return series;
}

/* ---- the installed server's files ---- */

/* Reads the table of variables at the end of `mariadbd --help --verbose`. */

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
