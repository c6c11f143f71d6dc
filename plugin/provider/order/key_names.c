/* One buffer of records: a row's key, and before it a table wherever that changes. */
#include "plugin/provider/order/key_names.h"

#include <stdlib.h>
#include <string.h>

constexpr size_t FIRST_BYTES = 512;
constexpr size_t KEEP_BYTES = 8192;

/* Followed by the schema and the table, or by the row alone. Not aligned in the buffer. */
struct record {
    uint32_t position;
    uint16_t len;
    uint8_t schema_len; /* of len */
    bool is_table;
};

static struct record record_at(const struct ls_key_names *k, size_t at)
{
    struct record r;

    memcpy(&r, k->records + at, sizeof(r));
    return r;
}

static void read_table(const struct ls_key_names *k, size_t at, struct ls_key_name *out)
{
    struct record r = record_at(k, at);
    const uint8_t *bytes = k->records + at + sizeof(r);

    out->schema = (struct ls_piece){bytes, r.schema_len};
    out->table = (struct ls_piece){bytes + r.schema_len, (size_t)r.len - r.schema_len};
}

static bool is_same(struct ls_piece a, struct ls_piece b)
{
    return a.len == b.len && (a.len == 0 || memcmp(a.data, b.data, a.len) == 0);
}

static bool is_last_table(const struct ls_key_names *k, const struct ls_key_name *name)
{
    struct ls_key_name last;

    if (k->table_at == 0) {
        return false;
    }
    read_table(k, k->table_at - 1, &last);
    return is_same(last.table, name->table) && is_same(last.schema, name->schema);
}

static bool reserve(struct ls_key_names *k, size_t size)
{
    size_t capacity = k->capacity > 0 ? k->capacity : FIRST_BYTES;

    if (size <= k->capacity) {
        return true;
    }
    while (capacity < size) {
        capacity *= 2;
    }
    uint8_t *grown = realloc(k->records, capacity);
    if (grown != NULL) {
        k->records = grown;
        k->capacity = capacity;
    }
    return grown != NULL;
}

static void copy(struct ls_key_names *k, struct ls_piece piece)
{
    if (piece.len > 0) {
        memcpy(k->records + k->size, piece.data, piece.len);
        k->size += piece.len;
    }
}

static bool append(struct ls_key_names *k, size_t position, bool is_table, struct ls_piece schema,
                   struct ls_piece rest)
{
    size_t len = schema.len + rest.len;
    size_t size = k->size + sizeof(struct record) + len;
    struct record r = {(uint32_t)position, (uint16_t)len, (uint8_t)schema.len, is_table};

    if (schema.len > UINT8_MAX || len > UINT16_MAX ||
        size > (is_table ? 2 : 1) * LS_KEY_NAMES_ROW_BYTES || !reserve(k, size)) {
        return false;
    }
    copy(k, (struct ls_piece){&r, sizeof(r)});
    copy(k, schema);
    copy(k, rest);
    return true;
}

void ls_key_names_add(struct ls_key_names *k, size_t position, const struct ls_key_name *name)
{
    if (k->tables_end != 0) {
        return;
    }
    if (!is_last_table(k, name)) {
        size_t at = k->size;
        if (!append(k, position, true, name->schema, name->table)) {
            k->tables_end = position + 1;
            return;
        }
        k->table_at = at + 1;
    }
    if (k->rows_end == 0 && !append(k, position, false, (struct ls_piece){NULL, 0}, name->row)) {
        k->rows_end = position + 1;
    }
}

struct ls_key_name ls_key_names_find(const struct ls_key_names *k, size_t position)
{
    struct ls_key_name name = {};

    if (k->tables_end != 0 && position + 1 >= k->tables_end) {
        return name;
    }
    for (size_t at = 0; at < k->size;) {
        struct record r = record_at(k, at);
        if (r.position > position) {
            break;
        }
        if (r.is_table) {
            read_table(k, at, &name);
        } else if (k->rows_end == 0 || position + 1 < k->rows_end) {
            name.row = (struct ls_piece){k->records + at + sizeof(r), r.len};
        }
        at += sizeof(r) + r.len;
    }
    return name;
}

bool ls_key_names_next_table(const struct ls_key_names *k, size_t *at, struct ls_key_name *out)
{
    while (*at < k->size) {
        const size_t start = *at;
        const struct record r = record_at(k, start);

        *at += sizeof(r) + r.len;
        if (r.is_table) {
            *out = (struct ls_key_name){};
            read_table(k, start, out);
            return true;
        }
    }
    return false;
}

void ls_key_names_reset(struct ls_key_names *k)
{
    if (k->capacity > KEEP_BYTES) {
        ls_key_names_free(k);
    }
    *k = (struct ls_key_names){.records = k->records, .capacity = k->capacity};
}

void ls_key_names_free(struct ls_key_names *k)
{
    free(k->records);
    *k = (struct ls_key_names){};
}
