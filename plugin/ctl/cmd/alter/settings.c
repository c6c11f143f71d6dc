/* Writes the run's settings as SQL, and compares the nodes' time zones; see settings.h. */
#include "plugin/ctl/cmd/alter/settings.h"

#include "plugin/ctl/cmd/alter/nodes.h"
#include "plugin/sql/charsets.h"

#include <mysqld_error.h>
#include <string.h>

#define ZONE_QUERY_US 60000000 /* beyond the usual limit: it converts 25,600 times */

static const char *const for_values[] = {"time_zone", "lc_time_names", "div_precision_increment",
                                         "default_week_format", "default_regex_flags"};

static void add_setting(const struct ls_alter_run *r, const char *name, struct ls_ctl_buf *sql)
{
    const char *value = ls_ctl_variable(r->node, name);

    if (*value != '\0' && value[strspn(value, "0123456789")] == '\0') {
        ls_ctl_buf_add(sql, "%s=%s", name, value); /* a number takes no quotes */
    } else {
        ls_ctl_buf_sql(sql, "%s='%s'", name, value);
    }
}

void ls_alter_settings_add_for_values(const struct ls_alter_run *r, struct ls_ctl_buf *sql)
{
    for (size_t i = 0; i < sizeof(for_values) / sizeof(for_values[0]); i++) {
        ls_ctl_buf_add(sql, "%s", i > 0 ? ", " : "");
        add_setting(r, for_values[i], sql);
    }
}

static bool has_old_mode(const struct ls_alter_run *r, const char *flag)
{
    return strstr(ls_ctl_variable(r->node, "old_mode"), flag) != NULL;
}

/* The other flags of old_mode change no table, and some are errors on an older series. */
void ls_alter_settings_add_for_appliers(const struct ls_alter_run *r, struct ls_ctl_buf *sql)
{
    static const char *const flags[] = {"UTF8_IS_UTF8MB3", "ZERO_DATE_TIME_CAST"};
    const char *comma = "";

    add_setting(r, "system_versioning_alter_history", sql);
    ls_ctl_buf_add(sql, ", old_mode='");
    for (size_t i = 0; i < sizeof(flags) / sizeof(flags[0]); i++) {
        if (has_old_mode(r, flags[i])) {
            ls_ctl_buf_add(sql, "%s%s", comma, flags[i]);
            comma = ",";
        }
    }
    ls_ctl_buf_add(sql, "'");
}

void ls_alter_settings_add_clauses(const struct ls_alter_run *r, struct ls_ctl_buf *sql)
{
    struct ls_edit c = {.upto = r->change.text.text};

    ls_charsets_spell_utf8(&c, ls_lexer_of(c.upto),
                           has_old_mode(r, "UTF8_IS_UTF8MB3") ? "utf8mb3" : "utf8mb4");
    LS_AUTO char *changed = c.text;
    ls_ctl_buf_add(sql, "%s%s", changed != NULL ? changed : "", c.upto);
}

/* A checksum of the local times from 1970 to 2037, 23 hours apart: rows may hold any of them. The
 * name in system_time_zone does not serve: it is that of the server's start, such as CET or CEST,
 * and CST names several zones. */
static void add_zone_query(const struct ls_alter_run *r, struct ls_ctl_buf *sql)
{
    ls_ctl_buf_add(sql, "SET STATEMENT max_recursive_iterations=1000, ");
    add_setting(r, "time_zone", sql);
    ls_ctl_buf_add(sql,
                   " FOR WITH RECURSIVE d (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM d WHERE "
                   "n < 159) SELECT SUM(CRC32(FROM_UNIXTIME((a.n * 160 + b.n) * 82800))) AS "
                   "times FROM d a, d b");
}

/* A node that gives no answer ends the run: it is not known to differ. */
static bool has_other_zone(struct ls_alter_run *r, struct ls_ctl_node *n, const char *sql,
                           const char *own)
{
    int64_t timeout_us = n->timeout_us;

    n->timeout_us += ZONE_QUERY_US;
    LS_AUTO char *times = ls_ctl_value(n, "%s", sql);
    n->timeout_us = timeout_us;
    if (times == NULL && n->error_number != ER_UNKNOWN_TIME_ZONE) {
        return ls_alter_failed_on(r, n, "read the server's time zone");
    }
    return times == NULL || strcmp(times, own) != 0;
}

bool ls_alter_settings_find_other_zone(struct ls_alter_run *r, const struct ls_ctl_node **found)
{
    LS_AUTO_BUF struct ls_ctl_buf sql = {};

    add_zone_query(r, &sql);
    json_auto_t *rows = ls_alter_rows(r, "read the server's time zone", "%s", sql.text);
    const char *own = ls_ctl_json_get(json_array_get(rows, 0), "times");
    *found = NULL;
    for (size_t i = 1; r->end == LS_ALTER_GOING && *found == NULL && i < r->cluster.count; i++) {
        struct ls_ctl_node *n = r->cluster.nodes[i];
        if (ls_alter_nodes_is_member(&r->cluster, i) && ls_ctl_status_is(n, "wsrep_ready", "ON")) {
            *found = has_other_zone(r, n, sql.text, own) ? n : NULL;
        }
    }
    return r->end == LS_ALTER_GOING;
}

bool ls_alter_settings_check_zone(struct ls_alter_run *r)
{
    const struct ls_ctl_node *other;

    return ls_alter_settings_find_other_zone(r, &other) &&
           (other == NULL ||
            REFUSE(r, "%s does not show the local times that %s does for time_zone=%s", other->name,
                   r->node->name, ls_ctl_variable(r->node, "time_zone")));
}
