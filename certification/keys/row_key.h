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

/* Whether it is a child's reference to another index than the primary key. Only then
 * ls_row_key_names_row() reads the table's links. */
bool ls_row_key_is_secondary_reference(const struct ls_row_key *key,
                                       const struct ls_table_traits *table);

/* False if unrelated rows can have the same key, which is then left out. No order depends on it: a
 * table with a foreign key to such an index is not plain. */
bool ls_row_key_names_row(const struct ls_row_key *key, const struct ls_table_traits *table);

/* Adds the key, and the same without trailing spaces. for_format_3: also the keys that older
 * releases look for (pad_space.h). */
enum ls_rc ls_row_key_add(struct ls_ws_builder *b, const struct ls_row_key *key, bool for_format_3);

/* In place of a key that is left out: lets the write-set still conflict with DDL on the table. */
enum ls_rc ls_row_key_add_table(struct ls_ws_builder *b, const struct ls_row_key *key);
/* For a row whose equals are not known: makes it conflict with all writes to the table. */
enum ls_rc ls_row_key_claim_table(struct ls_ws_builder *b, const struct ls_row_key *key);

#endif
