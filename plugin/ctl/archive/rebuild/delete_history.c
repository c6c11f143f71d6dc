/* See delete_history.h. */
#include "plugin/ctl/archive/rebuild/delete_history.h"

#include "plugin/binlog/values.h"
#include "plugin/ctl/archive/log/changes.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>

struct delete_history {
    struct ls_ctl_node *node;
    bool active;        /* the events at hand are of such a statement */
    int64_t end_column; /* ROW END, from 1; 0: it is implicit */
    char newest[LS_VALUE_TEXT_SIZE];
};

static enum ls_rc check_partitions(struct delete_history *x, const struct ls_binlog_event *e,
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
    return ls_check_query(n->error_number == 0, n, err);
}

/* An implicit ROW END is the last TIMESTAMP. */
static bool read_rows(struct delete_history *x, const struct ls_change *c)
{
    LS_AUTO struct ls_value *values = ls_alloc((c->map->count + 1) * sizeof(*values));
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
        }
    }
    return valid;
}

static enum ls_rc take_event(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct delete_history *x = ctx;
    struct ls_ctl_node *n = x->node;

    if (c->text != NULL) {
        *x = (struct delete_history){.node = n, .active = ls_changes_deletes_history(&c->event)};
        return LS_OK;
    }
    if (x->active && c->event.type == LS_EVENT_TABLE_MAP) {
        return check_partitions(x, &c->event, n, err);
    }
    x->active = x->active && c->map != NULL && read_rows(x, c);
    if (!x->active || (c->rows.flags & LS_ROWS_STATEMENT_END) == 0) {
        return LS_OK;
    }
    x->active = false;
    if (!ls_ctl_exec(n,
                     "SET STATEMENT time_zone = '+00:00' FOR DELETE HISTORY FROM `%s`.`%s`"
                     " BEFORE SYSTEM_TIME TIMESTAMP ADDTIME(TIMESTAMP'%s', '0.000001')",
                     c->map->db, c->map->name, x->newest)) {
        return ls_error_set(err, LS_E_IO, "cannot delete the history of %s.%s: %.300s", c->map->db,
                            c->map->name, n->error);
    }
    return LS_OK;
}

enum ls_rc ls_delete_history_complete(struct ls_history *h, struct ls_ctl_node *n,
                                      struct ls_error *err)
{
    return ls_changes_each(h, take_event, &(struct delete_history){.node = n}, err);
}
