/* Removes the trailing spaces of text columns from a row's certification key.
 *
 * In most collations 'a' and 'a ' are one key (PAD SPACE), but the server passes a text as its
 * sorting weights, and those of 'a ' end in one more. Two such write-sets would both pass
 * certification, and appliers could apply them in either order.
 *
 * A key is its columns' bytes in a row, with no sign of where a text ends (key_text.h). The index's
 * definition gives the columns of fixed length at both ends, which are never changed. If one column
 * lies between them, the result is exact. If several do, their borders are unknown, and spaces are
 * removed wherever they stand: ('a b', 'c') then conflicts with ('ab', 'c'). */
#ifndef LS_CERT_KEYS_KEY_SHAPE_H
#define LS_CERT_KEYS_KEY_SHAPE_H

#include "certification/traits/collation.h"
#include "certification/traits/index_definition.h"

#include <stddef.h>
#include <stdint.h>

/* The longest key of a row that the server makes (WSREP_MAX_SUPPORTED_KEY_LENGTH), and its first
 * byte. */
#define LS_ROW_KEY_MAX 3501

/* The highest wsrep protocol that the provider lets a server use. The protocol decides the bytes of
 * keys, and changes with a view. Before you raise this, make sure that a key from before such a
 * view still conflicts with one from after it, as ls_key_shape_fold() does between 4 and 5. */
#define LS_KEY_PROTOCOL_MAX 5

enum ls_trim {
    LS_TRIM_NOTHING,  /* equal keys have equal bytes */
    LS_TRIM_END,      /* only the last column that varies in length has trailing spaces */
    LS_TRIM_LEVELS,   /* one text, with trailing spaces on each level */
    LS_TRIM_ANYWHERE, /* several texts with one kind of space */
    LS_TRIM_BYTES,    /* several kinds: each byte that occurs in one of them is removed */
};

struct ls_key_shape {
    uint16_t head, tail; /* bytes of fixed length at both ends, with the index's number */
    uint16_t spaces;     /* a bit for each enum ls_space that can trail a column */
    uint64_t opaque;     /* where its UUID, INET4 and INET6 columns are; 0: it has none */
    uint8_t trim;        /* enum ls_trim */
    bool hashed;         /* the index is unique USING HASH */
    bool unique;
    bool absent; /* the table has no index of this number */
};

/* Derives the shape of an index's keys from its definition. */
struct ls_key_shape ls_key_shape_of(const struct ls_index *index);

/* Whether this kind of space can trail one of the key's columns. */
static inline bool ls_key_shape_has(const struct ls_key_shape *shape, enum ls_space space)
{
    return (shape->spaces >> space & 1U) != 0;
}

/* Whether the server may have cut off a key of this length. Equal keys can then differ: trailing
 * spaces push out other bytes, and releases cut in different places. */
bool ls_key_shape_is_cut(const struct ls_key_shape *shape, size_t len);

/* Writes the key, whose first byte is the number of its index, without trailing spaces to `out`,
 * which holds `len` bytes. Returns the new length: `len` if there were none. */
size_t ls_key_shape_trim(const struct ls_key_shape *shape, const uint8_t *key, size_t len,
                         uint8_t *out);

/* Replaces the bytes of UUID, INET4 and INET6 columns by their weights as latin1 text, as the
 * server does under wsrep protocol 4. It omits that under 5, and before 11.8.10 also in a foreign
 * key's reference to a row. Returns whether the key, which may be trimmed, has changed. */
bool ls_key_shape_fold(const struct ls_key_shape *shape, uint8_t *key, size_t len);

#endif
