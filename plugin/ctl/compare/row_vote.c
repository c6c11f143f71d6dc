/* See row_vote.h. */
#include "plugin/ctl/compare/row_vote.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <stdlib.h>
#include <string.h>

int ls_repair_id_order(const struct ls_repair_id *a, const struct ls_repair_id *b)
{
    int by_key = strcmp(a->where, b->where);

    return by_key != 0 ? by_key : strcmp(a->hash, b->hash);
}

static int by_id(const void *a, const void *b)
{
    const struct ls_repair_row *x = a, *y = b;
    int order = ls_repair_id_order(&x->id, &y->id);

    order = order != 0 ? order : strcmp(x->hash, y->hash);
    return order != 0 ? order : (x->condition > y->condition) - (x->condition < y->condition);
}

bool ls_repair_has_key(const struct ls_ctl_layout *t)
{
    return t->key_count > 0 && t->key_unique && t->row_end == NULL;
}

void ls_repair_add_hash(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t)
{
    ls_ctl_buf_add(sql, "MD5(CONCAT_WS(',', ");
    ls_ctl_row_images(sql, t);
    ls_ctl_buf_add(sql, "))");
}

/* The hash, the size, the key's expressions, and the values. */
static void add_select(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t,
                       const struct ls_repair_shape *shape)
{
    ls_ctl_buf_add(sql, "SELECT SQL_NO_CACHE ");
    ls_repair_add_hash(sql, t);
    ls_ctl_buf_add(sql, ", 0");
    LS_EACH_COLUMN(c, &t->columns)
    {
        ls_ctl_buf_sql(sql, " + IFNULL(OCTET_LENGTH(`%s`), 0)", c->name);
    }
    ls_ctl_buf_add(sql, "%s", t->key_count > 0 ? ", " : "");
    ls_ctl_key_select(sql, t);
    ls_ctl_buf_add(sql, "%s FROM ", shape != NULL ? shape->select.text : "");
    ls_ctl_chunk_from(sql, t);
}

static void take_row(const struct ls_ctl_layout *t, MYSQL_ROW fields, struct ls_repair_row *row)
{
    struct ls_ctl_buf where = {};
    LS_AUTO_BOUND struct ls_ctl_bound key = {};

    ls_text_copy(row->hash, sizeof(row->hash), fields[0] != NULL ? fields[0] : "");
    ls_text_copy(row->id.hash, sizeof(row->id.hash), ls_repair_has_key(t) ? "" : row->hash);
    row->bytes = fields[1] != NULL ? strtoll(fields[1], NULL, 10) : 0;
    if (t->key_count > 0) {
        ls_ctl_bound_take(t, fields + 2, &key);
        row->key = ls_ctl_format("%s", key.text);
    }
    ls_ctl_key_where(&where, t, &key);
    row->id.where = where.text;
}

static void take_result(const struct ls_ctl_layout *t, const struct ls_repair_shape *shape,
                        MYSQL_RES *result, struct ls_repair_rows *out)
{
    size_t first_value = 2 + 2 * t->key_count;
    MYSQL_ROW fields;

    out->at = ls_resize_array(out->at, out->count + mysql_num_rows(result) + 1, sizeof(*out->at));
    while ((fields = mysql_fetch_row(result)) != NULL) {
        struct ls_repair_row *row = &out->at[out->count++];

        *row = (struct ls_repair_row){.condition = out->result_count};
        take_row(t, fields, row);
        if (shape != NULL) {
            size_t size = shape->read->count * sizeof(*row->sizes);

            row->values = fields + first_value;
            row->sizes = memcpy(ls_alloc(size), mysql_fetch_lengths(result) + first_value, size);
        }
    }
    out->results[out->result_count++] = result;
}

static void free_row(struct ls_repair_row *row)
{
    free(row->id.where);
    free(row->key);
    free(row->sizes);
}

/* Two conditions can select one row, as those for 'a' and 'A' do. */
static void sort_rows(struct ls_repair_rows *rows)
{
    size_t kept = 0;

    if (rows->count > 0) {
        qsort(rows->at, rows->count, sizeof(*rows->at), by_id);
    }
    for (struct ls_repair_row *row = rows->at; row < rows->at + rows->count; row++) {
        const struct ls_repair_row *last = kept > 0 ? &rows->at[kept - 1] : NULL;

        if (last != NULL && last->condition != row->condition &&
            ls_repair_id_order(&last->id, &row->id) == 0) {
            free_row(row);
        } else {
            rows->at[kept++] = *row;
        }
    }
    rows->count = kept;
}

bool ls_repair_rows_read(struct ls_ctl_node *n, const struct ls_ctl_layout *t,
                         const struct ls_repair_shape *shape,
                         const struct ls_repair_pieces *conditions, struct ls_repair_rows *out)
{
    LS_AUTO_BUF struct ls_ctl_buf sql = {};
    MYSQL_RES *result;

    ls_repair_rows_free(out);
    out->results = ls_alloc((conditions->count + 1) * sizeof(*out->results));
    add_select(&sql, t, shape);
    while (out->result_count < conditions->count &&
           (result = ls_ctl_query(n, "%s WHERE %s", sql.text,
                                  conditions->at[out->result_count].text)) != NULL) {
        take_result(t, shape, result, out);
    }
    sort_rows(out);
    return out->result_count == conditions->count;
}

void ls_repair_rows_free(struct ls_repair_rows *rows)
{
    for (size_t i = 0; i < rows->count; i++) {
        free_row(&rows->at[i]);
    }
    for (size_t i = 0; i < rows->result_count; i++) {
        mysql_free_result(rows->results[i]);
    }
    free(rows->at);
    free(rows->results);
    *rows = (struct ls_repair_rows){};
}

bool ls_repair_add_images(struct ls_repair_pieces *images, const struct ls_repair_shape *shape,
                          const struct ls_repair_row *rows, size_t count)
{
    bool valid = true;

    for (size_t i = 0; i < count && valid; i++) {
        valid = ls_repair_add_image(images, shape,
                                    (struct ls_repair_values){rows[i].values, rows[i].sizes});
    }
    return valid;
}

bool ls_repair_copies_agree(const struct ls_repair_copy *a, const struct ls_repair_copy *b)
{
    bool same = a->count == b->count;

    for (size_t i = 0; same && i < a->count; i++) {
        same = strcmp(a->at[i].hash, b->at[i].hash) == 0;
    }
    return same;
}

static size_t count_alike(const struct ls_repair_copy *copies, size_t count, size_t peer)
{
    size_t alike = 0;

    for (size_t i = 0; i < count; i++) {
        alike += ls_repair_copies_agree(&copies[i], &copies[peer]);
    }
    return alike;
}

static size_t decide(const struct ls_repair_voters *voters, const struct ls_repair_copy *copies)
{
    size_t voting = voters->peers - voters->replicas;

    for (size_t i = 0; i < voting && voters->source == LS_REPAIR_NO_PEER; i++) {
        if (2 * count_alike(copies, voting, i) > voters->cluster_size) {
            return i;
        }
    }
    return voters->source;
}

/* Moves each copy on to the next id that any node has, and returns a row of it; NULL at the end. */
static const struct ls_repair_row *advance(size_t peers, const struct ls_repair_rows *rows,
                                           struct ls_repair_copy *copies)
{
    const struct ls_repair_row *first = NULL;

    for (size_t i = 0; i < peers; i++) {
        struct ls_repair_copy *c = &copies[i];

        *c = (struct ls_repair_copy){c->at != NULL ? c->at + c->count : rows[i].at, 0};
        if (c->at < rows[i].at + rows[i].count &&
            (first == NULL || ls_repair_id_order(&c->at->id, &first->id) < 0)) {
            first = c->at;
        }
    }
    for (size_t i = 0; first != NULL && i < peers; i++) {
        struct ls_repair_copy *c = &copies[i];

        while (c->at + c->count < rows[i].at + rows[i].count &&
               ls_repair_id_order(&c->at[c->count].id, &first->id) == 0) {
            c->count++;
        }
    }
    return first;
}

void ls_repair_each_case(const struct ls_repair_voters *voters, const struct ls_repair_rows *rows,
                         void (*fn)(void *ctx, const struct ls_repair_case *c), void *ctx)
{
    LS_AUTO struct ls_repair_copy *copies = ls_alloc((voters->peers + 1) * sizeof(*copies));
    const struct ls_repair_row *row;

    while ((row = advance(voters->peers, rows, copies)) != NULL) {
        if (count_alike(copies, voters->peers, 0) < voters->peers) {
            fn(ctx, &(struct ls_repair_case){row, copies, decide(voters, copies)});
        }
    }
}
