/* See describe.h. */
#include "plugin/ctl/archive/history/describe.h"

#include "plugin/binlog/values.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/schema/value_text.h"
#include "wsrep/base/alloc.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define STATEMENTS_KEPT 100
constexpr size_t STATEMENT_BYTES = 4096;
#define STATEMENTS_PRINTED 3
#define STATEMENT_BYTES_PRINTED 300

static const char *const counted[] = {"inserted", "updated", "deleted"};
static const char *const verbs[] = {"INSERT", "UPDATE", "DELETE"};

struct tally {
    const struct ls_ctl_list *patterns;
    json_t *tables, *statements;
    int64_t rows, statement_count;
    bool matches;
};

static json_t *table_entry(json_t *tables, const struct ls_table_map *map)
{
    json_t *entry;
    size_t i;

    json_array_foreach(tables, i, entry)
    {
        if (ls_ctl_json_is(entry, "table", map->name) && ls_ctl_json_is(entry, "schema", map->db)) {
            return entry;
        }
    }
    entry = json_pack("{s:o, s:o, s:i, s:i, s:i}", "schema", ls_ctl_json_text(map->db), "table",
                      ls_ctl_json_text(map->name), counted[0], 0, counted[1], 0, counted[2], 0);
    json_array_append_new(tables, entry);
    return entry;
}

/* values: space for two images, or NULL. */
static bool next_row(struct ls_rows *rows, const struct ls_table_map *map, struct ls_value *values)
{
    return ls_rows_next_image(rows, map, 0, values) &&
           (rows->kind != LS_ROW_UPDATE ||
            ls_rows_next_image(rows, map, 1, values != NULL ? values + map->count : NULL));
}

static void tally_rows(struct tally *t, const struct ls_change *c)
{
    json_t *entry = table_entry(t->tables, c->map);
    json_t *total = json_object_get(entry, counted[c->rows.kind]);
    struct ls_rows rows = c->rows;
    int64_t count = 0;

    for (; ls_reader_left(&rows.rest) > 0; count++) {
        if (!next_row(&rows, c->map, NULL)) {
            json_object_set_new(entry, "undecodable", json_true());
            break;
        }
    }
    json_integer_set(total, json_integer_value(total) + count);
    t->rows += count;
    t->matches = true;
}

static enum ls_rc tally_change(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct ls_logged_sql sql = {c->text, c->text_size, c->db};
    struct tally *t = ctx;

    if (c->map != NULL && ls_tables_match(t->patterns, c->map->db, c->map->name)) {
        tally_rows(t, c);
    }
    if (c->event.type == LS_EVENT_QUERY) {
        t->matches |= ls_tables_are_named(t->patterns, &sql);
    }
    if (c->text != NULL && t->statement_count++ < STATEMENTS_KEPT) {
        LS_AUTO_BUF struct ls_ctl_buf text = {};

        ls_words_add_masked(&text, &sql, STATEMENT_BYTES);
        json_array_append_new(t->statements, ls_ctl_json_text(text.text));
    }
    return LS_OK;
}

enum ls_rc ls_describe_transaction(struct ls_history *h, const struct ls_ctl_list *tables,
                                   json_t **out, bool *matches, struct ls_error *err)
{
    const struct ls_transaction *trx = &h->transaction;
    struct tally t = {tables, json_array(), json_array(), 0, 0, false};
    bool uncertain = trx->orphaned || trx->unconfirmed ||
                     (trx->fate != LS_FATE_FAILED && trx->ending.other_error != 0);
    enum ls_rc rc = ls_changes_each(h, tally_change, &t, err);
    json_auto_t *description = json_pack(
        "{s:I, s:s, s:I, s:s, s:o, s:b, s:b, s:b, s:I, s:o, s:I, s:o}", "seqno",
        (json_int_t)trx->seqno, "time", ls_moment_text(trx->time_s).text, "unix_time",
        (json_int_t)trx->time_s, "cluster_uuid", LS_UUID_STR(&h->config.group), "node",
        ls_ctl_json_text(trx->node), "ddl", trx->has_statement, "failed",
        trx->fate == LS_FATE_FAILED, "uncertain", uncertain, "rows", (json_int_t)t.rows, "tables",
        t.tables, "statement_count", (json_int_t)t.statement_count, "statements", t.statements);

    *matches = t.matches;
    *out = rc == LS_OK ? json_incref(description) : NULL;
    return rc;
}

static void add_table(struct ls_ctl_buf *b, const json_t *table)
{
    const char *separator = ":";

    ls_ctl_buf_add(b, "%s%s.%s", b->size > 0 ? "; " : "", ls_ctl_json_get(table, "schema"),
                   ls_ctl_json_get(table, "table"));
    for (size_t kind = 0; kind < 3; kind++) {
        int64_t count = ls_ctl_json_number(table, counted[kind], 0);

        if (count > 0) {
            ls_ctl_buf_add(b, "%s %" PRId64 " %s", separator, count, counted[kind]);
            separator = ",";
        }
    }
    if (json_object_get(table, "undecodable") != NULL) {
        ls_ctl_buf_add(b, "%s rows that cannot be counted", separator);
    }
}

/* A statement that does not fit loses its settings first. */
static void print_statement(const char *text)
{
    struct ls_logged_sql sql = {text, strlen(text), ""};
    LS_AUTO_BUF struct ls_ctl_buf line = {};

    if (sql.size > STATEMENT_BYTES_PRINTED) {
        text = ls_words_skip_settings(&sql).text;
    }
    for (; *text != '\0' && (line.size < STATEMENT_BYTES_PRINTED || (*text & 0x80) != 0); text++) {
        if (!isspace((unsigned char)*text)) {
            ls_ctl_buf_bytes(&line, text, 1);
        } else if (line.size > 0 && line.text[line.size - 1] != ' ') {
            ls_ctl_buf_bytes(&line, " ", 1);
        }
    }
    ls_ctl_say(LS_CTL_DIM, "    %s%s", ls_ctl_buf_text(&line), *text != '\0' ? "..." : "");
}

void ls_describe_print(const json_t *d)
{
    const json_t *statements = json_object_get(d, "statements"), *table;
    int64_t count = ls_ctl_json_number(d, "statement_count", 0);
    LS_AUTO_BUF struct ls_ctl_buf what = {};
    size_t i;

    if (ls_ctl_json_true(d, "ddl")) {
        ls_ctl_buf_add(&what, "DDL%s%s", ls_ctl_json_true(d, "failed") ? ", failed" : "",
                       ls_ctl_json_true(d, "uncertain") ? ", outcome uncertain" : "");
    }
    json_array_foreach(json_object_get(d, "tables"), i, table)
    {
        add_table(&what, table);
    }
    ls_ctl_put(LS_CTL_BOLD, "%" PRId64, ls_ctl_json_number(d, "seqno", 0));
    ls_ctl_say(LS_CTL_PLAIN, "  %s  %s  %s", ls_ctl_json_get(d, "time"), ls_ctl_json_get(d, "node"),
               ls_ctl_buf_text(&what));
    for (i = 0; i < json_array_size(statements) && i < STATEMENTS_PRINTED; i++) {
        print_statement(json_string_value(json_array_get(statements, i)));
    }
    if (count > STATEMENTS_PRINTED) {
        ls_ctl_say(LS_CTL_DIM, "    and %" PRId64 " more", count - STATEMENTS_PRINTED);
    }
}

/* ---- rows ---- */

/* The image of a BINARY, INET or UUID column lacks the zeros at its end. */
bool ls_describe_bytes(struct ls_ctl_buf *b, const struct ls_column *type, struct ls_value v,
                       const struct ls_table_column *column)
{
    bool padded = type->type == LS_TYPE_CHAR && column != NULL && column->charset[0] == '\0';
    LS_AUTO void *inflated = NULL;
    bool valid = ls_value_inflate(type, &v, &inflated);

    ls_ctl_buf_bytes(b, v.bytes, valid ? v.size : 0);
    for (size_t size = v.size; padded && size < type->size; size++) {
        ls_ctl_buf_bytes(b, "", 1);
    }
    return valid;
}

static void add_bytes(struct ls_ctl_buf *b, const struct ls_column *type, struct ls_value v,
                      const struct ls_table_column *column)
{
    LS_AUTO_BUF struct ls_ctl_buf bytes = {};

    if (!ls_describe_bytes(&bytes, type, v, column)) {
        ls_ctl_buf_add(b, "(corrupt)");
    } else if (ls_make_readable(&bytes, column)) {
        ls_ctl_buf_sql(b, "'%s'", bytes.text);
    } else {
        ls_ctl_buf_hex(b, bytes.text, bytes.size);
    }
}

/* The name of an ENUM's value, from a type like enum('a','it''s'); false if it has none. */
static bool add_enum_name(struct ls_ctl_buf *b, const struct ls_table_column *column,
                          uint64_t number)
{
    const char *at = strchr(column->full_type, '\'');

    for (uint64_t i = 1; at != NULL && *at == '\''; i++) {
        const char *start = at++;

        while (*at != '\0' && (*at != '\'' || at[1] == '\'')) {
            at += *at == '\'' ? 2 : 1;
        }
        if (*at != '\0' && i == number) {
            ls_ctl_buf_bytes(b, start, (size_t)(at + 1 - start));
            return true;
        }
        at = *at != '\0' && at[1] == ',' ? at + 2 : NULL;
    }
    return false;
}

void ls_describe_value(struct ls_ctl_buf *b, const struct ls_column *type, struct ls_value v,
                       const struct ls_table_column *column)
{
    enum ls_value_class class = ls_column_class(type);
    char text[LS_VALUE_TEXT_SIZE];

    if (v.state != LS_VALUE_SET) {
        ls_ctl_buf_add(b, "NULL");
        return;
    }
    if (class == LS_CLASS_BYTES) {
        add_bytes(b, type, v, column);
        return;
    }
    ls_value_format(type, &v, column != NULL && column->is_unsigned, text);
    if (type->type == LS_TYPE_ENUM && column != NULL &&
        add_enum_name(b, column, strtoull(text, NULL, 10))) {
        return;
    }
    ls_ctl_buf_add(b, class == LS_CLASS_TIME ? "'%s'" : "%s", text);
    if (class == LS_CLASS_INTEGER && column == NULL && text[0] == '-') {
        ls_value_format(type, &v, true, text);
        ls_ctl_buf_add(b, " (%s)", text);
    }
}

static json_t *bytes_json(const struct ls_column *type, struct ls_value v,
                          const struct ls_table_column *column)
{
    LS_AUTO_BUF struct ls_ctl_buf bytes = {}, hex = {};

    if (!ls_describe_bytes(&bytes, type, v, column)) {
        return json_pack("{s:b}", "corrupt", true);
    }
    if (ls_make_readable(&bytes, column)) {
        return json_stringn(bytes.text, bytes.size);
    }
    ls_ctl_buf_hex(&hex, bytes.text, bytes.size);
    return json_pack("{s:s%}", "hex", hex.text + 2, hex.size - 3);
}

/* Text and integers as they are, bytes as {"hex": ...}, anything else as its SQL without quotes. */
static json_t *value_json(const struct ls_column *type, struct ls_value v,
                          const struct ls_table_column *column)
{
    enum ls_value_class class = ls_column_class(type);
    LS_AUTO_BUF struct ls_ctl_buf b = {};
    size_t size = 0;
    char *end;

    if (v.state != LS_VALUE_SET || class == LS_CLASS_BYTES) {
        return v.state != LS_VALUE_SET ? json_null() : bytes_json(type, v, column);
    }
    ls_describe_value(&b, type, v, column);
    long long number = strtoll(b.text, &end, 10);
    bool integer = class == LS_CLASS_INTEGER && *end == '\0' && number != INT64_MAX;
    bool quoted = b.text[0] == '\'';
    for (size_t i = quoted; i < b.size - quoted; i++) {
        i += b.text[i] == '\''; /* it is doubled */
        b.text[size++] = b.text[i];
    }
    return integer ? json_integer(number) : json_stringn(b.text, size);
}

struct listing {
    int64_t seqno;
    const struct ls_ctl_list *patterns;
    struct ls_schema *schema;
};

/* For free(). */
static char *column_name(const struct ls_columns *columns, uint32_t i)
{
    const struct ls_table_column *column = ls_column_at(columns, i);

    return column != NULL ? ls_ctl_format("%s", column->name) : ls_ctl_format("@%" PRIu32, i + 1);
}

static json_t *image_json(const struct ls_table_map *map, const struct ls_value *values,
                          const struct ls_columns *columns)
{
    json_t *image = json_object();

    for (uint32_t i = 0; i < map->count; i++) {
        if (values[i].state != LS_VALUE_ABSENT) {
            LS_AUTO char *name = column_name(columns, i);

            json_object_set_new(image, name,
                                value_json(&map->columns[i], values[i], ls_column_at(columns, i)));
        }
    }
    return image;
}

json_t *ls_describe_row(int64_t seqno, enum ls_row_kind kind, const struct ls_table_map *map,
                        const struct ls_value *before, const struct ls_value *after,
                        const struct ls_columns *columns)
{
    return json_pack("{s:I, s:s, s:o, s:o, s:o?, s:o?}", "seqno", (json_int_t)seqno, "change",
                     verbs[kind], "schema", ls_ctl_json_text(map->db), "table",
                     ls_ctl_json_text(map->name), "before",
                     kind != LS_ROW_INSERT ? image_json(map, before, columns) : NULL, "after",
                     kind != LS_ROW_DELETE ? image_json(map, after, columns) : NULL);
}

static void print_image(const char *label, const struct ls_table_map *map,
                        const struct ls_value *values, const struct ls_columns *columns)
{
    LS_AUTO_BUF struct ls_ctl_buf line = {};

    for (uint32_t i = 0; i < map->count; i++) {
        if (values[i].state != LS_VALUE_ABSENT) {
            LS_AUTO char *name = column_name(columns, i);

            ls_ctl_buf_add(&line, "%s%s=", line.size > 0 ? ", " : "", name);
            ls_describe_value(&line, &map->columns[i], values[i], ls_column_at(columns, i));
        }
    }
    ls_ctl_say(LS_CTL_PLAIN, "    %-7s %s", label, ls_ctl_buf_text(&line));
}

static const struct ls_columns *find_columns(const struct listing *l,
                                             const struct ls_table_map *map)
{
    static struct ls_error reported;
    struct ls_error why = {.text = "no server is connected"};

    if (l->schema == NULL && ls_source_is_excerpt()) {
        (void)ls_error_set(&why, LS_E_NOTFOUND, "no server is connected whose log has this seqno");
    }
    bool known = l->schema != NULL &&
                 ls_schema_columns(l->schema, l->seqno, map->db, map->name, &why) == LS_OK;

    if (!known && strcmp(why.text, reported.text) != 0) {
        ls_ctl_warn("Columns are numbered, since their names are unknown: %s", why.text);
        reported = why;
    }
    return known ? &l->schema->last : NULL;
}

static enum ls_rc print_rows(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    const struct listing *l = ctx;
    const struct ls_table_map *map = c->map;
    struct ls_rows rows = c->rows;
    bool valid = true;

    if (map == NULL || !ls_tables_match(l->patterns, map->db, map->name)) {
        return LS_OK;
    }
    const struct ls_columns *columns = find_columns(l, map);
    LS_AUTO struct ls_value *values = ls_alloc(2 * map->count * sizeof(*values));
    while (ls_reader_left(&rows.rest) > 0 && (valid = next_row(&rows, map, values))) {
        const struct ls_value *after = rows.kind == LS_ROW_UPDATE ? values + map->count : values;

        if (ls_ctl_common.json) {
            ls_ctl_print_json(ls_describe_row(l->seqno, rows.kind, map, values, after, columns));
            continue;
        }
        ls_ctl_say(LS_CTL_PLAIN, "  %s %s.%s", verbs[rows.kind], map->db, map->name);
        if (rows.kind != LS_ROW_INSERT) {
            print_image("before:", map, values, columns);
        }
        if (rows.kind != LS_ROW_DELETE) {
            print_image("after:", map, after, columns);
        }
    }
    return valid ? LS_OK
                 : ls_error_set(err, LS_E_PROTO,
                                "the rows of %s.%s at seqno %" PRId64 " cannot be decoded", map->db,
                                map->name, l->seqno);
}

enum ls_rc ls_describe_rows(struct ls_history *h, const struct ls_ctl_list *tables,
                            struct ls_schema *schema, struct ls_error *err)
{
    return ls_changes_each(h, print_rows, &(struct listing){h->transaction.seqno, tables, schema},
                           err);
}
