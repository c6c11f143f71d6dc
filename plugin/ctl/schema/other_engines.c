/* See other_engines.h. */
#include "plugin/ctl/schema/other_engines.h"

#include "gcomm/core/engine_policy.h"
#include "plugin/ctl/os/terminal.h"
#include "plugin/sql/engines.h"
#include "plugin/sql/local_writes.h"

#include <stdio.h>

constexpr int64_t TIMEOUT_US = 60'000'000;
#define CHOICES                                                                                    \
    "Give --fix-schema to convert them to InnoDB, --other-engines=keep to allow rows that exist "  \
    "on one node only, or --other-engines=refuse to leave them read-only"

/* A table that cannot be opened shows no engine. */
static const char query[] =
    "SELECT " LS_TABLE_NAME " AS name, TABLE_SCHEMA AS db, TABLE_NAME AS `table`, ENGINE AS engine,"
    " TABLE_TYPE AS type, TABLE_ROWS AS `rows`, DATA_LENGTH + INDEX_LENGTH AS bytes,"
    " REGEXP_REPLACE(CREATE_OPTIONS, 'partitioned$', '') AS options"
    " FROM information_schema.TABLES WHERE TABLE_TYPE <> 'VIEW' AND NOT ENGINE <=> 'InnoDB' "
    "AND " LS_USER_DATABASES " ORDER BY 1";

/* False: the query has failed. */
static bool add_statements(struct ls_ctl_node *n, json_t *t)
{
    const char *name = ls_ctl_json_get(t, "name");
    LS_AUTO_BUF struct ls_ctl_buf where = {};

    ls_ctl_buf_sql(&where, "TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s'", ls_ctl_json_get(t, "db"),
                   ls_ctl_json_get(t, "table"));
    LS_AUTO char *counter = ls_ctl_value(
        n,
        "SELECT %s FROM information_schema.COLUMNS WHERE %s AND INSTR(EXTRA, 'auto_increment') AND "
        "COLUMN_NAME NOT IN (SELECT COLUMN_NAME FROM information_schema.STATISTICS WHERE %s AND "
        "SEQ_IN_INDEX = 1)",
        LS_QUOTED("COLUMN_NAME"), where.text, where.text);
    LS_AUTO char *key = ls_ctl_format("ADD KEY (%s), ", counter != NULL ? counter : "");
    LS_AUTO char *sql =
        ls_ctl_format("ALTER TABLE %s %s" LS_ENGINES_CLAUSES, name, counter != NULL ? key : "");
    LS_AUTO char *back = ls_ctl_format("ALTER TABLE %s ENGINE=%s " LS_ENGINES_NO_LABEL " %s", name,
                                       ls_ctl_json_get(t, "engine"), ls_ctl_json_get(t, "options"));

    json_object_set_new(t, "counter", ls_ctl_json_text(counter));
    json_object_set_new(t, "sql", ls_ctl_json_text(sql));
    json_object_set_new(t, "back", ls_ctl_json_text(back));
    return counter != NULL || n->error_number == 0;
}

json_t *ls_other_engines_find(struct ls_ctl_node *n)
{
    const int64_t usual_us = n->timeout_us;

    n->timeout_us = usual_us != 0 && usual_us < TIMEOUT_US ? TIMEOUT_US : usual_us;
    json_auto_t *rows = ls_ctl_rows(n, "%s", query);
    json_auto_t *tables = json_array();
    bool ok = rows != NULL;

    n->timeout_us = usual_us;
    LS_EACH_JSON (row, rows) {
        if (ok && ls_local_write_engine_keeps_rows(ls_ctl_json_get(row, "engine"))) {
            ok = add_statements(n, row);
            json_array_append(tables, row);
        }
    }
    return ok ? json_incref(tables) : NULL;
}

enum ls_ctl_exit ls_other_engines_check_option(const char *value)
{
    return value == NULL || ls_engine_policy_parse(value) != LS_ENGINES_UNSET
               ? LS_CTL_OK
               : ls_ctl_fail(LS_CTL_USAGE,
                             "--other-engines takes refuse, convert or keep, not '%s'", value);
}

bool ls_other_engines_ask(const json_t *tables, enum ls_ctl_exit *code)
{
    const size_t count = json_array_size(tables);

    *code = LS_CTL_OK;
    if (!ls_ctl_common.dry_run && (ls_ctl_common.yes || !ls_terminal_is(stdin))) {
        *code = ls_ctl_fail(LS_CTL_REFUSED,
                            "Nothing was changed, because writes to tables outside InnoDB would be "
                            "refused. " CHOICES);
        return false;
    }
    ls_ctl_say(LS_CTL_WARN, "Writes to tables outside InnoDB will be refused. " CHOICES ".");
    return !ls_ctl_common.dry_run &&
           ls_ctl_confirm(code, "Convert %zu table%s to InnoDB now?", count, count == 1 ? "" : "s");
}
