/* Finds the values of unique keys USING HASH in a write-set's row events.
 *
 * The server implements such a key as a hidden column with a hash, in the collation of the indexed
 * columns, and passes no certification key for it. These columns come last in a row, in the order
 * of their indexes. */
#ifndef LS_PROVIDER_MARIADB_FORMATS_ROW_HASHES_H
#define LS_PROVIDER_MARIADB_FORMATS_ROW_HASHES_H

#include "wsrep/base/hash.h"

#include <stdint.h>

constexpr size_t LS_ROW_HASH_SIZE = 8;

/* `table` is its database and its name. */
struct ls_row_hash_visitor {
    /* How many such keys the table has. */
    size_t (*count)(void *ctx, const struct ls_piece table[2]);
    /* A row takes this value of the key, or gives it up. Values that the events lack are left
     * out: such a write-set is applied alone, so all nodes meet the same duplicate. */
    void (*found)(void *ctx, const struct ls_piece table[2], size_t key, const uint8_t *hash);
    void *ctx;
};

/* Passes to the visitor each value of a key USING HASH that these row events take or give up. */
void ls_row_hashes_each(struct ls_piece events, const struct ls_row_hash_visitor *v);

#endif
