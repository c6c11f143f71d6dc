/* Hashes the value of a foreign key, from a row of its child or of its parent. Values that InnoDB
 * takes for equal get the same hash. */
#ifndef LS_CERT_ORDER_LINK_VALUE_H
#define LS_CERT_ORDER_LINK_VALUE_H

#include "certification/traits/links.h"
#include "wsrep/base/hash.h"

enum ls_value_form {
    LS_FORM_UNKNOWN, /* all values count as equal */
    LS_FORM_BYTES,
    LS_FORM_TEXT, /* printable ASCII texts are equal only if they differ in case or end spaces */
    LS_FORM_UTF8, /* the same, and a Latin letter with an accent may equal that letter without it */
};

/* One foreign key, as seen from one of its two tables. */
struct ls_fk_end {
    bool is_parent;
    enum ls_link_kind kind;
    uint64_t parent; /* its name */
    size_t count;    /* 0: its columns are unknown */
    uint16_t parent_columns[LS_INDEX_PARTS_MAX], child_columns[LS_INDEX_PARTS_MAX]; /* from 0 */
    uint8_t forms[LS_INDEX_PARTS_MAX]; /* enum ls_value_form */
};

/* Returns how the values of a foreign key's column can be compared without the server. Types and
 * collations that are not listed as safe give LS_FORM_UNKNOWN. */
enum ls_value_form ls_value_form_of(const struct ls_index_part *parent,
                                    const struct ls_index_part *child);

/* Whether two foreign keys to one parent give each of its rows the same value. */
bool ls_fk_ends_are_alike(const struct ls_fk_end *a, const struct ls_fk_end *b);

/* Hashes one row's value of a foreign key. The cells are as in row events, and none is NULL.
 * Returns LS_FILL_ANY (fills.h) if a text cannot be told from others. */
uint64_t ls_link_value(const struct ls_fk_end *end, const struct ls_piece *cells);

#endif
