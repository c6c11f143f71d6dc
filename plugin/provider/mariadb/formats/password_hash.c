/* See password_hash.h. */
#include "plugin/provider/mariadb/formats/password_hash.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/sha1.h"

#include <inttypes.h>
#include <stdio.h>

#define OLD_SIZE 17

char *ls_password_hash_native(const char *password, size_t len)
{
    uint8_t digest[LS_SHA1_SIZE];

    if (!ls_sha1(password, len, digest) || !ls_sha1(digest, sizeof(digest), digest)) {
        return NULL;
    }
    char *text = ls_alloc(2 + 2 * sizeof(digest));
    text[0] = '*';
    for (size_t i = 0; i < sizeof(digest); i++) {
        snprintf(text + 1 + 2 * i, 3, "%02X", digest[i]);
    }
    return text;
}

/* The hash of MySQL 3.23, which ignores blanks and tabs. */
char *ls_password_hash_old(const char *password, size_t len)
{
    uint32_t first = 0x50305735, second = 0x12345671, sum = 7;
    char *text = ls_alloc(OLD_SIZE);

    for (size_t i = 0; i < len; i++) {
        const uint8_t byte = (uint8_t)password[i];

        if (byte != ' ' && byte != '\t') {
            first ^= ((first & 63) + sum) * byte + (first << 8);
            second += (second << 8) ^ first;
            sum += byte;
        }
    }
    snprintf(text, OLD_SIZE, "%08" PRIx32 "%08" PRIx32, first & INT32_MAX, second & INT32_MAX);
    return text;
}
