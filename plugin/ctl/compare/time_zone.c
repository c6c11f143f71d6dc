/* See time_zone.h. */
#include "plugin/ctl/compare/time_zone.h"

#include "plugin/ctl/compare/row_vote.h"

#include <string.h>

const char *ls_zone_of(const struct ls_ctl_node *n)
{
    const char *zone = ls_ctl_variable(n, "time_zone");

    zone = strcmp(zone, "SYSTEM") == 0 ? ls_ctl_variable(n, "system_time_zone") : zone;
    return strcmp(zone, "+00:00") == 0 ? "UTC" : zone;
}

static bool all_have_zone(const struct ls_verify *v, const char *zone)
{
    for (size_t i = 0; i < v->count; i++) {
        if (strcmp(ls_zone_of(v->peers[i].reader), zone) != 0) {
            return false;
        }
    }
    return true;
}

static bool may_depend_on_zone(const struct ls_ctl_layout *t, const char *definition)
{
    bool generates = false, has_time = t->row_end != NULL || strstr(definition, "unix") != NULL;

    LS_EACH_COLUMN(c, &t->columns)
    {
        generates = generates || (c->generated && !c->starts_period && !c->ends_period);
        has_time = has_time || c->is_timestamp;
    }
    return generates && has_time;
}

/* The plan has identified the rows in UTC. */
static bool has_zoneless_ids(const struct ls_ctl_layout *t)
{
    bool zoneless = ls_repair_has_key(t);

    for (size_t i = 0; i < t->key_count; i++) {
        zoneless = zoneless && !t->key[i]->is_timestamp;
    }
    return zoneless;
}

static char *check_virtual_indexes(const struct ls_ctl_layout *t, const json_t *parts)
{
    LS_EACH_JSON (part, parts) {
        const struct ls_table_column *c =
            ls_column_named(&t->columns, ls_ctl_json_get(part, "Column_name"));

        if (c != NULL && !c->stored && !c->starts_period && !c->ends_period) {
            return ls_ctl_format("the index on its virtual column %s may depend on the time zone",
                                 c->name);
        }
    }
    return NULL;
}

char *ls_repair_zone_choose(const struct ls_verify *v, struct ls_ctl_layout *t,
                            const char *definition, const json_t *parts, struct ls_repair_zone *out)
{
    *out = (struct ls_repair_zone){};
    if (!may_depend_on_zone(t, definition) || all_have_zone(v, "UTC")) {
        return NULL;
    }
    if (!has_zoneless_ids(t) || !all_have_zone(v, ls_zone_of(v->peers[0].reader))) {
        return check_virtual_indexes(t, parts);
    }
    *out = (struct ls_repair_zone){.is_local = true, .compared = json_array()};
    LS_EACH_COLUMN(c, &t->columns)
    {
        LS_AUTO_BUF struct ls_ctl_buf sql = {};

        if (c->is_timestamp) {
            ls_ctl_buf_sql(&sql, "CONCAT(`%s` IS NULL, IFNULL(UNIX_TIMESTAMP(`%s`), 0))", c->name,
                           c->name);
            json_t *text = ls_ctl_json_text(sql.text);
            c->compared = json_string_value(text);
            json_array_append_new(out->compared, text);
        }
    }
    return NULL;
}

bool ls_repair_zone_enter(struct ls_ctl_node *n, bool is_local)
{
    return is_local ? ls_ctl_exec(n, "SET SESSION time_zone = @@GLOBAL.time_zone")
                    : ls_ctl_chunks_session(n);
}
