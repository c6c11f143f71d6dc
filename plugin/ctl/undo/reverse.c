/* See reverse.h. The server does the comparing, so a value that we decode wrongly can only cause a
 * refusal. */
#include "plugin/ctl/undo/reverse.h"

#include "plugin/binlog/values.h"
#include "plugin/binlog/write.h"
#include "plugin/ctl/frame/interrupt.h"
#include "plugin/ctl/frame/output.h"
#include "plugin/ctl/history/describe.h"
#include "plugin/ctl/history/moment.h"
#include "plugin/ctl/history/send.h"

#include <mysqld_error.h>
#include <stdlib.h>

#define BATCH_ROWS 100
#define ROWS_NAMED 10

/* For an INSERT and a DELETE, both are the one image. */
struct row {
    struct ls_piece before, after;
};

struct reversal {
    struct ls_undo_plan *plan;
    struct ls_ctl_node *node;
    bool stopped;

    /* The row event at hand. */
    const struct ls_undo_table *table;
    struct ls_binlog_event map_event, event;
    struct ls_table_map map;
    struct ls_rows rows;
    struct ls_value values[LS_COLUMNS_MAX];
};

static bool is_key(const json_t *column)
{
    return strcmp(ls_ctl_json_get(column, "in_key"), "PRI") == 0;
}

static void load_values(struct reversal *r, const struct row *row)
{
    struct ls_rows rows = r->rows;

    rows.rest = ls_reader_init(row->after.data, row->after.len);
    ls_rows_next_image(&rows, &r->map, rows.kind == LS_ROW_UPDATE, r->values);
}

static void add_hex(struct ls_ctl_buf *b, const struct ls_column *type, struct ls_value v,
                    const json_t *column)
{
    struct ls_ctl_buf bytes = {0};

    ls_describe_bytes(&bytes, type, v, column);
    ls_ctl_buf_hex(b, bytes.text, bytes.size);
    ls_ctl_buf_free(&bytes);
}

/* exact: byte for byte. Otherwise as the index compares, and so that it can be used. */
static void add_comparison(struct ls_ctl_buf *b, const struct ls_column *type, struct ls_value v,
                           const json_t *column, bool exact)
{
    const char *name = ls_ctl_json_get(column, "name"),
               *charset = ls_ctl_json_get(column, "charset");
    enum ls_value_class class = ls_column_class(type);
    const char *cast = class == LS_CLASS_BYTES || class == LS_CLASS_TIME      ? "BINARY"
                       : class == LS_CLASS_BITS || type->type == LS_TYPE_YEAR ? "UNSIGNED"
                                                                              : NULL;
    char text[LS_VALUE_TEXT_SIZE];

    if (v.state != LS_VALUE_SET) { /* IS NULL is also true of a zero date */
        ls_ctl_buf_sql(b, " AND `%s` <=> NULL", name);
        return;
    }
    if (exact && cast != NULL) {
        ls_ctl_buf_sql(b, " AND CAST(`%s` AS %s) = ", name, cast);
    } else {
        ls_ctl_buf_sql(b, " AND `%s` = ", name);
    }
    if (class == LS_CLASS_BYTES) {
        if (!exact && charset[0] != '\0') {
            ls_ctl_buf_add(b, "_%s ", charset);
        }
        add_hex(b, type, v, column);
    } else {
        ls_value_format(type, &v, ls_schema_is_unsigned(column), text);
        ls_ctl_buf_add(b, class == LS_CLASS_TIME ? "'%s'" : "%s", text);
    }
}

static void add_condition(struct reversal *r, const struct row *row, struct ls_ctl_buf *b)
{
    const json_t *column;
    size_t i;

    load_values(r, row);
    ls_ctl_buf_add(b, " OR (1");
    json_array_foreach(r->table->columns, i, column)
    {
        if (is_key(column)) {
            add_comparison(b, &r->map.columns[i], r->values[i], column, false);
        }
        if (r->rows.kind != LS_ROW_DELETE && !ls_schema_is_generated(column)) {
            add_comparison(b, &r->map.columns[i], r->values[i], column, true);
        }
    }
    ls_ctl_buf_add(b, ")");
}

static void refuse_for_error(struct reversal *r)
{
    unsigned number = r->node->error_number;

    ls_undo_refuse(r->plan, "The rows of %s.%s cannot be taken back: %s%s", r->table->db,
                   r->table->name, r->node->error,
                   number == ER_LOCK_DEADLOCK ? ". Another transaction has just changed them"
                   : number == ER_NET_PACKET_TOO_LARGE ? ". Raise max_allowed_packet"
                   : r->node->mysql == NULL
                       ? ". The node has gone, or they are larger than max_allowed_packet"
                       : "");
    r->stopped = true;
}

/* Locks the rows. True if each is as the transaction left it: there, or for a DELETE not there. */
static bool are_unchanged(struct reversal *r, const struct row *rows, size_t count)
{
    struct ls_ctl_buf where = {0};

    for (size_t i = 0; i < count; i++) {
        add_condition(r, &rows[i], &where);
    }
    char *found = ls_ctl_value(r->node,
                               "SET STATEMENT time_zone = '+00:00' FOR"
                               " SELECT COUNT(*) FROM `%s`.`%s` WHERE 0%s FOR UPDATE",
                               r->table->db, r->table->name, where.text);
    bool unchanged =
        found != NULL && strtoull(found, NULL, 10) == (r->rows.kind == LS_ROW_DELETE ? 0 : count);
    if (found == NULL) {
        refuse_for_error(r);
    }
    free(found);
    ls_ctl_buf_free(&where);
    return unchanged;
}

static void name_changed_row(struct reversal *r, const struct row *row)
{
    struct ls_ctl_buf key = {0};
    const json_t *column;
    size_t i;

    load_values(r, row);
    json_array_foreach(r->table->columns, i, column)
    {
        if (is_key(column)) {
            ls_ctl_buf_add(&key, "%s%s=", key.size > 0 ? ", " : "",
                           ls_ctl_json_get(column, "name"));
            ls_describe_value(&key, &r->map.columns[i], r->values[i], column);
        }
    }
    ls_undo_refuse(r->plan, "The row of %s.%s with %s %s", r->table->db, r->table->name, key.text,
                   r->rows.kind == LS_ROW_DELETE ? "exists again" : "was changed or deleted since");
    ls_ctl_buf_free(&key);
    if (json_array_size(r->plan->refusals) >= ROWS_NAMED) {
        ls_undo_refuse(r->plan, "Further rows were not compared");
        r->stopped = true;
    }
}

/* The new write-set takes its time and server id from the events. */
static void stamp(const struct reversal *r, uint8_t *event, size_t size)
{
    ls_event_set(event, 0, (uint32_t)ls_moment_now());
    ls_event_set(event, LS_EVENT_SERVER_AT,
                 (uint32_t)ls_ctl_json_number(r->node->variables, "server_id", 1));
    ls_event_set(event, LS_EVENT_SIZE_AT, (uint32_t)size);
    memset(event + LS_EVENT_FLAGS_AT, 0, sizeof(uint16_t));
}

/* As one statement, with the checks of foreign and unique keys on. */
static void apply_inverse(struct reversal *r, const struct row *rows, size_t count)
{
    struct ls_ctl_buf events = {0};

    ls_ctl_buf_bytes(&events, r->map_event.bytes, r->map_event.size);
    ls_ctl_buf_bytes(&events, r->event.bytes, r->rows.head);
    for (size_t i = count; i-- > 0;) {
        ls_ctl_buf_bytes(&events, rows[i].after.data, rows[i].after.len);
        if (r->rows.kind == LS_ROW_UPDATE) {
            ls_ctl_buf_bytes(&events, rows[i].before.data, rows[i].before.len);
        }
    }
    uint8_t *map = (uint8_t *)events.text, *event = map + r->map_event.size;
    uint16_t flags = (r->rows.flags | LS_ROWS_STATEMENT_END) &
                     ~(LS_ROWS_NO_FOREIGN_KEY_CHECKS | LS_ROWS_NO_UNIQUE_CHECKS);
    stamp(r, map, r->map_event.size);
    stamp(r, event, events.size - r->map_event.size);
    event[LS_EVENT_TYPE_AT] += LS_ROW_DELETE - 2 * (int)r->rows.kind; /* swaps INSERT and DELETE */
    memcpy(event + LS_ROWS_FLAGS_AT, &flags, sizeof(flags));
    if (r->rows.kind ==
        LS_ROW_UPDATE) { /* the images have changed places, and so do their bitmaps */
        size_t size = (r->rows.count + 7) / 8;

        memcpy(event + r->rows.head - 2 * size, r->rows.present[1], size);
        memcpy(event + r->rows.head - size, r->rows.present[0], size);
    }
    if (!ls_send_events(r->node, &events)) {
        refuse_for_error(r);
    }
    ls_ctl_buf_free(&events);
}

/* A batch also differs if it has one row twice, so a difference is confirmed row by row. */
static void reverse_batch(struct reversal *r, const struct row *rows, size_t count)
{
    if (are_unchanged(r, rows, count)) {
        apply_inverse(r, rows, count);
        return;
    }
    for (size_t i = count; !r->stopped && i-- > 0;) {
        if (are_unchanged(r, &rows[i], 1)) {
            apply_inverse(r, &rows[i], 1);
        } else if (!r->stopped) {
            name_changed_row(r, &rows[i]);
        }
    }
}

static struct ls_piece next_image(struct ls_rows *rows, const struct ls_table_map *map,
                                  unsigned which)
{
    const uint8_t *start = rows->rest.pos;

    ls_rows_next_image(rows, map, which, NULL);
    return (struct ls_piece){start, (size_t)(rows->rest.pos - start)};
}

/* The plan has decoded these events before. Returns the number of rows. */
static size_t reverse_record(struct reversal *r, const struct ls_ctl_buf *record)
{
    struct ls_reader in = ls_reader_init(record->text, record->size);
    struct row *rows = NULL;
    size_t count = 0;

    ls_events_next(&in, &r->map_event);
    ls_events_next(&in, &r->event);
    ls_table_map_read(&r->map_event, &r->map);
    ls_rows_read(&r->event, &r->rows);
    r->table = ls_undo_find_table(r->plan, r->map.db, r->map.name);
    for (struct ls_rows rest = r->rows; r->table->taken && ls_reader_left(&rest.rest) > 0;
         count++) {
        rows =
            count % BATCH_ROWS == 0 ? ls_ctl_grow(rows, count + BATCH_ROWS, sizeof(*rows)) : rows;
        rows[count].before = next_image(&rest, &r->map, 0);
        rows[count].after =
            rest.kind == LS_ROW_UPDATE ? next_image(&rest, &r->map, 1) : rows[count].before;
    }
    for (size_t left = count; left > 0 && !r->stopped;) {
        size_t size = left < BATCH_ROWS ? left : BATCH_ROWS;

        left -= size;
        reverse_batch(r, rows + left, size);
    }
    free(rows);
    return count;
}

enum ls_rc ls_undo_reverse(struct ls_undo_plan *p, struct ls_ctl_node *n, struct ls_error *err)
{
    struct reversal *r = ls_ctl_alloc(sizeof(*r));
    struct ls_ctl_buf record = {0};
    int64_t done = 0, total = 0;
    enum ls_rc rc = LS_OK;

    r->plan = p;
    r->node = n;
    for (size_t i = 0; i < p->table_count; i++) {
        const int64_t *rows = p->tables[i]->rows;

        total += p->tables[i]->taken ? rows[0] + rows[1] + rows[2] : 0;
    }
    while (rc == LS_OK && !r->stopped && !ls_ctl_interrupted() && p->spool.size > 0) {
        rc = ls_spool_pop(&p->spool, &record, err);
        done += rc == LS_OK ? (int64_t)reverse_record(r, &record) : 0;
        ls_ctl_progress(done, total, "rows", "Taking back");
    }
    ls_ctl_progress_end();
    ls_ctl_buf_free(&record);
    free(r);
    return ls_ctl_interrupted() ? ls_error_set(err, LS_E_INTERRUPTED, "interrupted") : rc;
}
