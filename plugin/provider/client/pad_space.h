/* Makes text keys conflict that are equal although their bytes are not.
 *
 * In nearly all collations 'a' and 'a ' are one key (PAD SPACE). The server passes a text as its
 * sorting weights, and those of 'a ' end in one more space. Two such write-sets would both pass
 * certification, and appliers could apply them in either order.
 *
 * A key is the columns' bytes in a row, with no mark where a text ends. So a key with spaces is
 * added again without any, once for each way in which a character set encodes them. 'ab' and 'a b'
 * then conflict, as do a few numbers with a byte that looks like a space (ids 32 and 8192), but
 * only when written at the same time, which costs one retry. Other numbers are left alone. */
#ifndef LS_PROVIDER_CLIENT_PAD_SPACE_H
#define LS_PROVIDER_CLIENT_PAD_SPACE_H

#include <stddef.h>
#include <stdint.h>

/* The longest key of a row that the server makes (WSREP_MAX_SUPPORTED_KEY_LENGTH), and its first
 * byte. */
#define LS_ROW_KEY_MAX 3501

/* Of MariaDB 10.11's 693 padding collations all but cp1250_czech_cs and three of latin7 are one of
 * these. */
enum ls_pad_space {
    LS_PAD_SPACE_WEIGHTS, /* two bytes: the Unicode collations on each of their levels, general_ci
                           */
    LS_PAD_SPACE_BYTES,   /* one byte: latin1, gbk, sjis, ... */
    LS_PAD_SPACE_POINTS,  /* three bytes: utf8mb4_bin, utf32_bin */
    LS_PAD_SPACE_KINDS
};

/* Writes the key, whose first byte is the number of its index, without such spaces to `out`, where
 * there is room for `len` bytes. Returns the new length: `len` when there were none. Keys that
 * differ in spaces only come out the same, wherever in them the spaces are. */
size_t ls_pad_space_drop(enum ls_pad_space kind, const uint8_t *key, size_t len, uint8_t *out);

#endif
