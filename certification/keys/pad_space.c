/* Removes the encodings of a space from a row key. */
#include "certification/keys/pad_space.h"

#include <stdbool.h>
#include <string.h>

/* The length of the space that ends out[0, len), or 0. `next` is the byte that follows: 00 02 09 is
 * the end of another character before 02 09, not 00 02 before a 09. */
static size_t blank_at_end(enum ls_pad_space kind, const uint8_t *out, size_t len, int next)
{
    const uint8_t *end = out + len;

    switch (kind) {
    case LS_PAD_SPACE_BYTES:
        return end[-1] == 0x20 ? 1 : 0;
    case LS_PAD_SPACE_POINTS:
        return len >= 3 && end[-1] == 0x20 && end[-2] == 0 && end[-3] == 0 ? 3 : 0;
    default:
        break;
    }
    if (len < 2) {
        return 0;
    }
    bool first = end[-2] == 0x02 && (end[-1] == 0x09 || end[-1] == 0x0a);
    bool second = end[-2] == 0 && end[-1] == 0x20;
    bool third = end[-2] == 0 && end[-1] == 0x02 && next != 0x09 && next != 0x0a;
    return first || second || third ? 2 : 0;
}

/* The bytes that meet where a space was removed may form another one. It is removed too, or the
 * result would depend on the number of spaces. */
size_t ls_pad_space_drop(enum ls_pad_space kind, const uint8_t *key, size_t len, uint8_t *out)
{
    size_t kept = 1;

    if (len == 0) {
        return 0;
    }
    out[0] = key[0];
    for (size_t i = 1; i < len; i++) {
        int next = i + 1 < len ? key[i + 1] : -1;
        size_t blank;
        out[kept++] = key[i];
        while (kept > 1 && (blank = blank_at_end(kind, out + 1, kept - 1, next)) > 0) {
            kept -= blank;
        }
    }
    return kept;
}
