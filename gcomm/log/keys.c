/* See keys.h. The layout is that of MariaDB's file_key_management plugin, which operators know. */
#include "gcomm/log/keys.h"

#include "gcomm/log/seal.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>

#define FILE_BYTES_MAX 65536

struct span {
    const char *at, *end;
};

static bool is_blank(char c)
{
    return c == ' ' || c == '\t' || c == '\r';
}

static struct span trimmed(const char *at, const char *end)
{
    while (at < end && is_blank(*at)) {
        at++;
    }
    while (end > at && is_blank(end[-1])) {
        end--;
    }
    return (struct span){at, end};
}

/* The first c in the span, or its end. */
static const char *find(struct span s, char c)
{
    const char *at = memchr(s.at, c, (size_t)(s.end - s.at));

    return at != NULL ? at : s.end;
}

static bool parse_id(struct span s, uint32_t *id)
{
    for (*id = 0; s.at < s.end; s.at++) {
        if (*s.at < '0' || *s.at > '9' || ckd_mul(id, *id, 10) || ckd_add(id, *id, *s.at - '0')) {
            return false;
        }
    }
    return *id > 0;
}

static bool parse_bytes(struct span s, uint8_t out[LS_CIPHER_KEY_BYTES])
{
    return s.end - s.at == 2 * LS_CIPHER_KEY_BYTES &&
           ls_text_from_hex(s.at, out, LS_CIPHER_KEY_BYTES);
}

static enum ls_rc parse_line(struct span line, struct ls_log_keys *out, struct ls_error *err)
{
    const char *semicolon = find(line, ';');

    if (out->count == LS_LOG_KEYS_MAX) {
        return ls_error_set(err, LS_E_INVAL, "more than %d keys; remove those that are not in use",
                            LS_LOG_KEYS_MAX);
    }
    struct ls_log_key *key = &out->keys[out->count];
    if (semicolon == line.end || !parse_id(trimmed(line.at, semicolon), &key->id)) {
        return ls_error_set(err, LS_E_INVAL,
                            "expected an ID from 1 to 4294967295, a semicolon and the key");
    }
    if (!parse_bytes(trimmed(semicolon + 1, line.end), key->bytes)) {
        return ls_error_set(err, LS_E_INVAL,
                            "key %" PRIu32 " is not 64 hex digits (openssl rand -hex 32)", key->id);
    }
    if (ls_log_keys_find(out, key->id) != NULL) {
        return ls_error_set(err, LS_E_INVAL, "the ID %" PRIu32 " is used twice", key->id);
    }
    out->count++;
    out->newest = key->id > out->newest ? key->id : out->newest;
    return LS_OK;
}

enum ls_rc ls_log_keys_parse(const char *text, size_t size, struct ls_log_keys *out,
                             struct ls_error *err)
{
    struct span rest = {text + ls_text_mark_size(text, size), text + size};

    memset(out, 0, sizeof(*out));
    for (unsigned number = 1; rest.at < rest.end; number++) {
        struct span whole = {rest.at, find(rest, '\n')};
        struct span line = trimmed(whole.at, find(whole, '#'));

        if (line.at < line.end && parse_line(line, out, err) != LS_OK) {
            return ls_error_wrap(err, LS_E_INVAL, "line %u", number);
        }
        rest.at = whole.end < rest.end ? whole.end + 1 : rest.end;
    }
    return out->count > 0 ? LS_OK : ls_error_set(err, LS_E_INVAL, "it holds no key");
}

enum ls_rc ls_log_keys_read(const char *path, struct ls_log_keys *out, struct ls_error *err)
{
    char *text = NULL;
    size_t size = 0;

    memset(out, 0, sizeof(*out));
    if (path == NULL || path[0] == '\0') {
        return LS_OK;
    }
    enum ls_rc rc = ls_file_read_small(path, FILE_BYTES_MAX, &text, &size, err);
    if (rc == LS_OK) {
        rc = ls_log_keys_parse(text, size, out, err);
        ls_cipher_wipe(text, size);
        free(text);
    }
    if (rc != LS_OK) {
        ls_cipher_wipe(out, sizeof(*out));
        return ls_error_wrap(err, LS_E_INVAL, "cannot use the key file %s (log.key_file)", path);
    }
    if (ls_file_is_public(path)) {
        ls_warn("Every user of this machine can read the key file %s (log.key_file), and with it "
                "the write-set log. Restrict it with chmod 600",
                path);
    }
    return LS_OK;
}

const struct ls_log_key *ls_log_keys_find(const struct ls_log_keys *keys, uint32_t id)
{
    for (size_t i = 0; i < keys->count; i++) {
        if (keys->keys[i].id == id) {
            return &keys->keys[i];
        }
    }
    return NULL;
}

enum ls_rc ls_log_keys_unwrap(const struct ls_log_keys *keys, struct ls_segment_header *h,
                              const char *path, struct ls_error *err)
{
    const struct ls_log_key *key = ls_log_keys_find(keys, h->key_id);

    if (h->key_id == 0 || (key != NULL && ls_seal_unwrap(h, key->bytes))) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_INVAL,
                        "%s is encrypted with key %" PRIu32 ", but %s. The log is unchanged. Set "
                        "log.key_file to a file with that key",
                        path, h->key_id,
                        keys->count == 0 ? "log.key_file is not set"
                        : key == NULL    ? "the key file has no key with this ID"
                                         : "the key file has another key under this ID");
}
