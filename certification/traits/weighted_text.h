/* Finds the unique texts whose key the server may have cut.
 *
 * The key of a text is its sorting weights, but on each level the server passes only as many as
 * the text has bytes. In the Unicode Collation Algorithm a character can have more: '½' has two
 * bytes and the three weights of '1⁄2'. Equal texts then have different keys. The key does not show
 * that it was cut, so the text of the row decides. */
#ifndef LS_CERT_TRAITS_WEIGHTED_TEXT_H
#define LS_CERT_TRAITS_WEIGHTED_TEXT_H

#include "certification/traits/index_definition.h"
#include "wsrep/base/hash.h"

#define LS_WEIGHTED_COLUMNS_MAX 8

/* A column of a unique index that has such a collation. */
struct ls_weighted_column {
    uint16_t number; /* from 0 */
    uint16_t collation;
};

struct ls_weighted_columns {
    uint64_t indexed; /* the set of all columns of those indexes (links.h) */
    struct ls_weighted_column at[LS_WEIGHTED_COLUMNS_MAX]; /* ended by a collation of 0 */
};

size_t ls_weighted_columns_count(const struct ls_weighted_columns *columns);
/* Adds the columns of a unique index that have such a collation. Returns false if they do not
 * fit. */
bool ls_weighted_columns_add(struct ls_weighted_columns *columns, const struct ls_index *index);

/* Whether the server may have cut the key of this text. It is false only if the text is known to
 * have no more weights than bytes. The text is in the character set of its collation, as in a row
 * event. */
bool ls_weighted_text_may_be_cut(unsigned collation, struct ls_piece text);

#endif
