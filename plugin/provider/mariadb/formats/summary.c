/* Sums up a write-set's row events by table, or takes the subject of its statement. */
#include "plugin/provider/mariadb/formats/summary.h"

#include "plugin/binlog/rows.h"
#include "plugin/sql/statement.h"
#include "wsrep/base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

constexpr size_t MAPS_MAX = 64; /* a statement joins at most 61 tables */
constexpr size_t CHANGES_MAX = 64;
#define CHANGES_SHOWN 3
constexpr size_t EVENTS_MAX = 200'000; /* 1.6 GB of full row events */

struct table {
    uint64_t id;
    struct ls_piece names[2]; /* database and table */
};

struct change {
    struct table table;
    const char *verb;
    size_t bytes;
};

struct tally {
    struct table maps[MAPS_MAX]; /* a ring of the latest ones */
    size_t map_count;
    struct change changes[CHANGES_MAX];
    size_t change_count;
};

struct line {
    char *text;
    size_t used;
    bool full;
};

/* The length of the printable UTF-8 character at s, of the three bytes that names allow; or 0. */
static size_t character_length(const uint8_t *s, size_t left)
{
    uint32_t code = 0;
    size_t len = ls_text_decode_utf8(s, left, &code);

    return code < ' ' || (code >= 0x7f && code < 0xa0) || code > 0xffff ? 0 : len;
}

static void put_bytes(struct line *l, const void *bytes, size_t size)
{
    const uint8_t *s = bytes;

    for (size_t i = 0; i < size && !l->full;) {
        size_t len = character_length(s + i, size - i);
        size_t step = len > 0 ? len : 1;
        l->full = l->used + step >= LS_SUMMARY_SIZE;
        if (!l->full) {
            memcpy(l->text + l->used, len > 0 ? s + i : (const uint8_t *)"?", step);
            l->used += step;
        }
        i += step;
    }
    l->text[l->used] = '\0';
}

static void put(struct line *l, const char *text)
{
    put_bytes(l, text, strlen(text));
}

/* Row events come in two versions, each also compressed. NULL: another event. */
static const char *verb_of(uint8_t type)
{
    static const uint8_t first_types[] = {23, 30, 166, 169};
    static const char *const verbs[] = {"INSERT", "UPDATE", "DELETE"};

    for (size_t i = 0; i < sizeof(first_types); i++) {
        if (type >= first_types[i] && type < first_types[i] + 3) {
            return verbs[type - first_types[i]];
        }
    }
    return NULL;
}

static const struct table *find_map(const struct tally *t, uint64_t id)
{
    for (size_t age = 1; id != UINT64_MAX && age <= t->map_count && age <= MAPS_MAX; age++) {
        const struct table *table = &t->maps[(t->map_count - age) % MAPS_MAX];
        if (table->id == id) {
            return table;
        }
    }
    return NULL;
}

static void note_rows(struct tally *t, const struct table *table, const char *verb, size_t bytes)
{
    size_t smallest = 0;

    for (size_t i = 0; i < t->change_count; i++) {
        struct change *c = &t->changes[i];
        if (c->verb == verb && c->table.id == table->id) {
            c->bytes += bytes;
            return;
        }
        smallest = c->bytes < t->changes[smallest].bytes ? i : smallest;
    }
    size_t at = t->change_count < CHANGES_MAX ? t->change_count++ : smallest;
    t->changes[at] = (struct change){*table, verb, bytes};
}

static int larger_first(const void *a, const void *b)
{
    size_t x = ((const struct change *)a)->bytes, y = ((const struct change *)b)->bytes;

    return (x < y) - (x > y);
}

static void put_changes(struct line *l, struct tally *t)
{
    qsort(t->changes, t->change_count, sizeof(t->changes[0]), larger_first);
    for (size_t i = 0; i < t->change_count && i < CHANGES_SHOWN; i++) {
        const struct change *c = &t->changes[i];
        put(l, i > 0 ? ", " : "");
        put(l, c->verb);
        put(l, " on ");
        put_bytes(l, c->table.names[0].data, c->table.names[0].len);
        put(l, ".");
        put_bytes(l, c->table.names[1].data, c->table.names[1].len);
    }
    put(l, t->change_count > CHANGES_SHOWN ? " and more" : "");
}

/* What may be shown of a statement: keywords from fixed lists, and the name of a schema object.
 * Never an account or a literal. */
static void put_keywords(struct line *l, const struct ls_statement *st)
{
    put(l, st->verb != LS_VERB_OTHER && st->verb != LS_VERB_SET ? st->verb_word : "a statement");
    if (st->target_word[0] != '\0') {
        put(l, " ");
        put(l, st->target_word);
    }
}

static bool shows_name(const struct ls_statement *st)
{
    return st->target != LS_ON_OTHER && st->object.name.size > 0 && *st->at_name.at != '\'' &&
           *st->object.name.at != '\'';
}

static void put_statement(struct line *l, const struct ls_query *q)
{
    const struct ls_statement st = ls_statement_of(q->text, q->len);

    put_keywords(l, &st);
    if (!shows_name(&st)) {
        return;
    }
    put(l, st.target == LS_ON_INDEX ? " ON " : " ");
    if (st.object.db.size > 0) {
        put_bytes(l, st.object.db.at, st.object.db.size);
        put(l, ".");
    } else if (st.target != LS_ON_DATABASE && q->db_len > 0) {
        put_bytes(l, q->db, q->db_len);
        put(l, ".");
    }
    put_bytes(l, st.object.name.at, st.object.name.size);
}

/* Its bytes would pass for the end of a name, as in TRUNCATE t. */
static void drop_checksum(const struct ls_binlog_event *e, struct ls_query *q)
{
    const size_t size = sizeof(uint32_t);

    if (q->inflated == NULL && q->len >= size) {
        struct ls_reader r = ls_reader_init(e->bytes + e->size - size, size);
        q->len -= crc32_z(0, e->bytes, e->size - size) == ls_get_u32(&r) ? size : 0;
    }
}

/* Tallies the row changes. If there are none, returns whether *query has a statement. */
static bool read_events(const void *events, size_t size, struct tally *tally,
                        struct ls_query *query)
{
    struct ls_reader r = ls_reader_init(events, size);
    struct ls_binlog_event e, last = {};

    for (size_t n = 0; n < EVENTS_MAX && ls_events_next(&r, &e); n++) {
        const char *verb = verb_of(e.type);
        struct table map = {.id = ls_event_table_id(&e)};
        const struct table *table = verb != NULL ? find_map(tally, map.id) : NULL;
        if (table != NULL) {
            note_rows(tally, table, verb, e.size);
        } else if (ls_table_map_names(&e, map.names)) {
            tally->maps[tally->map_count++ % MAPS_MAX] = map;
        }
        last = e;
    }
    if (tally->change_count > 0 || last.bytes == NULL || !ls_events_query(&last, query)) {
        return false;
    }
    drop_checksum(&last, query);
    return true;
}

void ls_summary_of(const void *events, size_t size, char out[LS_SUMMARY_SIZE])
{
    struct line line = {.text = out};
    struct tally tally = {};
    struct ls_query query;

    out[0] = '\0';
    if (read_events(events, size, &tally, &query)) {
        put_statement(&line, &query);
        free(query.inflated);
    } else if (tally.change_count > 0) {
        put_changes(&line, &tally);
    } else {
        put(&line, "a write-set");
    }
}

static void put_unquoted(struct line *l, const struct ls_lexer *s)
{
    char name[LS_SUMMARY_SIZE];
    const size_t len = ls_lexer_unquote(s, name, sizeof(name));

    put_bytes(l, name, len < sizeof(name) ? len : sizeof(name) - 1);
}

static void take_statement(const struct ls_query *q, struct ls_subject *out)
{
    const struct ls_statement st = ls_statement_of(q->text, q->len);
    struct line schema = {.text = out->schema};

    put_keywords(&(struct line){.text = out->statement}, &st);
    if ((st.target != LS_ON_TABLE && st.target != LS_ON_INDEX) || !shows_name(&st)) {
        return;
    }
    put_unquoted(&(struct line){.text = out->table}, &st.object.name);
    if (st.object.db.size > 0) {
        put_unquoted(&schema, &st.object.db);
    } else {
        put_bytes(&schema, q->db, q->db_len);
    }
}

void ls_subject_of(const void *events, size_t size, struct ls_subject *out)
{
    struct tally tally = {};
    struct ls_query query;

    *out = (struct ls_subject){};
    if (read_events(events, size, &tally, &query)) {
        take_statement(&query, out);
        free(query.inflated);
    } else if (tally.change_count > 0) {
        const struct table *t = &tally.changes[0].table;
        put_bytes(&(struct line){.text = out->schema}, t->names[0].data, t->names[0].len);
        put_bytes(&(struct line){.text = out->table}, t->names[1].data, t->names[1].len);
    }
}

bool ls_summary_statement(const void *events, size_t size, struct ls_query *query,
                          struct ls_query_session *session)
{
    struct ls_reader r = ls_reader_init(events, size);
    struct ls_binlog_event e, last = {};

    while (ls_events_next(&r, &e)) {
        last = e;
    }
    if (last.bytes == NULL || !ls_events_query(&last, query)) {
        return false;
    }
    drop_checksum(&last, query);
    ls_events_session(&last, session);
    return true;
}

bool ls_summary_is(const void *events, size_t size, bool (*matches)(const char *text, size_t len))
{
    struct ls_reader r = ls_reader_init(events, size);
    struct ls_binlog_event e;
    struct ls_query q = {};
    bool found = false;

    while (!found && ls_events_next(&r, &e)) {
        if (ls_events_query(&e, &q)) {
            drop_checksum(&e, &q);
            found = matches(q.text, q.len);
            free(q.inflated);
        }
    }
    return found;
}

/* ---- the count of a table's rows ---- */

static uint64_t count_event(struct ls_rows *rows, const struct ls_table_map *map)
{
    uint64_t count = 0;

    for (size_t left; (left = ls_reader_left(&rows->rest)) > 0; count++) {
        if (rows->compressed || !ls_rows_next_image(rows, map, 0, NULL) ||
            (rows->kind == LS_ROW_UPDATE && !ls_rows_next_image(rows, map, 1, NULL)) ||
            ls_reader_left(&rows->rest) == left) {
            return 1;
        }
    }
    return count;
}

static bool is_name(struct ls_piece name, const char *text)
{
    return name.len == strlen(text) && memcmp(name.data, text, name.len) == 0;
}

uint64_t ls_row_count(struct ls_piece events, const char *db, const char *table)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);
    struct ls_binlog_event e;
    struct ls_table_map map;
    struct ls_piece names[2];
    struct ls_rows rows;
    bool is_mapped = false;
    uint64_t count = 0;

    while (ls_events_next(&r, &e)) {
        if (ls_table_map_names(&e, names) && is_name(names[0], db) && is_name(names[1], table)) {
            is_mapped = ls_table_map_read(&e, &map);
        } else if (is_mapped && ls_rows_read(&e, &rows) && ls_event_table_id(&e) == map.id) {
            count += count_event(&rows, &map);
        }
    }
    return count;
}
