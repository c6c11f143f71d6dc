/* A key file of any content (log.key_file). It is refused with a text that shows no key, or gives
 * keys that read the same when they are written out again. */
#include "gcomm/log/keys.h"
#include "wsrep/base/assert.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define ID_DIGITS 10
#define LINE_BYTES (ID_DIGITS + 2 + 2 * LS_CIPHER_KEY_BYTES)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_error(const struct ls_error *err)
{
    LS_ASSERT(err->code == LS_E_INVAL && err->text[0] != '\0');
    for (const char *at = err->text; *at != '\0'; at++) {
        LS_ASSERT(strspn(at, "0123456789abcdefABCDEF") <= ID_DIGITS);
    }
}

static void check_keys(const struct ls_log_keys *keys)
{
    char text[LS_LOG_KEYS_MAX * LINE_BYTES + 1];
    struct ls_log_keys again;
    size_t used = 0;

    LS_ASSERT(keys->count >= 1 && keys->count <= LS_LOG_KEYS_MAX);
    LS_ASSERT(ls_log_keys_find(keys, keys->newest) != NULL);
    for (size_t i = 0; i < keys->count; i++) {
        const struct ls_log_key *key = &keys->keys[i];

        LS_ASSERT(key->id >= 1 && key->id <= keys->newest);
        LS_ASSERT(ls_log_keys_find(keys, key->id) == key);
        used += (size_t)snprintf(text + used, sizeof(text) - used, "%" PRIu32 ";", key->id);
        for (size_t k = 0; k < sizeof(key->bytes); k++) {
            used += (size_t)snprintf(text + used, sizeof(text) - used, "%02x", key->bytes[k]);
        }
        text[used++] = '\n';
    }
    LS_ASSERT(ls_log_keys_parse(text, used, &again, NULL) == LS_OK);
    LS_ASSERT(again.count == keys->count && again.newest == keys->newest);
    LS_ASSERT(memcmp(again.keys, keys->keys, keys->count * sizeof(keys->keys[0])) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct ls_log_keys keys;
    struct ls_error err = {};

    if (ls_log_keys_parse((const char *)data, size, &keys, &err) == LS_OK) {
        check_keys(&keys);
    } else {
        check_error(&err);
    }
    return 0;
}
