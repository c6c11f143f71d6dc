/* See unpatched_settings.h. */
#include "plugin/ctl/host/unpatched_settings.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/server_version.h"
#include "plugin/ctl/host/option_edits.h"
#include "plugin/ctl/host/service.h"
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

static void add_settings(struct ls_ctl_buf *b)
{
    LS_AUTO char *binlog = ls_ctl_server_setting("log-bin");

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
}

bool ls_unpatched_add_settings(struct ls_ctl_buf *b)
{
    LS_AUTO char *option = ls_ctl_provider_setting("server.patches");
    const bool is_likely = ls_unpatched_is_likely(
        ls_server_series(), is_no(option) || is_yes(option) ? option : getenv(LS_PATCHES_VARIABLE));

    if (is_likely) {
        add_settings(b);
    }
    return is_likely;
}

/* The file of a node that was expected to have patches has this line in their place. */
static char *replace_flush(const struct ls_option_line *l, void *is_replaced)
{
    static const char name[] = "innodb_flush_log_at_trx_commit";
    struct ls_ctl_buf b = {};

    if (strncmp(l->text, name, strlen(name)) == 0) {
        add_settings(&b);
        *(bool *)is_replaced = true;
    }
    return b.text;
}

enum ls_rc ls_unpatched_settle(struct ls_ctl_node *n, struct ls_error *err)
{
    bool is_replaced = false;

    if (!ls_ctl_status_is(n, "lockstep_server_needs", LS_NEEDS_BINLOG)) {
        return LS_OK;
    }
    LS_TRY(ls_option_file_rewrite(ls_setup_settings_path(), replace_flush, &is_replaced, err));
    if (!is_replaced) {
        return LS_OK;
    }
    ls_ctl_say(LS_CTL_WARN,
               "Lockstep's patches do not fit this build of MariaDB (%s). Restarting it with a "
               "binary log, which it needs without them.",
               ls_ctl_status(n, "lockstep_server_missing"));
    ls_ctl_disconnect(n);
    LS_TRY(ls_local_server_stop(err));
    return ls_local_server_start(n, err);
}
