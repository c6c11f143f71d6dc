/* Turns one key that the server passes for a row into the keys of the write-set: so that rows
 * conflict if the server considers them equal, and not otherwise. */
#ifndef LS_CERT_KEYS_ROW_KEY_H
#define LS_CERT_KEYS_ROW_KEY_H

#include "certification/keys/key_shape.h"
#include "certification/traits/traits.h"
#include "wsrep/writeset/writeset.h"

/* The parts of such a key. That of the row begins with the number of its index. */
enum { LS_KEY_SCHEMA, LS_KEY_TABLE, LS_KEY_ROW, LS_ROW_KEY_PARTS };

struct ls_row_key {
    struct ls_piece parts[LS_ROW_KEY_PARTS];
    enum ls_key_type type;
    struct ls_key_shape shape; /* of its index */
};

/* Whether the key is a child's reference to another index than the primary key. Only then
 * ls_row_key_names_row() reads the table's links. */
bool ls_row_key_is_secondary_reference(const struct ls_row_key *key,
                                       const struct ls_table_traits *table);

/* Whether the key names its own row. If unrelated rows can have the same key, the caller leaves it
 * out. No order depends on it, because a table with a foreign key to such an index is not plain. */
bool ls_row_key_names_row(const struct ls_row_key *key, const struct ls_table_traits *table);

/* Adds the key to a write-set, and the same key without trailing spaces. If the server may have cut
 * the key, it adds an exclusive table key in place of those further ones. */
enum ls_rc ls_row_key_add(struct ls_ws_builder *b, const struct ls_row_key *key);

/* Adds a reference to the key's table, so that the write-set still conflicts with DDL on it. Call
 * it in place of ls_row_key_add() for a key that is left out. */
enum ls_rc ls_row_key_add_table(struct ls_ws_builder *b, const struct ls_row_key *key);
/* Adds an exclusive table key, so that the write-set conflicts with all writes to the key's table.
 * Call it for a row whose equals are not known. */
enum ls_rc ls_row_key_exclude_table(struct ls_ws_builder *b, const struct ls_row_key *key);

#endif
