/* See base64.h. */
#include "plugin/binlog/base64.h"

#include <stdbool.h>

char *ls_base64_encode(char *out, const uint8_t *bytes, size_t size)
{
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    for (size_t i = 0; i < size; i += 3) {
        bool second = i + 1 < size, third = i + 2 < size;
        unsigned n = bytes[i] << 16 | (second ? bytes[i + 1] << 8 : 0) | (third ? bytes[i + 2] : 0);

        *out++ = digits[n >> 18];
        *out++ = digits[n >> 12 & 63];
        *out++ = second ? digits[n >> 6 & 63] : '=';
        *out++ = third ? digits[n & 63] : '=';
    }
    *out = '\0';
    return out;
}
