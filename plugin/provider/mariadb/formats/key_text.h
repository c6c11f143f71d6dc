/* Turns a row's certification key back into the values of its columns.
 *
 * The server joins the columns without a mark between them: for each a byte 1 or 0 if it can be
 * NULL, then its bytes as in the row, or for a text its sorting weights. So a key can be split if
 * at most one column varies in length, and a text comes back as one that compares equal: in one
 * case and without accents, if its collation ignores those. */
#ifndef LS_PROVIDER_MARIADB_FORMATS_KEY_TEXT_H
#define LS_PROVIDER_MARIADB_FORMATS_KEY_TEXT_H

#include "plugin/provider/mariadb/formats/frm.h"
#include "plugin/provider/mariadb/formats/uca.h"

#include "wsrep/base/hash.h"

constexpr size_t LS_KEY_TEXT_SIZE = 200; /* a longer text is cut, and ends with "..." */

/* SQL literals: "42", or "(42, 'ABC')". What cannot be decoded is "0x" and hex: a column, or the
 * whole key, as it is with a NULL index. The result is printable UTF-8. key: without the byte that
 * numbers its index. */
void ls_key_text(struct ls_uca_tables uca, const struct ls_index *index, struct ls_piece key,
                 char out[LS_KEY_TEXT_SIZE]);

#endif
