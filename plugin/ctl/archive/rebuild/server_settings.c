/* See server_settings.h. */
#include "plugin/ctl/archive/rebuild/server_settings.h"

#include "plugin/ctl/cli/option_file.h"
#include "wsrep/base/options.h"
#include "wsrep/os/file.h"

#include <ctype.h>
#include <inttypes.h>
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
    "token_size$|^aria_block_size$|stopword_table$|^ft_boolean_syntax$|"                           \
    "^skip_name_resolve$|^secure_auth$|^(histogram|max_heap_table|myisam_(block|data_pointer))_"   \
    "size$|"                                                                                       \
    "^slave_(type_conversions|(ddl_)?exec_mode|run_triggers_for_rbr|skip_errors)$|"                \
    "^wsrep_(mode|gtid_mode|ignore_apply_errors|slave_[fu]k_checks)$"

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

/* A node with one applier has never relied on keys alone to order its write-sets. */
static void record_appliers(const struct ls_ctl_node *n, json_t *record)
{
    LS_AUTO char *option = ls_ctl_provider_option(n, "cert.optimistic_pa");
    LS_AUTO char *grouping = ls_ctl_provider_option(n, "apply.groups");
    json_int_t threads = ls_ctl_json_number(n->variables, "wsrep_slave_threads", 1);
    bool optimistic = false, groups = true;

    if (threads > 1 && option != NULL) {
        (void)ls_option_parse_bool(option, &optimistic);
    }
    if (grouping != NULL) {
        (void)ls_option_parse_bool(grouping, &groups);
    }
    json_object_update_new(record,
                           json_pack("{s:I, s:b, s:b}", "appliers", threads, "optimistic_pa",
                                     optimistic, "applies_singly", !groups));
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
    json_object_set_new(record, "gtid_domain",
                        json_integer(ls_ctl_json_number(n->variables, "wsrep_gtid_domain_id", 0)));
    record_appliers(n, record);
    return LS_OK;
}

char *ls_settings_gtid_domain(const json_t *record)
{
    LS_AUTO char *mode = ls_ctl_server_setting("wsrep-gtid-mode");
    char *domain = ls_ctl_server_setting("wsrep-gtid-domain-id");
    int64_t otherwise = mode != NULL ? 0 : ls_ctl_json_number(record, "gtid_domain", 0);

    return domain != NULL ? domain : ls_ctl_format("%" PRId64, otherwise);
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
    LS_AUTO_BUF struct ls_ctl_buf file = {};
    const char *name;
    json_t *value;
    size_t size, i;

    LS_TRY(ls_file_read_small(path, OPTION_FILE_BYTES_MAX, &text, &size, err));
    ls_ctl_buf_add(&file, "%s\n# Added by lockstepctl restore\n[mysqld]\ninnodb_undo_directory=.\n",
                   text);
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
    return ls_file_replace(path, file.text, file.size, err);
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

    LS_TRY(ls_check_query(rows != NULL, n, err));
    LS_EACH_JSON (row, rows) {
        const char *name = ls_ctl_json_get(row, "name"), *found = ls_ctl_json_get(row, "value");
        const char *wanted = ls_ctl_json_get(variables, name);

        if (json_object_get(variables, name) == NULL || strcmp(wanted, found) == 0 ||
            is_overridden(options, name)) {
            continue;
        }
        if (corrects) {
            set_variable(n, row, wanted);
        } else {
            return ls_error_set(
                err, LS_E_INVAL,
                "the cluster ran with %s='%.100s', but this server keeps '%.100s'. To "
                "accept another value, add --server-option loose-%s=VALUE",
                name, wanted, found, name);
        }
    }
    return LS_OK;
}

enum ls_rc ls_settings_apply(const json_t *record, const struct ls_ctl_list *options,
                             struct ls_ctl_node *n, struct ls_error *err)
{
    const json_t *variables = json_object_get(record, "variables");

    LS_TRY(compare(variables, options, n, true, err));
    return compare(variables, options, n, false, err);
}

/* ---- the time zone ---- */

constexpr int DAY_S = 86'400;
#define OFFSETS_MAX 256 /* different ones in a zone file */
#define OFFSET_AT(t) "(TIMESTAMPDIFF(SECOND, '1970-01-01', FROM_UNIXTIME(" t ")) - (" t "))"

/* Finds the days of a TIMESTAMP's range in which the offset changes, and halves each of them down
 * to the second. Beyond that range the offset is NULL. */
static json_t *measure(struct ls_ctl_node *n)
{
    json_t *zone, *row;
    json_auto_t *rows =
        ls_ctl_rows(n,
                    "SET STATEMENT time_zone = 'SYSTEM', max_recursive_iterations = 1000, "
                    "sql_big_selects = 1,"
                    " sql_mode = '' FOR WITH RECURSIVE"
                    " byte (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM byte WHERE n < 255),"
                    " days (t) AS (SELECT (a.n * 256 + b.n) * %d + 1 FROM byte a, byte b),"
                    " spans (t, size) AS (SELECT t, 131072 FROM days WHERE %s <> " OFFSET_AT(
                        "t + %d") " UNION ALL SELECT IF(%s = %s, t + size DIV 2, t), size DIV "
                                  "2 FROM spans WHERE size > 1)"
                                  " SELECT t, %s AS seconds FROM (SELECT t + 1 AS t FROM spans "
                                  "WHERE size = 1 UNION SELECT 1) changes ORDER BY t",
                    DAY_S, OFFSET_AT("t"), DAY_S, DAY_S, OFFSET_AT("t"),
                    OFFSET_AT("t + size DIV 2"), OFFSET_AT("t"));
    size_t i;

    zone = rows != NULL ? json_array() : NULL;
    json_array_foreach(rows, i, row)
    {
        json_array_append_new(zone, json_pack("[I, I]", (json_int_t)ls_ctl_json_number(row, "t", 0),
                                              (json_int_t)ls_ctl_json_number(row, "seconds", 0)));
    }
    return zone;
}

enum ls_rc ls_zone_record(struct ls_ctl_node *n, json_t *record, struct ls_error *err)
{
    return json_object_set_new(record, "zone", measure(n)) == 0
               ? LS_OK
               : ls_error_set(err, LS_E_IO, "cannot read the server's time zone: %.400s", n->error);
}

enum ls_rc ls_zone_check(const json_t *record, struct ls_ctl_node *n, struct ls_error *err)
{
    const json_t *wanted = json_object_get(record, "zone");

    if (wanted == NULL) {
        return LS_OK;
    }
    json_auto_t *found = json_object();
    LS_TRY(ls_zone_record(n, found, err));
    if (!json_equal(wanted, json_object_get(found, "zone"))) {
        return ls_error_set(err, LS_E_IO, "mariadbd has not taken the cluster's time zone from TZ");
    }
    return LS_OK;
}

/* ---- the file: TZif version 2, RFC 8536 ---- */

static void add_number(struct ls_ctl_buf *b, uint64_t value, unsigned bytes)
{
    while (bytes-- > 0) {
        ls_ctl_buf_bytes(b, &(uint8_t){(uint8_t)(value >> (8 * bytes))}, 1);
    }
}

static uint64_t part_of(const json_t *zone, size_t change, size_t part)
{
    return (uint64_t)json_integer_value(json_array_get(json_array_get(zone, change), part));
}

/* A header and its data, with the first `count` changes. */
static void add_block(struct ls_ctl_buf *b, const json_t *zone, size_t count, unsigned time_bytes)
{
    static const char start[32] = "TZif2", name[] = "LOCAL";
    uint64_t offsets[OFFSETS_MAX];
    LS_AUTO_BUF struct ls_ctl_buf places = {};
    size_t known = 0;

    for (size_t i = 0; i < count; i++) {
        size_t place = 0;

        while (place < known && offsets[place] != part_of(zone, i, 1)) {
            place++;
        }
        if (place == known && known < OFFSETS_MAX) {
            offsets[known++] = part_of(zone, i, 1);
        }
        add_number(&places, place, 1);
    }
    ls_ctl_buf_bytes(b, start, sizeof(start)); /* it counts no indicators and no leap seconds */
    add_number(b, count, 4);
    add_number(b, known, 4);
    add_number(b, sizeof(name), 4);
    for (size_t i = 0; i < count; i++) {
        add_number(b, part_of(zone, i, 0), time_bytes);
    }
    ls_ctl_buf_bytes(b, ls_ctl_buf_text(&places), places.size);
    for (size_t i = 0; i < known; i++) {
        add_number(b, offsets[i], 4);
        add_number(b, 0, 2); /* standard time, with the one name */
    }
    ls_ctl_buf_bytes(b, name, sizeof(name));
}

enum ls_rc ls_zone_write(const json_t *record, const char *dir, char **setting,
                         struct ls_error *err)
{
    const json_t *zone = json_object_get(record, "zone");
    LS_AUTO_BUF struct ls_ctl_buf file = {};

    *setting = NULL;
    if (zone == NULL) {
        return LS_OK;
    }
    LS_AUTO char *path = ls_ctl_format("%s/zone", dir);
    add_block(&file, zone, 1, 4); /* for version 1; readers skip it */
    add_block(&file, zone, json_array_size(zone), 8);
    ls_ctl_buf_add(&file, "\n\n"); /* no rule for later times */
    *setting = ls_ctl_format("TZ=:%s", path);
    return ls_file_replace(path, file.text, file.size, err);
}
