/* See server_settings.h. */
#include "plugin/ctl/archive/rebuild/server_settings.h"

#include "wsrep/os/file.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define OPTION_FILE_BYTES_MAX (1 << 20)

/* Regular expressions for the names of the variables that a restore does not take over. */
#define RESOURCES                                                                                  \
    "_size|buffer|cache|thread|open_files|large_pages|core_file|mmap|numa|aio$|_io_|flush|sync|"   \
    "doublewrite|write_through|atomic_writes|purge|undo|dir$|^optimizer_.*(cost|ratio)$"
#define REPLICATION "^wsrep|^lockstep|^rpl_|^replicate|slave|master|gtid|^server_id|^auto_increment"
#define CLIENTS                                                                                    \
    "port$|^net_|^tcp_|^tls_|secure_|^skip_|connect|packet$|^session_track|^redirect|"             \
    "^strict_password|^(character_set|collation)_(client|results|database)$|^autocommit|"          \
    "^completion_type|_asof$|^sql_quote"
#define LIMITS                                                                                     \
    "timeout|statement_time|mem_used|space_usage|read_only$|^sql_(safe_updates|select_limit|big)"
#define OPERATION                                                                                  \
    "log|audit|debug|^performance_schema|^profiling|^event_scheduler|_now$|shutdown|recover|"      \
    "key_management"
/* These count although they match, or are global text, which can be a path, a host or a secret. */
#define KEPT                                                                                       \
    "token_size$|^aria_block_size$|^slave_type_conversions$|stopword_table$|^ft_boolean_syntax$"

static json_t *read_variables(struct ls_ctl_node *n)
{
    return ls_ctl_rows(
        n,
        "SELECT LOWER(VARIABLE_NAME) AS name, GLOBAL_VALUE AS value,"
        " NUMERIC_MIN_VALUE IS NOT NULL AS is_number,"
        " COMMAND_LINE_ARGUMENT IS NOT NULL AND NOT GLOBAL_VALUE <=> DEFAULT_VALUE AS is_option"
        " FROM information_schema.SYSTEM_VARIABLES WHERE VARIABLE_SCOPE <> 'SESSION ONLY'"
        " AND (READ_ONLY = 'NO' OR COMMAND_LINE_ARGUMENT IS NOT NULL)"
        " AND (LOWER(VARIABLE_NAME) REGEXP '%s' OR LOWER(VARIABLE_NAME) NOT REGEXP '%s'"
        " AND (VARIABLE_TYPE <> 'VARCHAR' OR VARIABLE_SCOPE = 'SESSION')) ORDER BY 1",
        KEPT, RESOURCES "|" REPLICATION "|" CLIENTS "|" LIMITS "|" OPERATION);
}

/* mariabackup records the plugins for encryption and compression. */
enum ls_rc ls_settings_record(struct ls_ctl_node *n, json_t *record, struct ls_error *err)
{
    /* The server has options for these, but does not list them as such. */
    static const char *const unlisted[] = {"character_set_collations", "character_set_server",
                                           "collation_server", "default_storage_engine",
                                           "lc_time_names"};
    json_auto_t *rows = read_variables(n);
    json_t *row;
    json_t *plugins =
        rows == NULL
            ? NULL
            : ls_ctl_rows(
                  n, "SELECT PLUGIN_NAME AS name, PLUGIN_LIBRARY AS library FROM "
                     "information_schema.PLUGINS"
                     " WHERE PLUGIN_STATUS = 'ACTIVE' AND PLUGIN_LIBRARY IS NOT NULL AND "
                     "PLUGIN_TYPE NOT IN"
                     " ('AUDIT', 'DAEMON', 'ENCRYPTION', 'INFORMATION SCHEMA', 'REPLICATION')");
    size_t i;

    if (plugins == NULL) {
        return ls_error_set(err, LS_E_IO, "cannot read the server's settings: %.400s", n->error);
    }
    json_t *variables = json_object(), *settings = json_object();
    json_array_foreach(rows, i, row)
    {
        json_t *value = json_object_get(row, "value");

        json_object_set(variables, ls_ctl_json_get(row, "name"), value);
        if (ls_ctl_json_number(row, "is_option", 0) != 0 && json_is_string(value)) {
            json_object_set(settings, ls_ctl_json_get(row, "name"), value);
        }
    }
    for (i = 0; i < sizeof(unlisted) / sizeof(unlisted[0]); i++) {
        json_object_set(settings, unlisted[i], json_object_get(variables, unlisted[i]));
    }
    json_object_set(settings, "default_time_zone", json_object_get(variables, "time_zone"));
    json_object_update_new(record, json_pack("{s:o, s:o, s:o}", "variables", variables, "settings",
                                             settings, "plugins", plugins));
    return LS_OK;
}

static bool option_names(const char *option, const char *variable)
{
    static const char *const prefixes[] = {"loose_", "skip_", "disable_", "enable_", "default_"};
    LS_AUTO char *name = ls_ctl_format("%.*s", (int)strcspn(option, "="), option);

    for (char *c = name; *c != '\0'; c++) {
        *c = *c == '-' ? '_' : (char)tolower((unsigned char)*c);
    }
    const char *rest = name + strspn(name, "_");
    bool same = strcmp(rest, variable) == 0;
    for (size_t i = 0; !same && i < sizeof(prefixes) / sizeof(prefixes[0]); i++) {
        rest += strncmp(rest, prefixes[i], strlen(prefixes[i])) == 0 ? strlen(prefixes[i]) : 0;
        same = strcmp(rest, variable) == 0;
    }
    return same;
}

static bool is_overridden(const struct ls_ctl_list *options, const char *variable)
{
    for (size_t i = 0; i < options->count; i++) {
        if (option_names(options->items[i], variable)) {
            return true;
        }
    }
    return false;
}

static void add_option(struct ls_ctl_buf *file, const char *name, const char *value)
{
    ls_ctl_buf_add(file, "loose-%s=\"", name);
    for (; *value != '\0'; value++) {
        ls_ctl_buf_add(file, "%s%c", strchr("\"\\\n", *value) != NULL ? "\\" : "",
                       *value == '\n' ? 'n' : *value);
    }
    ls_ctl_buf_add(file, "\"\n");
}

/* mariabackup has recorded the node's undo directory, which may be in use. */
enum ls_rc ls_settings_write(const json_t *record, const struct ls_ctl_list *options,
                             const char *datadir, struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s/backup-my.cnf", datadir), *text = NULL;
    LS_AUTO_BUF struct ls_ctl_buf file = {0};
    const char *name;
    json_t *value;
    size_t size, i;
    enum ls_rc rc = ls_file_read_small(path, OPTION_FILE_BYTES_MAX, &text, &size, err);

    ls_ctl_buf_add(&file, "%s\n# Added by lockstepctl restore\n[mysqld]\ninnodb_undo_directory=.\n",
                   rc == LS_OK ? text : "");
    json_array_foreach(json_object_get(record, "plugins"), i, value)
    {
        ls_ctl_buf_add(&file, "plugin_load_add=%s=%s\n", ls_ctl_json_get(value, "name"),
                       ls_ctl_json_get(value, "library"));
    }
    json_object_foreach(json_object_get(record, "settings"), name, value)
    {
        if (json_is_string(value) && !is_overridden(options, name)) {
            add_option(&file, name, json_string_value(value));
        }
    }
    rc = rc != LS_OK ? rc : ls_file_replace(path, file.text, file.size, err);
    return rc;
}

/* The second comparison shows whether it has worked. */
static void set_variable(struct ls_ctl_node *n, const json_t *row, const char *value)
{
    const char *name = ls_ctl_json_get(row, "name");

    if (ls_ctl_json_number(row, "is_number", 0) != 0 &&
        value[strspn(value, "-.0123456789")] == '\0') {
        (void)ls_ctl_exec(n, "SET GLOBAL `%s` = %s", name, value);
    } else {
        (void)ls_ctl_exec(n, "SET GLOBAL `%s` = '%s'", name, value);
    }
}

static enum ls_rc compare(const json_t *variables, const struct ls_ctl_list *options,
                          struct ls_ctl_node *n, bool corrects, struct ls_error *err)
{
    json_auto_t *rows = read_variables(n);
    enum ls_rc rc = rows != NULL ? LS_OK : ls_error_set(err, LS_E_IO, "%.400s", n->error);

    for (size_t i = 0; rc == LS_OK && i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        const char *name = ls_ctl_json_get(row, "name"), *found = ls_ctl_json_get(row, "value");
        const char *wanted = ls_ctl_json_get(variables, name);

        if (json_object_get(variables, name) == NULL || strcmp(wanted, found) == 0 ||
            is_overridden(options, name)) {
            continue;
        }
        if (corrects) {
            set_variable(n, row, wanted);
        } else {
            rc =
                ls_error_set(err, LS_E_INVAL,
                             "the cluster ran with %s='%.100s', but this server keeps '%.100s'. To "
                             "accept another value, add --server-option loose-%s=VALUE",
                             name, wanted, found, name);
        }
    }
    return rc;
}

enum ls_rc ls_settings_apply(const json_t *record, const struct ls_ctl_list *options,
                             struct ls_ctl_node *n, struct ls_error *err)
{
    const json_t *variables = json_object_get(record, "variables");
    enum ls_rc rc = compare(variables, options, n, true, err);

    return rc != LS_OK ? rc : compare(variables, options, n, false, err);
}
