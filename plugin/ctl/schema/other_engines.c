/* See other_engines.h. */
#include "plugin/ctl/schema/other_engines.h"

#include "gcomm/core/engine_policy.h"
#include "plugin/ctl/os/terminal.h"
#include "plugin/sql/local_writes.h"

#include <stdio.h>

constexpr int64_t TIMEOUT_US = 60'000'000;
#define CHOICES                                                                                    \
    "Give --fix-schema to convert them to InnoDB, --other-engines=keep to allow rows that exist "  \
    "on one node only, or --other-engines=refuse to leave them read-only"

/* InnoDB refuses some of these options, and takes KEY_BLOCK_SIZE for a compression. */
#define PLAIN_OPTIONS                                                                              \
    " ROW_FORMAT=DEFAULT TRANSACTIONAL=DEFAULT PAGE_CHECKSUM=DEFAULT KEY_BLOCK_SIZE=0"

static const char query[] =
    "SELECT CONCAT('`', REPLACE(TABLE_SCHEMA, '`', '``'), '`.`', REPLACE(TABLE_NAME, '`', '``'),"
    " '`') AS name, ENGINE AS engine, CREATE_OPTIONS REGEXP"
    " 'row_format|transactional|page_checksum|key_block_size' AS has_options"
    " FROM information_schema.TABLES WHERE ENGINE <> 'InnoDB' AND TABLE_SCHEMA NOT IN"
    " ('mysql', 'sys', 'information_schema', 'performance_schema') ORDER BY 1";

json_t *ls_other_engines_find(struct ls_ctl_node *n)
{
    const int64_t usual_us = n->timeout_us;

    n->timeout_us = usual_us != 0 && usual_us < TIMEOUT_US ? TIMEOUT_US : usual_us;
    json_auto_t *rows = ls_ctl_rows(n, "%s", query);
    n->timeout_us = usual_us;
    if (rows == NULL) {
        return NULL;
    }
    json_t *tables = json_array();
    LS_EACH_JSON (row, rows) {
        if (ls_local_write_engine_keeps_rows(ls_ctl_json_get(row, "engine"))) {
            LS_AUTO char *sql =
                ls_ctl_format("ALTER TABLE %s ENGINE=InnoDB%s", ls_ctl_json_get(row, "name"),
                              ls_ctl_json_is(row, "has_options", "1") ? PLAIN_OPTIONS : "");

            json_array_append_new(
                tables, json_pack("{s:O, s:O, s:o}", "name", json_object_get(row, "name"), "engine",
                                  json_object_get(row, "engine"), "sql", ls_ctl_json_text(sql)));
        }
    }
    return tables;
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

enum ls_ctl_exit ls_other_engines_convert(struct ls_ctl_node *n, const json_t *tables,
                                          const char *outcome)
{
    const int64_t usual_us = n->timeout_us;
    enum ls_ctl_exit code = LS_CTL_OK;

    LS_EACH_JSON (t, tables) {
        if (ls_ctl_json_is(t, "engine", "MRG_MyISAM")) {
            return ls_ctl_fail(LS_CTL_REFUSED,
                               "Nothing was changed: the MERGE table %s cannot include InnoDB "
                               "tables. Replace it by a view or a partitioned table first",
                               ls_ctl_json_get(t, "name"));
        }
    }
    n->timeout_us = 0;
    for (size_t i = 0; code == LS_CTL_OK && i < json_array_size(tables); i++) {
        const char *sql = ls_ctl_json_get(json_array_get(tables, i), "sql");

        ls_ctl_say(LS_CTL_PLAIN, "%s;", sql);
        if (!ls_ctl_exec(n, "%s", sql)) {
            code = ls_ctl_fail(LS_CTL_FAILED, "%s failed: %s. %s", sql, n->error, outcome);
        }
    }
    n->timeout_us = usual_us;
    return code;
}
