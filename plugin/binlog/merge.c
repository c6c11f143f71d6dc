/* Reads one statement at a time, and appends its row events to the open statement where it fits. */
#include "plugin/binlog/merge.h"

#include "plugin/binlog/rows.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"

#include <stdlib.h>
#include <string.h>

#define SAVEPOINT "SAVEPOINT "
#define AFTER_ID (LS_EVENT_HEADER + LS_TABLE_ID_SIZE)
#define FIRST_CAPACITY 4096

/* ---- reading ---- */

struct statement {
    size_t map_count;
    struct ls_binlog_event maps[LS_MERGE_TABLES];
    struct ls_reader rows; /* stands before its first row event */
    size_t row_events;
    enum ls_row_kind kind; /* of that event */
};

enum reading { READ_STATEMENT, READ_END, READ_REFUSED };

static bool is_plain_savepoint(const struct ls_binlog_event *e)
{
    struct ls_query q;
    struct ls_query_session session;

    if (e->type != LS_EVENT_QUERY || !ls_events_query(e, &q) || q.len <= strlen(SAVEPOINT) ||
        memcmp(q.text, SAVEPOINT, strlen(SAVEPOINT)) != 0) {
        return false;
    }
    ls_events_session(e, &session);
    return session.settings.len == 0;
}

static bool is_same_map(const struct ls_binlog_event *a, const struct ls_binlog_event *b)
{
    return a->size == b->size &&
           memcmp(a->bytes + AFTER_ID, b->bytes + AFTER_ID, a->size - AFTER_ID) == 0;
}

/* Returns the index of the map with this event's table id; map_count if there is none. */
static size_t find_id(const struct statement *s, const struct ls_binlog_event *e)
{
    size_t i = 0;

    while (i < s->map_count && ls_event_table_id(&s->maps[i]) != ls_event_table_id(e)) {
        i++;
    }
    return i;
}

static bool read_map(struct statement *s, const struct ls_binlog_event *e)
{
    struct ls_piece names[2];

    if (s->row_events > 0 || !ls_table_map_names(e, names)) {
        return false;
    }
    const size_t known = find_id(s, e);
    if (known < s->map_count) {
        return is_same_map(&s->maps[known], e);
    }
    if (s->map_count == LS_MERGE_TABLES) {
        return false;
    }
    s->maps[s->map_count++] = *e;
    return true;
}

static bool has_all_columns(const struct ls_rows *rows)
{
    for (uint32_t i = 0; i < rows->count; i++) {
        if (!ls_rows_have_column(rows, i)) {
            return false;
        }
    }
    return true;
}

/* A check that one event turns off stays off for the rest of an applier's transaction. The server
 * skips an event with the highest table id. */
static bool read_rows(const struct statement *s, const struct ls_binlog_event *e,
                      struct ls_rows *rows)
{
    return ls_rows_read(e, rows) && !rows->compressed &&
           (rows->flags & ~LS_ROWS_STATEMENT_END) == 0 && has_all_columns(rows) &&
           ls_event_table_id(e) < UINT32_MAX && find_id(s, e) < s->map_count;
}

static enum reading read_statement(struct ls_reader *r, struct statement *s)
{
    struct ls_binlog_event e;
    struct ls_rows rows;
    struct ls_reader before = *r;

    s->map_count = s->row_events = 0;
    for (; ls_events_next(r, &e); before = *r) {
        if (e.type == LS_EVENT_TABLE_MAP) {
            if (!read_map(s, &e)) {
                return READ_REFUSED;
            }
        } else if (read_rows(s, &e, &rows)) {
            if (s->row_events++ == 0) {
                s->rows = before;
                s->kind = rows.kind;
            }
            if (rows.flags == LS_ROWS_STATEMENT_END) {
                return READ_STATEMENT;
            }
        } else if (s->map_count > 0 || (e.type != LS_EVENT_ANNOTATE && !is_plain_savepoint(&e))) {
            return READ_REFUSED;
        }
    }
    return s->map_count == 0 && ls_reader_left(&before) == 0 ? READ_END : READ_REFUSED;
}

static bool passes(const struct ls_binlog_event *map, ls_table_test *test)
{
    struct ls_piece names[2];

    return ls_table_map_names(map, names) && test(names);
}

bool ls_merge_accepts(struct ls_piece events, ls_table_test *accepts)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);
    struct statement s;
    enum reading result;
    bool has_rows = false;

    while ((result = read_statement(&r, &s)) == READ_STATEMENT) {
        for (size_t i = 0; i < s.map_count; i++) {
            if (!passes(&s.maps[i], accepts)) {
                return false;
            }
        }
        has_rows = true;
    }
    return result == READ_END && has_rows;
}

/* ---- writing ---- */

/* Returns the copy. */
static uint8_t *append(struct ls_merge_bytes *b, const void *bytes, size_t size)
{
    if (size > b->capacity - b->size) {
        b->capacity = 2 * (b->size + size) + FIRST_CAPACITY;
        b->at = ls_resize(b->at, b->capacity);
    }
    b->size += size;
    return memcpy(b->at + b->size - size, bytes, size);
}

static uint8_t *append_event(struct ls_merge_bytes *b, const struct ls_binlog_event *e, size_t map)
{
    uint8_t *copy = append(b, e->bytes, e->size);

    memset(copy + LS_EVENT_HEADER, 0, LS_TABLE_ID_SIZE);
    copy[LS_EVENT_HEADER] = (uint8_t)(map + 1);
    return copy;
}

static void end_statement(struct ls_merge *m)
{
    if (m->map_count == 0) {
        return;
    }
    for (size_t i = 0; i < m->map_count; i++) {
        (void)append_event(&m->done, &m->maps[i], i);
    }
    m->rows.at[m->last_event + LS_ROWS_FLAGS_AT] = LS_ROWS_STATEMENT_END;
    (void)append(&m->done, m->rows.at, m->rows.size);
    m->rows.size = m->map_count = 0;
}

/* Returns the index of an equal map in the open statement; map_count if there is none. */
static size_t find_map(const struct ls_merge *m, const struct ls_binlog_event *map)
{
    size_t i = 0;

    while (i < m->map_count && !is_same_map(&m->maps[i], map)) {
        i++;
    }
    return i;
}

static bool is_same_name(struct ls_piece a, struct ls_piece b)
{
    return a.len == b.len && memcmp(a.data, b.data, a.len) == 0;
}

/* Two origins can describe one table differently. The server would open it twice. */
static bool has_table(const struct ls_merge *m, const struct ls_binlog_event *map)
{
    struct ls_piece wanted[2], names[2];

    for (size_t i = 0; i < m->map_count; i++) {
        if (ls_table_map_names(map, wanted) && ls_table_map_names(&m->maps[i], names) &&
            is_same_name(names[0], wanted[0]) && is_same_name(names[1], wanted[1])) {
            return true;
        }
    }
    return false;
}

/* Asks only once for a map of the open statement, because the test can cost a system call. */
static bool has_children(struct ls_merge *m, const struct ls_binlog_event *map, size_t place)
{
    if (place == m->map_count) {
        return passes(map, m->may_have_children);
    }
    m->is_childless[place] = m->is_childless[place] || !passes(map, m->may_have_children);
    return !m->is_childless[place];
}

static bool fits(struct ls_merge *m, const struct statement *s)
{
    size_t count = m->map_count;

    for (size_t i = 0; i < s->map_count; i++) {
        const size_t place = find_map(m, &s->maps[i]);
        const bool is_new = place == m->map_count;

        count += is_new;
        if ((is_new && has_table(m, &s->maps[i])) ||
            ((int)s->kind != m->kind && has_children(m, &s->maps[i], place))) {
            return false;
        }
    }
    return count <= LS_MERGE_TABLES;
}

static void add_statement(struct ls_merge *m, struct statement *s)
{
    size_t places[LS_MERGE_TABLES] = {};
    struct ls_binlog_event e;

    if (m->map_count == 0 || !fits(m, s)) {
        end_statement(m);
        m->kind = (int)s->kind;
    }
    for (size_t i = 0; i < s->map_count; i++) {
        places[i] = find_map(m, &s->maps[i]);
        if (places[i] == m->map_count) {
            m->is_childless[m->map_count] = false;
            m->maps[m->map_count++] = s->maps[i];
        }
    }
    for (size_t i = 0; i < s->row_events && ls_events_next(&s->rows, &e); i++) {
        m->last_event = m->rows.size;
        append_event(&m->rows, &e, places[find_id(s, &e)])[LS_ROWS_FLAGS_AT] = 0;
    }
}

void ls_merge_add(struct ls_merge *m, struct ls_piece events)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);
    struct statement s;
    enum reading result;

    while ((result = read_statement(&r, &s)) == READ_STATEMENT) {
        add_statement(m, &s);
    }
    LS_ASSERT(result == READ_END);
}

struct ls_piece ls_merge_end(struct ls_merge *m)
{
    end_statement(m);
    return (struct ls_piece){m->done.at, m->done.size};
}

void ls_merge_free(struct ls_merge *m)
{
    free(m->done.at);
    free(m->rows.at);
}
