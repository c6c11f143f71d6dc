/* The further keys by which releases before cluster format 4 make 'a' and 'a ' conflict.
 *
 * They do not know where a key's texts are. So they add each key again without any bytes that look
 * like a space, once for each way in which a character set encodes one. Nodes that may share a
 * cluster with them must derive the same keys from a text (row_key.h). */
#ifndef LS_CERT_KEYS_PAD_SPACE_H
#define LS_CERT_KEYS_PAD_SPACE_H

#include <stddef.h>
#include <stdint.h>

/* Of MariaDB 10.11's 693 padding collations all but cp1250_czech_cs and three of latin7 are one of
 * these. */
enum ls_pad_space {
    LS_PAD_SPACE_WEIGHTS, /* two bytes: the Unicode collations on each of their levels, general_ci
                           */
    LS_PAD_SPACE_BYTES,   /* one byte: latin1, gbk, sjis, ... */
    LS_PAD_SPACE_POINTS,  /* three bytes: utf8mb4_bin, utf32_bin */
    LS_PAD_SPACE_KINDS
};

/* Writes the key, whose first byte is the number of its index, without such spaces to `out`, which
 * holds `len` bytes. Returns the new length: `len` if there were none. Keys that differ only in
 * spaces give the same result, wherever the spaces are. */
size_t ls_pad_space_drop(enum ls_pad_space kind, const uint8_t *key, size_t len, uint8_t *out);

#endif
