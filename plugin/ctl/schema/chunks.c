/* Reads a table's columns and key, and writes the SQL that walks and checksums it by key range. */
#include "plugin/ctl/schema/chunks.h"

#include "wsrep/base/alloc.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ENUM_LIST_MAX 1000 /* longer lists cost more than the scan that they save */
/* The end of a current version; from MariaDB 11.5 on it is in 2106. */
#define CURRENT_END "'2038-01-19 03:14:07.999999'"

#define FLOATS " float double "
#define NUMBERS " tinyint smallint mediumint int bigint decimal "
#define ORDINALS " year bit enum set " /* an index sorts them by their number */
#define SPELT " date time datetime timestamp inet4 inet6 uuid "
#define BLOBS " tinyblob blob mediumblob longblob tinytext text mediumtext longtext "

bool ls_ctl_chunks_session(struct ls_ctl_node *n)
{
    return ls_ctl_exec(n, "SET SESSION time_zone = '+00:00'");
}

/* ---- layout ---- */

static bool read_columns(struct ls_ctl_node *n, struct ls_ctl_layout *t)
{
    if (!ls_columns_read(n, t->db, t->name, &t->columns)) {
        return false;
    }
    if (t->columns.count == 0) { /* it was dropped after its indexes were read */
        n->error_number = 1146;
        snprintf(n->error, sizeof(n->error), "Table '%s.%s' doesn't exist", t->db, t->name);
    }
    return t->columns.count > 0;
}

/* Takes the index in the rows [from, to) of SHOW INDEX as the key, if it is unique and walkable. */
static void take_index(struct ls_ctl_layout *t, const json_t *parts, size_t from, size_t to)
{
    const json_t *first = json_array_get(parts, from);

    if (!ls_ctl_json_is(first, "Non_unique", "0") || !ls_ctl_json_is(first, "Sub_part", "") ||
        !ls_ctl_json_is(first, "Index_type", "BTREE") || ls_ctl_json_is(first, "Ignored", "YES")) {
        return;
    }
    for (size_t i = from; i < to; i++) {
        if (ls_ctl_json_is(json_array_get(parts, i), "Null", "YES")) {
            return;
        }
    }
    t->fine_count = 0;
    for (size_t i = from; i < to; i++) {
        const json_t *part = json_array_get(parts, i);
        const struct ls_table_column *column =
            ls_column_named(&t->columns, ls_ctl_json_get(part, "Column_name"));
        if (column == NULL || !ls_ctl_json_is(part, "Sub_part", "") ||
            !ls_ctl_json_is(part, "Collation", ls_ctl_json_get(first, "Collation"))) {
            break;
        }
        if (t->key_count == t->fine_count && !column->by_bytes) {
            t->key_count++;
        }
        t->key[t->fine_count++] = column;
    }
    if (t->key_count > 0) {
        t->index = ls_ctl_format("%s", ls_ctl_json_get(first, "Key_name"));
    }
    t->key_unique = t->key_count == to - from;
    t->fine_unique = t->fine_count == to - from;
}

bool ls_ctl_layout_read(struct ls_ctl_node *n, const char *db, const char *name,
                        struct ls_ctl_layout *t)
{
    *t = (struct ls_ctl_layout){.db = ls_ctl_format("%s", db), .name = ls_ctl_format("%s", name)};

    json_auto_t *parts =
        ls_ctl_rows(n, "SHOW INDEX FROM `%s`.`%s`", db, name); /* PRIMARY is first */
    if (parts == NULL || !read_columns(n, t)) {
        return false;
    }
    size_t count = json_array_size(parts);
    t->key = ls_alloc((count + 1) * sizeof(*t->key));
    for (size_t from = 0, to; from < count && t->key_count == 0; from = to) {
        to = from + 1;
        while (to < count && !ls_ctl_json_is(json_array_get(parts, to), "Seq_in_index", "1")) {
            to++;
        }
        take_index(t, parts, from, to);
    }
    return true;
}

void ls_ctl_layout_free(struct ls_ctl_layout *t)
{
    ls_columns_free(&t->columns);
    free(t->key);
    free(t->index);
    free(t->db);
    free(t->name);
    *t = (struct ls_ctl_layout){};
}

struct ls_ctl_layout ls_ctl_layout_fine(const struct ls_ctl_layout *t)
{
    struct ls_ctl_layout fine = *t;

    fine.key_count = t->fine_count;
    fine.key_unique = t->fine_unique;
    return fine;
}

void ls_ctl_layout_add_history(struct ls_ctl_layout *t, bool periods)
{
    const char *start = "row_start"; /* the implicit ones, which information_schema does not list */

    t->row_end = "row_end";
    LS_EACH_COLUMN(c, &t->columns)
    {
        start = c->starts_period ? c->name : start;
        if (c->ends_period) {
            t->row_end = c->is_timestamp ? c->name : NULL;
        }
    }
    t->row_start = periods && t->row_end != NULL ? start : NULL;
    if (t->fine_count > 0 && t->key[t->fine_count - 1]->ends_period) {
        t->fine_count--;
        t->key_count = t->key_count < t->fine_count ? t->key_count : t->fine_count;
    }
}

/* ---- bounds ---- */

/* Adds a key column as bounds compare and sort it. */
static void add_key_column(struct ls_ctl_buf *sql, const struct ls_table_column *c)
{
    if (c->by_bytes) {
        ls_ctl_buf_sql(sql, "CAST(`%s` AS BINARY)", c->name);
    } else {
        ls_ctl_buf_sql(sql, "`%s`", c->name);
    }
}

/* Selects a key column twice: as an exact SQL literal, and for people. */
static void select_key_column(struct ls_ctl_buf *sql, const struct ls_table_column *c)
{
    if (ls_is_among(c->type, FLOATS)) {
        /* A FLOAT prints with six digits; without 'e' it would be DECIMAL. */
        ls_ctl_buf_sql(sql,
                       "CONCAT(CAST(`%s` AS DOUBLE), IF(LOCATE('e', CAST(`%s` AS DOUBLE)), '', "
                       "'e0')), `%s`",
                       c->name, c->name, c->name);
    } else if (ls_is_among(c->type, NUMBERS)) {
        ls_ctl_buf_sql(sql, "`%s` + 0, `%s` + 0", c->name, c->name);
    } else if (ls_is_among(c->type, ORDINALS)) {
        ls_ctl_buf_sql(sql, "CAST(`%s` AS UNSIGNED), ", c->name);
        if (c->charset[0] != '\0') {
            ls_ctl_buf_sql(sql, "QUOTE(CONVERT(`%s` USING utf8mb4))", c->name);
        } else {
            ls_ctl_buf_sql(sql, "CAST(`%s` AS UNSIGNED)", c->name);
        }
    } else if (ls_is_among(c->type, SPELT)) {
        ls_ctl_buf_sql(sql, "QUOTE(CAST(`%s` AS CHAR)), QUOTE(CAST(`%s` AS CHAR))", c->name,
                       c->name);
    } else if (c->by_bytes) {
        ls_ctl_buf_sql(sql, "CONCAT('X', QUOTE(HEX(`%s`))), QUOTE(CONVERT(`%s` USING utf8mb4))",
                       c->name, c->name);
    } else if (c->charset[0] != '\0') {
        ls_ctl_buf_sql(sql,
                       "CONCAT('_', '%s', ' X', QUOTE(HEX(`%s`))), "
                       "QUOTE(CONVERT(`%s` USING utf8mb4))",
                       c->charset, c->name, c->name);
    } else {
        ls_ctl_buf_sql(sql, "CONCAT('X', QUOTE(HEX(`%s`))), CONCAT('0x', HEX(`%s`))", c->name,
                       c->name);
    }
}

void ls_ctl_key_select(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t)
{
    for (size_t i = 0; i < t->key_count; i++) {
        ls_ctl_buf_add(sql, "%s", i > 0 ? ", " : "");
        select_key_column(sql, t->key[i]);
    }
}

void ls_ctl_bound_take(const struct ls_ctl_layout *t, MYSQL_ROW row, struct ls_ctl_bound *b)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};
    bool several = t->key_count > 1;

    b->count = t->key_count;
    b->literals = ls_alloc(b->count * sizeof(*b->literals));
    for (size_t i = 0; i < b->count; i++) {
        b->literals[i] = ls_ctl_format("%s", row[2 * i] != NULL ? row[2 * i] : "NULL");
        ls_ctl_buf_add(&text, "%s%s", i > 0 ? ", " : "",
                       row[2 * i + 1] != NULL ? row[2 * i + 1] : "NULL");
    }
    b->text =
        ls_ctl_format("%s%s%s", several ? "(" : "", ls_ctl_buf_text(&text), several ? ")" : "");
}

bool ls_ctl_chunk_end(struct ls_ctl_node *n, const struct ls_ctl_layout *t,
                      const struct ls_ctl_bound *after, const struct ls_ctl_bound *through,
                      int64_t rows, struct ls_ctl_bound *end)
{
    LS_AUTO_BUF struct ls_ctl_buf sql = {};

    *end = (struct ls_ctl_bound){};
    if (t->key_count == 0) {
        return true;
    }
    ls_ctl_buf_add(&sql, "SELECT ");
    ls_ctl_key_select(&sql, t);
    ls_ctl_chunk_rows(&sql, t, after, through);
    for (size_t i = 0; i < t->key_count; i++) {
        ls_ctl_buf_add(&sql, "%s", i == 0 ? " ORDER BY " : ", ");
        add_key_column(&sql, t->key[i]);
    }
    LS_AUTO_RESULT MYSQL_RES *result =
        ls_ctl_query(n, "%s LIMIT %lld, 1", sql.text, (long long)(rows > 0 ? rows - 1 : 0));
    MYSQL_ROW row = result != NULL ? mysql_fetch_row(result) : NULL;
    if (row != NULL) {
        ls_ctl_bound_take(t, row, end);
    }
    return result != NULL;
}

bool ls_ctl_bound_same(const struct ls_ctl_bound *a, const struct ls_ctl_bound *b)
{
    bool same = a->count == b->count;

    for (size_t i = 0; same && i < a->count; i++) {
        same = strcmp(a->literals[i], b->literals[i]) == 0;
    }
    return same;
}

void ls_ctl_bound_free(struct ls_ctl_bound *b)
{
    for (size_t i = 0; i < b->count; i++) {
        free(b->literals[i]);
    }
    free(b->literals);
    free(b->text);
    *b = (struct ls_ctl_bound){};
}

void ls_ctl_bound_move(struct ls_ctl_bound *to, struct ls_ctl_bound *from)
{
    ls_ctl_bound_free(to);
    *to = *from;
    *from = (struct ls_ctl_bound){};
}

/* ---- ranges ---- */

void ls_ctl_chunk_from(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t)
{
    ls_ctl_buf_sql(sql, "`%s`.`%s`%s", t->db, t->name,
                   t->row_end != NULL ? " FOR SYSTEM_TIME ALL" : "");
    if (t->index != NULL) {
        ls_ctl_buf_sql(sql, " FORCE INDEX (`%s`)", t->index);
    }
}

/* op is ">", "<" or "<=". The optimizer uses an index on an ENUM only for equality, so its values
 * are listed. */
static void add_comparison(struct ls_ctl_buf *sql, const struct ls_table_column *c, const char *op,
                           const char *literal)
{
    if (c->enum_values == 0 || c->enum_values > ENUM_LIST_MAX) {
        add_key_column(sql, c);
        ls_ctl_buf_sql(sql, " %s %s", op, literal);
        return;
    }
    size_t value = strtoul(literal, NULL, 10);
    size_t from = op[0] == '>' ? value + 1 : 0;
    size_t to = op[0] == '>' ? c->enum_values + 1 : value + (op[1] == '=');
    ls_ctl_buf_add(sql, "(FALSE");
    for (size_t i = from; i < to && i <= c->enum_values; i++) {
        ls_ctl_buf_sql(sql, " OR `%s` = %zu", c->name, i);
    }
    ls_ctl_buf_add(sql, ")");
}

/* Spells the comparison out, because the optimizer makes no range of (a, b) > (1, 2). */
static void add_bound(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t,
                      const struct ls_ctl_bound *b, const char *op, const char *last_op)
{
    ls_ctl_buf_add(sql, "(");
    for (size_t last = 0; last < b->count; last++) {
        ls_ctl_buf_add(sql, "%s", last > 0 ? " OR " : "");
        for (size_t i = 0; i < last; i++) {
            add_key_column(sql, t->key[i]);
            ls_ctl_buf_sql(sql, " = %s AND ", b->literals[i]);
        }
        add_comparison(sql, t->key[last], last + 1 == b->count ? last_op : op, b->literals[last]);
    }
    ls_ctl_buf_add(sql, ")");
}

void ls_ctl_chunk_where(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t,
                        const struct ls_ctl_bound *after, const struct ls_ctl_bound *through)
{
    bool lower = after != NULL && after->count > 0;
    bool upper = through != NULL && through->count > 0;

    if (lower && upper) {
        ls_ctl_buf_add(sql, "(");
        add_bound(sql, t, after, ">", ">");
        ls_ctl_buf_add(sql, " AND ");
        add_bound(sql, t, through, "<", "<=");
        ls_ctl_buf_add(sql, ")");
    } else if (lower) {
        add_bound(sql, t, after, ">", ">");
    } else if (upper) {
        add_bound(sql, t, through, "<", "<=");
    } else {
        ls_ctl_buf_add(sql, "TRUE");
    }
}

void ls_ctl_chunk_rows(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t,
                       const struct ls_ctl_bound *after, const struct ls_ctl_bound *through)
{
    ls_ctl_buf_add(sql, " FROM ");
    ls_ctl_chunk_from(sql, t);
    ls_ctl_buf_add(sql, " WHERE ");
    ls_ctl_chunk_where(sql, t, after, through);
    if (t->skips_empty_periods) {
        ls_ctl_buf_sql(sql, " AND `%s` < `%s`", t->row_start, t->row_end);
    }
}

void ls_ctl_key_where(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t,
                      const struct ls_ctl_bound *key)
{
    for (size_t i = 0; i < key->count; i++) {
        ls_ctl_buf_add(sql, "%s", i > 0 ? " AND " : "");
        add_key_column(sql, t->key[i]);
        ls_ctl_buf_sql(sql, " = %s", key->literals[i]);
    }
    ls_ctl_buf_add(sql, "%s", key->count == 0 ? "TRUE" : "");
}

/* ---- checksums ---- */

void ls_ctl_column_image(struct ls_ctl_buf *sql, const struct ls_table_column *c)
{
    if (c->compared != NULL) {
        ls_ctl_buf_sql(sql, "QUOTE(MD5(%s))", c->compared);
    } else if (ls_is_among(c->type, "enum set")) { /* the number 0 reads like an empty member */
        ls_ctl_buf_sql(sql, "QUOTE(CONCAT(`%s` + 0, ' ', CAST(`%s` AS BINARY)))", c->name, c->name);
    } else if (ls_is_among(c->type, FLOATS)) {
        ls_ctl_buf_sql(sql, "QUOTE(CAST(CAST(`%s` AS DOUBLE) AS BINARY))", c->name);
    } else if (ls_is_among(c->type, BLOBS)) { /* a copy above max_allowed_packet would be NULL */
        ls_ctl_buf_sql(sql, "QUOTE(CAST(MD5(`%s`) AS BINARY))", c->name);
    } else if (ls_is_among(c->type, LS_CTL_SHAPES)) {
        ls_ctl_buf_sql(sql, "QUOTE(CAST(MD5(CAST(`%s` AS BINARY)) AS BINARY))", c->name);
    } else {
        ls_ctl_buf_sql(sql, "QUOTE(CAST(`%s` AS BINARY))", c->name);
    }
}

void ls_ctl_row_images(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t)
{
    size_t start = sql->size;

    LS_EACH_COLUMN(c, &t->columns)
    {
        if (c->stored) {
            ls_ctl_buf_add(sql, "%s", sql->size > start ? ", " : "");
            ls_ctl_column_image(sql, c);
        }
    }
    if (t->row_start != NULL) {
        ls_ctl_buf_sql(sql, "%s`%s`, IF(`%s` >= " CURRENT_END ", '', `%s`)",
                       sql->size > start ? ", " : "", t->row_start, t->row_end, t->row_end);
    } else if (t->row_end != NULL) {
        ls_ctl_buf_sql(sql, "%s`%s` >= " CURRENT_END, sql->size > start ? ", " : "", t->row_end);
    }
}

bool ls_ctl_chunk_sum(struct ls_ctl_node *n, const struct ls_ctl_layout *t,
                      const struct ls_ctl_bound *after, const struct ls_ctl_bound *through,
                      struct ls_ctl_sum *sum)
{
    LS_AUTO_BUF struct ls_ctl_buf images = {}, sql = {};

    ls_ctl_row_images(&images, t);
    ls_ctl_buf_add(&sql,
                   "SELECT SQL_NO_CACHE COUNT(*), COALESCE(SUM(CAST(CONV(LEFT(MD5("
                   "CONCAT_WS(',', %s)), 16), 16, 10) AS UNSIGNED)), 0)",
                   images.size > 0 ? images.text : "0");
    ls_ctl_chunk_rows(&sql, t, after, through);

    LS_AUTO_RESULT MYSQL_RES *result = ls_ctl_query(n, "%s", sql.text);
    MYSQL_ROW row = result != NULL ? mysql_fetch_row(result) : NULL;
    bool read = row != NULL && row[0] != NULL && row[1] != NULL;
    if (read) {
        sum->rows = strtoll(row[0], NULL, 10);
        snprintf(sum->hash, sizeof(sum->hash), "%s", row[1]);
    } else if (result != NULL) {
        snprintf(n->error, sizeof(n->error), "the checksum query returned no row");
    }
    return read;
}

bool ls_ctl_sum_same(const struct ls_ctl_sum *a, const struct ls_ctl_sum *b)
{
    return a->rows == b->rows && strcmp(a->hash, b->hash) == 0;
}
