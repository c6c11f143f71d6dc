/* See parser_session.h. */
#include "plugin/provider/mariadb/server/session/parser_session.h"

#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/sql/edit.h"

#include <stdlib.h>
#include <string.h>

struct ls_parser_settings ls_parser_session_read(void)
{
    void *connection = ls_server_connection();
    struct ls_parser_settings s = {.is_known = connection != NULL &&
                                               ls_symbols.show_variable != NULL &&
                                               ls_symbols.find_variable != NULL};

    for (enum ls_parser_variable v = 0; s.is_known && v < LS_PARSER_VARIABLES; v++) {
        const char *name = ls_parser_variable_name(v);
        const struct ls_server_shown shown = {.name = name,
                                              .value = ls_symbols.find_variable(name, strlen(name)),
                                              .type = LS_SHOW_SYS};
        char buffer[LS_SHOW_VAR_FUNC_BUFF_SIZE];
        const void *charset = NULL;
        size_t len = 0;

        if (shown.value != NULL) {
            const char *text = ls_symbols.show_variable(connection, &shown, LS_SHOW_OPT_SESSION,
                                                        LS_SHOW_SYS, NULL, &charset, buffer, &len);

            s.is_known = ls_parser_settings_take(&s, v, len > 0 ? text : "", len);
        }
    }
    return s;
}

struct answer {
    struct ls_parser_settings settings;
    bool is_own; /* the SQL service has not made a session of its own, which has no wsrep_on */
};

static void take_variable(void *ctx, const struct ls_own_row *row)
{
    struct answer *a = ctx;

    if (row->count != 2 || row->values[0] == NULL || row->values[1] == NULL) {
        return;
    }
    a->is_own |= strcmp(row->values[0], "wsrep_on") == 0 && strcmp(row->values[1], "ON") == 0;
    for (enum ls_parser_variable v = 0; v < LS_PARSER_VARIABLES; v++) {
        if (strcmp(row->values[0], ls_parser_variable_name(v)) == 0 &&
            !ls_parser_settings_take(&a->settings, v, row->values[1], row->lengths[1])) {
            a->settings.is_known = false;
        }
    }
}

static void append(struct ls_edit *text, const char *more)
{
    ls_edit_append(text, more, strlen(more));
}

/* The query reads alike in every sql_mode, and its result in every character set. */
struct ls_parser_settings ls_parser_session_query(void)
{
    struct answer a = {.settings.is_known = true};
    struct ls_edit query = {};

    if (ls_symbols.sql == NULL || ls_server_holds_table_locks()) {
        return (struct ls_parser_settings){};
    }
    append(&query, "SET STATEMENT wsrep_sync_wait = 0, sql_big_selects = 1 FOR SELECT "
                   "CAST(LOWER(VARIABLE_NAME) AS BINARY), CAST(VARIABLE_VALUE AS BINARY) FROM "
                   "information_schema.SESSION_VARIABLES WHERE VARIABLE_NAME IN (_latin1'wsrep_on");
    for (enum ls_parser_variable v = 0; v < LS_PARSER_VARIABLES; v++) {
        append(&query, "', _latin1'");
        append(&query, ls_parser_variable_name(v));
    }
    append(&query, "') LIMIT 100");
    const unsigned error = ls_own_session_query_here(query.text, take_variable, &a);
    free(query.text);
    return error == 0 && a.is_own ? a.settings : (struct ls_parser_settings){};
}

static void take_initial(void *ctx, const struct ls_own_row *row)
{
    struct ls_parser_settings *s = ctx;

    s->is_known = row->values[0] != NULL &&
                  ls_parser_settings_take(s, LS_PARSER_OLD_MODE, row->values[0], row->lengths[0]);
}

bool ls_parser_session_may_begin_with(bool is_mb4)
{
    struct ls_parser_settings s = {};

    if (ls_series_fixes_utf8()) {
        return !is_mb4;
    }
    (void)ls_local_sql_ask(
        "SELECT IFNULL(global_value, '') FROM information_schema.system_variables "
        "WHERE variable_name = 'OLD_MODE' AND global_value_origin <> 'SQL'",
        LS_HURRIED, take_initial, &s);
    return !s.is_known || (s.of[LS_PARSER_OLD_MODE] != 0) == is_mb4;
}

bool ls_parser_session_applier_may_take(bool is_mb4)
{
    const struct ls_parser_settings s = ls_parser_session_read();

    return s.is_known && !ls_series_fixes_utf8() ? (s.of[LS_PARSER_OLD_MODE] != 0) == is_mb4
                                                 : ls_parser_session_may_begin_with(is_mb4);
}
