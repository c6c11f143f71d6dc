/* Row events from other nodes, statements from clients, times from users: whatever the bytes, each
 * value lies within its event, and its text fits. The first bytes also shape a valid table map. */
#include "plugin/binlog/first_event.h"
#include "plugin/binlog/merge.h"
#include "plugin/binlog/row_changes.h"
#include "plugin/binlog/split_rows.h"
#include "plugin/binlog/statement_time.h"
#include "plugin/binlog/table_writes.h"
#include "plugin/binlog/values.h"
#include "plugin/binlog/version_ends.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/schema/sql_words.h"
#include "plugin/records/change_rule.h"
#include "plugin/sql/ddl_effect.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/spill.h"

#include <stdlib.h>

#define SHAPE_BYTES 3

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static struct ls_table_map map;
static struct ls_change_record record;

static void check_value(const struct ls_column *c, struct ls_value v, const struct ls_reader *in)
{
    char text[LS_VALUE_TEXT_SIZE];
    void *inflated;

    LS_ASSERT(v.bytes >= in->pos && v.bytes + v.size <= in->end);
    if (ls_column_class(c) == LS_CLASS_BYTES) {
        ls_value_inflate(c, &v, &inflated);
        free(inflated);
    } else {
        ls_value_format(c, &v, v.size % 2 == 0, text);
        LS_ASSERT(text[0] != '\0' && strchr(text, '\'') == NULL);
    }
}

static void check_rows(struct ls_rows rows)
{
    static struct ls_value values[LS_COLUMNS_MAX];
    const struct ls_reader in = rows.rest;

    while (ls_reader_left(&rows.rest) > 0 && ls_rows_next_image(&rows, &map, 0, values)) {
        for (uint32_t i = 0; i < map.count; i++) {
            if (values[i].state == LS_VALUE_SET) {
                check_value(&map.columns[i], values[i], &in);
            }
        }
    }
}

/* One column, with the input's first bytes as its type and metadata. */
static void check_shaped(const uint8_t *data, size_t size)
{
    static const uint8_t types[] = {1,  2,  3,  4,  5,  7,   8,   9,   10,  11,  12, 13,
                                    15, 16, 17, 18, 19, 140, 141, 246, 252, 254, 255};
    uint8_t event[LS_EVENT_HEADER + 17] = {}, *columns = event + LS_EVENT_HEADER + 12, all = 1;

    memcpy(columns, (uint8_t[]){1, types[data[0] % sizeof(types)], 2, data[1], data[2]}, 5);
    if (ls_table_map_read(&(struct ls_binlog_event){event, sizeof(event), LS_EVENT_TABLE_MAP},
                          &map)) {
        check_rows(
            (struct ls_rows){.count = 1,
                             .present = {&all, &all},
                             .rest = ls_reader_init(data + SHAPE_BYTES, size - SHAPE_BYTES)});
    }
}

static void check_write(void *ctx, const struct ls_row_event *e)
{
    LS_ASSERT(e->inserts + e->updates + e->deletes == 1);
    (void)ls_update_may_change(&e->map, &e->event, UINT64_MAX);
}

static bool is_any_table(const struct ls_piece names[2])
{
    return true;
}

static bool changes_first(const struct ls_row_event *e)
{
    return ls_update_may_change_column(&e->map, &e->event, 0);
}

static bool count_bytes(void *total, struct ls_piece bytes)
{
    *(size_t *)total += bytes.len;
    return true;
}

static int first_column(void *ctx, const struct ls_piece names[2])
{
    return 0;
}

/* A copy for another series is a series of whole events, and so is a joined event. */
static void check_series(struct ls_piece events)
{
    struct ls_split_rows split;
    size_t size = 0, joined = 0;
    void *copy = ls_version_ends_set(events, LS_ENDS_IN_2106, first_column, NULL, &size);

    LS_ASSERT(copy == NULL || ls_events_are_whole(copy, size));
    ls_spill_free(copy);
    if (ls_split_rows_find(events, 0, &split)) {
        LS_ASSERT(ls_split_rows_join(events, &split, count_bytes, &joined));
        LS_ASSERT(joined == split.joined_size && joined < split.size);
    }
}

/* What was merged is itself a series of whole statements. */
static void check_merge(struct ls_piece events)
{
    struct ls_merge merge = {.may_have_children = is_any_table};

    if (ls_merge_accepts(events, is_any_table)) {
        ls_merge_add(&merge, events);
        ls_merge_add(&merge, events);
        LS_ASSERT(ls_merge_accepts(ls_merge_end(&merge), is_any_table));
        ls_merge_free(&merge);
    }
}

/* The input as events, and as the body of a row event behind a valid table map. */
static void check_events(const uint8_t *data, size_t size)
{
    static const uint8_t columns[] = {1, 'd', 0, 1, 't', 0, 2, 3, 15, 2, 9, 0, 3};
    const size_t map_size = LS_EVENT_HEADER + 8 + sizeof(columns), head = LS_EVENT_HEADER + 6;
    const uint32_t sizes[] = {(uint32_t)map_size, (uint32_t)(head + size)};
    const struct ls_first_event_rules rules = {is_any_table, changes_first};
    const struct ls_statement_time time = {0, 1};
    uint8_t *events = calloc(1, map_size + head + size);

    LS_ASSERT(events != NULL);
    events[LS_EVENT_TYPE_AT] = LS_EVENT_TABLE_MAP;
    memcpy(events + LS_EVENT_SIZE_AT, &sizes[0], sizeof(sizes[0]));
    memcpy(events + LS_EVENT_HEADER + 8, columns, sizeof(columns));
    events[map_size + LS_EVENT_TYPE_AT] = LS_EVENT_WRITE_ROWS + 1;
    memcpy(events + map_size + LS_EVENT_SIZE_AT, &sizes[1], sizeof(sizes[1]));
    memcpy(events + map_size + head, data, size);
    const struct ls_piece inputs[] = {{data, size}, {events, map_size + head + size}};
    for (size_t i = 0; i < 2; i++) {
        size_t total = 0;
        (void)ls_table_writes_each(inputs[i], check_write, NULL);
        LS_ASSERT(ls_statement_times_insert(inputs[i], &time, 1, count_bytes, &total));
        LS_ASSERT(total >= inputs[i].len);
        free(ls_first_events_add(inputs[i], &rules, &total));
        check_series(inputs[i]);
        check_merge(inputs[i]);
    }
    free(events);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct ls_logged_sql sql = {(const char *)data, size, "db"};
    struct ls_ctl_buf text = {};
    struct ls_rows rows;
    int64_t first, last;

    if (size >= LS_EVENT_HEADER) {
        (void)ls_table_map_read(&(struct ls_binlog_event){data, size, LS_EVENT_TABLE_MAP}, &map);
        ls_events_session(&(struct ls_binlog_event){data, size, LS_EVENT_QUERY},
                          &(struct ls_query_session){});
        if (ls_rows_read(&(struct ls_binlog_event){data, size, 23 + data[0] % 10}, &rows)) {
            LS_ASSERT(rows.head <= size);
            (void)ls_rows_have_column(&rows, rows.count - 1);
        }
    }
    if (size > SHAPE_BYTES) {
        check_shaped(data, size);
        check_events(data, size);
    }
    LS_ASSERT(!ls_change_decode(data, size, &record) || record.statement_size < size);
    (void)ls_ddl_may_change_columns(&sql, "db", "t`\xc3\xa9");
    ls_words_add_masked(&text, &sql, 200);
    (void)ls_moment_parse(text.text, 1800000000, &first, NULL);
    LS_ASSERT(!ls_seqnos_parse(text.text, &first, &last) || (first > 0 && first <= last));
    (void)ls_tables_match(&(struct ls_ctl_list){(const char *[]){text.text}, 1}, "db", "t");
    ls_ctl_buf_free(&text);
    return 0;
}
