/* See base64.h. */
#include "wsrep/os/base64.h"

#include <limits.h>
#include <openssl/evp.h>

constexpr size_t STEP_BYTES = 3 << 20; /* OpenSSL counts in int; a multiple of 3 gets no padding */

char *ls_base64_encode(char *out, const uint8_t *bytes, size_t size)
{
    *out = '\0';
    for (size_t at = 0; at < size; at += STEP_BYTES) {
        const size_t step = size - at < STEP_BYTES ? size - at : STEP_BYTES;

        out += EVP_EncodeBlock((uint8_t *)out, bytes + at, (int)step);
    }
    return out;
}

bool ls_base64_decode(uint8_t *out, const char *text, size_t len)
{
    return len <= INT_MAX && EVP_DecodeBlock(out, (const uint8_t *)text, (int)len) >= 0;
}
