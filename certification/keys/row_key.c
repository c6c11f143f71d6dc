/* Derives the keys of a row from its index's shape and its table's traits. */
#include "certification/keys/row_key.h"

#include "wsrep/base/assert.h"

constexpr size_t DIGEST_SIZE = 16; /* the key of a row that has no unique value */

static unsigned index_number(const struct ls_row_key *key)
{
    LS_ASSERT(key->parts[LS_KEY_ROW].len > 0);
    return *(const uint8_t *)key->parts[LS_KEY_ROW].data;
}

bool ls_row_key_is_secondary_reference(const struct ls_row_key *key,
                                       const struct ls_table_traits *table)
{
    return key->type < LS_KEY_UPDATE &&
           (index_number(key) != 0 || !ls_table_has(table, LS_TRAIT_PRIMARY_KEY));
}

/* The server also passes the values of an index that is not unique, if a foreign key refers to it
 * or the table has no unique one. */
bool ls_row_key_names_row(const struct ls_row_key *key, const struct ls_table_traits *table)
{
    if (ls_row_key_is_secondary_reference(key, table)) {
        return ls_links_name_parent(&table->links, index_number(key));
    }
    const bool may_be_digest =
        !ls_table_has(table, LS_TRAIT_PRIMARY_KEY) && key->parts[LS_KEY_ROW].len == DIGEST_SIZE;
    return key->shape.unique || key->shape.absent || may_be_digest;
}

enum ls_rc ls_row_key_add_table(struct ls_ws_builder *b, const struct ls_row_key *key)
{
    return ls_ws_add_key(b, key->parts, LS_KEY_ROW, LS_KEY_REFERENCE);
}

enum ls_rc ls_row_key_exclude_table(struct ls_ws_builder *b, const struct ls_row_key *key)
{
    return ls_ws_add_key(b, key->parts, LS_KEY_ROW, LS_KEY_EXCLUSIVE);
}

static enum ls_rc add_as(struct ls_ws_builder *b, const struct ls_row_key *key, struct ls_piece row)
{
    const struct ls_piece parts[] = {key->parts[LS_KEY_SCHEMA], key->parts[LS_KEY_TABLE], row};

    return ls_ws_add_key(b, parts, LS_ROW_KEY_PARTS, key->type);
}

static enum ls_rc add_if_shorter(struct ls_ws_builder *b, const struct ls_row_key *key,
                                 struct ls_piece row)
{
    return row.len < key->parts[LS_KEY_ROW].len ? add_as(b, key, row) : LS_OK;
}

static enum ls_rc add_equals(struct ls_ws_builder *b, const struct ls_row_key *key)
{
    const struct ls_key_shape *shape = &key->shape;
    const uint8_t *row = key->parts[LS_KEY_ROW].data;
    const size_t len = key->parts[LS_KEY_ROW].len;
    uint8_t shorter[LS_ROW_KEY_MAX];

    if ((shape->trim == LS_TRIM_NOTHING && shape->opaque == 0) || len > sizeof(shorter)) {
        return LS_OK;
    }
    struct ls_piece trimmed = {shorter, ls_key_shape_trim(shape, row, len, shorter)};
    enum ls_rc rc = add_if_shorter(b, key, trimmed);
    if (rc == LS_OK && ls_key_shape_fold(shape, shorter, trimmed.len)) {
        rc = add_as(b, key, trimmed);
    }
    return rc;
}

enum ls_rc ls_row_key_add(struct ls_ws_builder *b, const struct ls_row_key *key)
{
    const enum ls_rc rc = add_as(b, key, key->parts[LS_KEY_ROW]);

    if (rc != LS_OK) {
        return rc;
    }
    return ls_key_shape_is_cut(&key->shape, key->parts[LS_KEY_ROW].len)
               ? ls_row_key_exclude_table(b, key)
               : add_equals(b, key);
}
