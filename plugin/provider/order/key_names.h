/* The clear text of a local transaction's keys, kept for the report of a conflict. A write-set has
 * only their hashes. Noting a key costs one short copy; the search is left to the loser. */
#ifndef LS_PROVIDER_ORDER_KEY_NAMES_H
#define LS_PROVIDER_ORDER_KEY_NAMES_H

#include "wsrep/base/hash.h"

#include <stddef.h>
#include <stdint.h>

/* Beyond this only the tables are noted, and beyond twice this nothing. */
constexpr size_t LS_KEY_NAMES_ROW_BYTES = (size_t)1 << 20;

/* All zero: empty. */
struct ls_key_names {
    uint8_t *records;
    size_t size, capacity;
    size_t table_at;             /* of the last record of a table, plus 1; 0: none */
    size_t rows_end, tables_end; /* the first position of which that is unknown, plus 1; 0: none */
};

/* A part is empty if the key has none, or if it was not kept. */
struct ls_key_name {
    struct ls_piece schema, table, row;
};

/* The write-set's entries from this position on come from this key. Positions rise. */
void ls_key_names_add(struct ls_key_names *k, size_t position, const struct ls_key_name *name);
/* The key that made the entry at this position; valid until k changes. */
struct ls_key_name ls_key_names_find(const struct ls_key_names *k, size_t position);
/* Gets the next table that a key names; a table can come more than once. Begin with *at = 0.
 * Returns false at the end. */
bool ls_key_names_next_table(const struct ls_key_names *k, size_t *at, struct ls_key_name *out);
/* Keeps a little memory for the next fragment. */
void ls_key_names_reset(struct ls_key_names *k);
void ls_key_names_free(struct ls_key_names *k);

#endif
