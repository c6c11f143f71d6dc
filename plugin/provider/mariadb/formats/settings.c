/* See settings.h. The lists are patterns of fnmatch(), with a blank after each. */
#include "plugin/provider/mariadb/formats/settings.h"

#include "wsrep/base/alloc.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t PATTERN_SIZE = 64;

static const char need_not_travel[] =
    /* The query event has them, or the write-set's flags. */
    "auto_increment_* character_set_* check_constraint_checks collation_* "
    "explicit_defaults_for_timestamp foreign_key_checks gtid_domain_id innodb_strict_mode "
    "lc_time_names server_id sql_auto_is_null sql_if_exists sql_log_bin sql_mode "
    "system_versioning_insert_history time_zone unique_checks "
    /* Other names of those that travel. Of alter_algorithm only COPY does, in the text. */
    "alter_algorithm old old_alter_table storage_engine "
    /* They can only refuse or end a statement, which an applier must not. */
    "*_timeout innodb_snapshot_isolation innodb_table_locks keep_files_on_create "
    "max_allowed_packet max_join_size max_open_cursors max_session_mem_used "
    "max_sp_recursion_depth "
    "max_statement_time max_tmp_* max_user_connections sql_big_selects sql_safe_updates "
    "standard_compliant_cte tmp_* transaction_read_only tx_read_only updatable_views_with_limit "
    /* They choose a plan, a buffer or a place for temporary data. */
    "*_block_size *_buff_size *_buffer_size *_prealloc_size *_repair_threads *_stats_method "
    "big_tables deadlock_* default_tmp_storage_engine eq_range_index_dive_limit "
    "expensive_subquery_limit in_predicate_conversion_threshold innodb_tmpdir join_* "
    "low_priority_updates max_delayed_threads max_insert_delayed_threads "
    "max_length_for_sort_data max_rowid_filter_size max_seeks_for_key new_mode optimizer_* "
    "query_cache_* thread_pool_priority "
    /* They concern what a client is told, or a log. */
    "lc_messages log_* long_query_time max_error_count mhnsw_ef_search min_examined_row_limit "
    "net_* note_verbosity profiling* progress_report_time redirect_url session_track_* "
    "slow_query_log sql_buffer_result sql_log_off sql_notes sql_quote_show_create "
    "sql_select_limit sql_warnings system_versioning_asof tcp_nodelay "
    /* They concern transactions, or replication itself. */
    "autocommit binlog_* completion_type create_tmp_table_binlog_formats max_relay_log_size "
    "sql_slave_skip_counter "
    "transaction_isolation tx_isolation wsrep_* ";

/* These travel, but no generated column can read them. */
static const char of_statements[] =
    "*_storage_engine analyze_* column_compression_* group_concat_max_len histogram_* innodb_* "
    "max_heap_table_size max_recursive_iterations max_sort_length mhnsw_* path "
    "system_versioning_* use_stat_tables ";

static const char of_server[] = "automatic_sp_privileges innodb_default_row_format "
                                "innodb_ft_server_stopword_table mysql56_temporal_format ";

static const char in_every_series[] =
    "default_* div_precision_increment enforce_storage_engine group_concat_max_len innodb_* "
    "max_heap_table_size max_recursive_iterations old_* system_versioning_* ";

static const char seldom_changed[] =
    "default_* div_precision_increment enforce_storage_engine old_* system_versioning_* ";

void ls_variables_add(struct ls_variables *all, const struct ls_variable *v)
{
    all->list = ls_resize_array(all->list, all->count + 1, sizeof(*v));
    all->list[all->count++] = (struct ls_variable){ls_strdup(v->name),
                                                   ls_strdup(v->type),
                                                   ls_strdup(v->stock),
                                                   ls_strdup(v->members),
                                                   v->kind,
                                                   v->found};
}

void ls_variables_free(struct ls_variables *all)
{
    for (size_t i = 0; i < all->count; i++) {
        free(all->list[i].name);
        free(all->list[i].type);
        free(all->list[i].stock);
        free(all->list[i].members);
    }
    free(all->list);
    *all = (struct ls_variables){};
}

const struct ls_variable *ls_variables_find(const struct ls_variables *all, const char *name)
{
    for (size_t i = 0; i < all->count; i++) {
        if (strcmp(all->list[i].name, name) == 0) {
            return &all->list[i];
        }
    }
    return NULL;
}

const char *ls_variable_value(const struct ls_variable_values *v, size_t i)
{
    return i < v->count ? v->of[i] : NULL;
}

void ls_variable_values_set(struct ls_variable_values *v, size_t i, const char *text)
{
    char *copy = text != NULL ? ls_strdup(text) : NULL;

    if (i >= v->count) {
        v->of = (char **)ls_resize_array((void *)v->of, i + 1, sizeof(*v->of));
        while (v->count <= i) {
            v->of[v->count++] = NULL;
        }
    }
    free(v->of[i]);
    v->of[i] = copy;
}

void ls_variable_values_free(struct ls_variable_values *v)
{
    for (size_t i = 0; i < v->count; i++) {
        free(v->of[i]);
    }
    free((void *)v->of);
    *v = (struct ls_variable_values){};
}

static bool is_listed(const char *list, const char *name)
{
    char pattern[PATTERN_SIZE];

    for (size_t len; (len = strcspn(list, " ")) > 0; list += len + 1) {
        snprintf(pattern, sizeof(pattern), "%.*s", (int)len, list);
        if (fnmatch(pattern, name, 0) == 0) {
            return true;
        }
    }
    return false;
}

unsigned ls_settings_kind_of(const char *name, bool is_of_session)
{
    if (!is_of_session) {
        return is_listed(of_server, name) ? LS_SETTINGS_OF_SERVER : 0;
    }
    return is_listed(need_not_travel, name) ? 0
           : is_listed(of_statements, name) ? LS_SETTINGS_OF_STATEMENTS
                                            : LS_SETTINGS_OF_EXPRESSIONS;
}

/* For the engines the server reports the value with which it was started, and for `path` none. */
const char *ls_settings_stock_of(const char *name, const char *reported)
{
    return strcmp(name, "default_storage_engine") == 0   ? "InnoDB"
           : strcmp(name, "enforce_storage_engine") == 0 ? ""
           : strcmp(name, LS_SETTINGS_PATH) == 0         ? "CURRENT_SCHEMA"
                                                         : reported;
}

bool ls_settings_spare_new_table(const char *name)
{
    return is_listed("*_storage_engine analyze_* column_compression_* group_concat_max_len "
                     "histogram_* innodb_ft_* max_* path system_versioning_* use_stat_tables ",
                     name);
}

bool ls_settings_is_known(const char *name)
{
    return is_listed(in_every_series, name) || is_listed(of_statements, name) ||
           is_listed(of_server, name) || strcmp(name, "block_encryption_mode") == 0;
}

bool ls_settings_reach_plugins(enum ls_command command)
{
    return command == LS_COMMAND_CREATE_TABLE || command == LS_COMMAND_ALTER_TABLE ||
           command == LS_COMMAND_MAINTAIN || command == LS_COMMAND_TRUNCATE ||
           command == LS_COMMAND_ROWS;
}

bool ls_settings_stores_path(const struct ls_statement *st)
{
    return st->target == LS_ON_VIEW
               ? st->verb == LS_VERB_CREATE || st->verb == LS_VERB_ALTER
               : st->verb == LS_VERB_CREATE &&
                     (st->target == LS_ON_TRIGGER || st->target == LS_ON_FUNCTION ||
                      st->target == LS_ON_PROCEDURE || st->target == LS_ON_PACKAGE);
}

static void append(struct ls_edit *list, const char *text)
{
    ls_edit_append(list, text, strlen(text));
}

struct ls_edit ls_settings_begin(unsigned kinds)
{
    struct ls_edit record = {};

    ls_edit_append(&record, &(char){(char)kinds}, 1);
    return record;
}

void ls_settings_put(struct ls_edit *record, const char *name, const char *value, size_t most)
{
    if (record->len + strlen(name) + sizeof("=") + strlen(value) <= most) {
        append(record, name);
        append(record, "=");
        ls_edit_append(record, value, strlen(value) + 1);
    }
}

/* Release 0.8.0 would take an omitted path for an empty one. */
void ls_settings_encode(struct ls_edit *record, const struct ls_variables *all,
                        const struct ls_variable_values *values, size_t most)
{
    for (size_t i = 0; i < all->count; i++) {
        const struct ls_variable *v = &all->list[i];
        const char *value = ls_variable_value(values, i);

        if ((v->kind & (unsigned char)record->text[0]) != 0 && value != NULL &&
            (strcmp(value, v->stock) != 0 || strcmp(v->name, LS_SETTINGS_PATH) == 0)) {
            ls_settings_put(record, v->name, value, most);
        }
    }
}

const char *ls_settings_named(struct ls_piece record, const char *name)
{
    if (record.len == 0) {
        return NULL;
    }
    const char *at = record.data, *end = at + record.len;
    const size_t len = strlen(name);

    for (const char *last; ++at < end && (last = memchr(at, '\0', (size_t)(end - at))) != NULL;
         at = last) {
        if (strncmp(at, name, len) == 0 && at[len] == '=') {
            return at + len + 1;
        }
    }
    return NULL;
}

const char *ls_settings_value(struct ls_piece record, const struct ls_variable *v)
{
    if (record.len == 0 || (*(const uint8_t *)record.data & v->kind) == 0) {
        return NULL;
    }
    const char *named = ls_settings_named(record, v->name);
    return named != NULL ? named : v->stock;
}

static bool consists_of(const char *text, const char *others)
{
    for (; *text != '\0'; text++) {
        const bool is_letter = (*text | ' ') >= 'a' && (*text | ' ') <= 'z';

        if (!is_letter && (*text < '0' || *text > '9') && strchr(others, *text) == NULL) {
            return false;
        }
    }
    return true;
}

static bool has_member(const char *members, const char *name, size_t len)
{
    for (size_t n; (n = strcspn(members, ",")) > 0; members += n + (members[n] == ',')) {
        if (n == len && memcmp(members, name, len) == 0) {
            return true;
        }
    }
    return false;
}

/* An empty string is NULL under sql_mode=EMPTY_STRING_IS_NULL. */
static void append_members(struct ls_edit *out, const char *members, const char *value)
{
    bool has_any = false;

    for (size_t n; (n = strcspn(value, ",")) > 0; value += n + (value[n] == ',')) {
        if (has_member(members, value, n)) {
            append(out, has_any ? "," : "'");
            ls_edit_append(out, value, n);
            has_any = true;
        }
    }
    append(out, has_any ? "'" : "0");
}

/* A bare string has the connection's character set, and the server looks a storage engine up
 * without converting it, as from UTF-16. */
static void append_text(struct ls_edit *out, const char *name, const char *value)
{
    const bool is_plain = value[0] != '\0' && consists_of(value, "_/=,-");
    char digits[3];

    if (value[0] == '\0' && strcmp(name, LS_SETTINGS_PATH) != 0) {
        append(out, "NULL");
        return;
    }
    append(out, is_plain ? "_latin1'" : "_utf8mb4 X'");
    for (; *value != '\0'; value++) {
        snprintf(digits, sizeof(digits), is_plain ? "%c" : "%02x", (unsigned char)*value);
        append(out, digits);
    }
    append(out, "'");
}

/* A name that is not listed may be a keyword. */
void ls_settings_append_name(struct ls_edit *text, const char *name)
{
    const char *quote = is_listed(in_every_series, name) ? "" : "`";

    append(text, quote);
    for (; *name != '\0'; name++) {
        ls_edit_append(text, *name == '`' ? "``" : name, *name == '`' ? 2 : 1);
    }
    append(text, quote);
}

bool ls_settings_append(struct ls_edit *list, const struct ls_variable *v, const char *value)
{
    const bool is_enum = strcmp(v->type, "ENUM") == 0;
    const bool has_members = is_enum || strcmp(v->type, "SET") == 0;
    const bool is_text = strcmp(v->type, "VARCHAR") == 0 || strcmp(v->type, "FLAGSET") == 0;

    if (is_enum ? !has_member(v->members, value, strlen(value))
                : !has_members && !is_text && (value[0] == '\0' || !consists_of(value, ".-"))) {
        return false;
    }
    append(list, list->len > 0 ? ", " : "");
    ls_settings_append_name(list, v->name);
    append(list, "=");
    if (has_members) {
        append_members(list, v->members, value);
    } else if (is_text) {
        append_text(list, v->name, value);
    } else {
        append(list, value);
    }
    return true;
}

void ls_settings_append_unusual(struct ls_edit *list, const struct ls_variables *all,
                                const struct ls_variable_values *session,
                                const struct ls_variable_values *global)
{
    for (size_t i = 0; i < all->count; i++) {
        const struct ls_variable *v = &all->list[i];
        const char *own = ls_variable_value(session, i), *usual = ls_variable_value(global, i);

        if (v->kind != LS_SETTINGS_OF_SERVER && own != NULL && usual != NULL &&
            (strcmp(own, usual) != 0 ||
             (strcmp(own, v->stock) != 0 && is_listed(seldom_changed, v->name))) &&
            is_listed(in_every_series, v->name)) {
            (void)ls_settings_append(list, v, own);
        }
    }
}

void ls_settings_append_blindly(struct ls_edit *list, struct ls_piece record)
{
    const char *at = record.data, *end = at + record.len;

    for (const char *last; ++at < end && (last = memchr(at, '\0', (size_t)(end - at))) != NULL;
         at = last) {
        char name[PATTERN_SIZE];
        const size_t len = strcspn(at, "=");
        const char *value = at + len + (at[len] == '=');

        snprintf(name, sizeof(name), "%.*s", (int)len, at);
        if (consists_of(name, "_") && is_listed(in_every_series, name) &&
            !is_listed(of_server, name)) {
            const bool is_number = value[strspn(value, "0123456789")] == '\0';
            const struct ls_variable v = {.name = name, .type = is_number ? "INT" : "VARCHAR"};

            (void)ls_settings_append(list, &v, value[0] != '\0' ? value : "0");
        }
    }
}
