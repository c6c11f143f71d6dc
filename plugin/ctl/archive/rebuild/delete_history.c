/* See delete_history.h. */
#include "plugin/ctl/archive/rebuild/delete_history.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/schema/sql_tokens.h"

#include <inttypes.h>
#include <stdlib.h>

bool ls_delete_history_begins(const struct ls_change *c)
{
    return c->event.type == LS_EVENT_ANNOTATE &&
           ls_tokens_is_at(ls_tokens_of(c->text, c->text_size), "DELETE HISTORY FROM");
}

static enum ls_rc check_table(struct ls_delete_history *x, const struct ls_binlog_event *e,
                              struct ls_ctl_node *n, struct ls_error *err)
{
    struct ls_table_map map;

    if (!ls_table_map_read(e, &map)) {
        return ls_error_set(err, LS_E_PROTO, "a DELETE HISTORY has an invalid table map");
    }
    LS_AUTO char *column = ls_ctl_value(
        n,
        "SELECT COALESCE((SELECT ORDINAL_POSITION FROM information_schema.COLUMNS WHERE "
        "TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s'"
        " AND GENERATION_EXPRESSION = 'ROW END'), 0) FROM information_schema.PARTITIONS"
        " WHERE TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s' AND PARTITION_METHOD = 'SYSTEM_TIME' AND "
        "PARTITION_DESCRIPTION IS NULL",
        map.db, map.name, map.db, map.name);
    x->active = column != NULL;
    x->end_column = column != NULL ? strtoll(column, NULL, 10) : 0;
    return n->error_number == 0 ? LS_OK : ls_error_set(err, LS_E_IO, "%.400s", n->error);
}

/* An implicit ROW END is the last TIMESTAMP. */
static bool read_rows(struct ls_delete_history *x, const struct ls_change *c)
{
    LS_AUTO struct ls_value *values = ls_ctl_alloc((c->map->count + 1) * sizeof(*values));
    struct ls_rows rows = c->rows;
    char text[LS_VALUE_TEXT_SIZE];
    bool valid = false;
    uint32_t end = 0;

    for (uint32_t i = 0; i < c->map->count; i++) {
        if (c->map->columns[i].type == LS_TYPE_TIMESTAMP &&
            (x->end_column == 0 || x->end_column == i + 1)) {
            end = i;
            valid = rows.kind == LS_ROW_DELETE;
        }
    }
    while (valid && ls_reader_left(&rows.rest) > 0) {
        valid = ls_rows_next_image(&rows, c->map, 0, values) && values[end].state == LS_VALUE_SET;
        if (valid) {
            ls_value_format(&c->map->columns[end], &values[end], false, text);
            if (strcmp(text, x->newest) > 0) {
                memcpy(x->newest, text, sizeof(text));
            }
            x->rows++;
        }
    }
    return valid;
}

static enum ls_rc execute(const struct ls_delete_history *x, const struct ls_table_map *map,
                          struct ls_ctl_node *n, struct ls_error *err)
{
    if (!ls_ctl_exec(n,
                     "SET STATEMENT time_zone = '+00:00' FOR DELETE HISTORY FROM `%s`.`%s`"
                     " BEFORE SYSTEM_TIME TIMESTAMP ADDTIME(TIMESTAMP'%s', '0.000001')",
                     map->db, map->name, x->newest)) {
        return ls_error_set(err, LS_E_IO, "cannot delete the history of %s.%s: %.300s", map->db,
                            map->name, n->error);
    }
    uint64_t deleted = mysql_affected_rows(n->mysql);
    if (deleted !=
        x->rows) { /* appliers skip the rows that they do not find, so nodes can differ */
        ls_ctl_warn("DELETE HISTORY on %s.%s up to %s UTC has removed %" PRIu64
                    " versions here, and %" PRIu64 " on the node that ran it",
                    map->db, map->name, x->newest, deleted, x->rows);
    }
    return LS_OK;
}

enum ls_rc ls_delete_history_take(struct ls_delete_history *x, const struct ls_change *c,
                                  struct ls_ctl_node *n, struct ls_error *err)
{
    if (c->event.type == LS_EVENT_TABLE_MAP) {
        return check_table(x, &c->event, n, err);
    }
    if (c->map == NULL || !read_rows(x, c)) {
        return ls_error_set(err, LS_E_PROTO, "a DELETE HISTORY has rows of an unknown form");
    }
    x->active = (c->rows.flags & LS_ROWS_STATEMENT_END) == 0;
    return x->active ? LS_OK : execute(x, c->map, n, err);
}
