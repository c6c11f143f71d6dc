/* See unpatched_settings.h. */
#include "plugin/ctl/host/unpatched_settings.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/server_version.h"
#include "plugin/records/needed_settings.h"
#include "plugin/records/patches_variable.h"
#include "plugin/records/tested_series.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define LINE "%-32s = %s\n"

static bool is_among(const char *value, const char *const *words)
{
    while (value != NULL && *words != NULL && strcasecmp(value, *words) != 0) {
        words++;
    }
    return value != NULL && *words != NULL;
}

static bool is_no(const char *value)
{
    return is_among(value, (const char *[]){"no", "off", "false", "0", NULL});
}

static bool is_yes(const char *value)
{
    return is_among(value, (const char *[]){"yes", "on", "true", "1", NULL});
}

bool ls_unpatched_is_likely(const char *version, const char *option)
{
    const long series = ls_server_series_number(version);

    return is_no(option) || (!is_yes(option) && series != 0 && !ls_series_is_tested(series));
}

static bool encrypts_tables(void)
{
    LS_AUTO char *tables = ls_ctl_server_setting("innodb-encrypt-tables");
    LS_AUTO char *log = ls_ctl_server_setting("innodb-encrypt-log");

    return (tables != NULL && !is_no(tables)) || (log != NULL && !is_no(log));
}

static void add_binlog(struct ls_ctl_buf *b)
{
    char lines[] = LS_NEEDED_BINLOG_LINES, *rest = lines;

    for (char *line; (line = strsep(&rest, " ")) != NULL;) {
        const char *name = strsep(&line, "=");

        if (strcmp(name, "log_bin_trust_function_creators") != 0) { /* any node gets that */
            ls_ctl_buf_add(b, LINE, name, line);
        }
    }
    if (encrypts_tables()) {
        ls_ctl_buf_add(b, LINE, "encrypt_binlog", "ON");
    }
}

bool ls_unpatched_add_settings(struct ls_ctl_buf *b)
{
    LS_AUTO char *option = ls_ctl_provider_setting("server.patches");
    LS_AUTO char *binlog = ls_ctl_server_setting("log-bin");

    if (!ls_unpatched_is_likely(ls_server_series(), is_no(option) || is_yes(option)
                                                        ? option
                                                        : getenv(LS_PATCHES_VARIABLE))) {
        return false;
    }
    ls_ctl_buf_add(b, "\n# A server without patches needs a binary log to take rows back on all "
                      "nodes.\n");
    if (binlog == NULL) {
        add_binlog(b);
    } else {
        ls_ctl_buf_add(b, LINE, "innodb_flush_log_at_trx_commit", "1");
    }
    ls_ctl_buf_add(b, LINE, LS_NEEDS_NO_RETRY, "0");
    ls_ctl_buf_add(b, LINE, "maximum_" LS_NEEDS_NO_RETRY, "0");
    ls_ctl_buf_add(b, LINE, "maximum_wsrep_OSU_method", "TOI"); /* any account could choose RSU */
    return true;
}
