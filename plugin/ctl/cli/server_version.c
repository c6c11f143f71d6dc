/* See server_version.h. */
#include "plugin/ctl/cli/server_version.h"

#include "wsrep/os/spawn.h"

#include <stdio.h>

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
