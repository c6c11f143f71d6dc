/* Reads PEM files for the tls commands. */
#include "plugin/ctl/host/tls_files.h"

#include "plugin/ctl/cli/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

constexpr size_t PEM_MAX_BYTES = 1 << 20;
constexpr int DAY_S = 86'400;

char *ls_ctl_tls_read(const char *dir, const char *name, struct ls_error *err)
{
    LS_AUTO char *path =
        dir != NULL ? ls_ctl_format("%s/%s", dir, name) : ls_ctl_format("%s", name);
    char *text = NULL;
    size_t size;
    enum ls_rc rc = ls_file_read_small(path, PEM_MAX_BYTES, &text, &size, err);

    return rc == LS_OK ? text : NULL;
}

bool ls_ctl_tls_exists(const char *dir, const char *name)
{
    LS_AUTO char *path = ls_ctl_format("%s/%s", dir, name);

    return ls_file_exists(path);
}

int64_t ls_ctl_tls_days_until(int64_t unix_s)
{
    int64_t left_s = unix_s - ls_clock_wall_ms() / 1000;

    return left_s >= 0 ? left_s / DAY_S : left_s / DAY_S - 1;
}
