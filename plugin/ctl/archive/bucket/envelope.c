/* See envelope.h. */
#include "plugin/ctl/archive/bucket/envelope.h"

#include "plugin/ctl/archive/bucket/bucket.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/cipher.h"

#include <inttypes.h>
#include <string.h>
#include <zstd.h>

#define ZSTD_MAGIC "\x28\xb5\x2f\xfd"
#define MAGIC_BYTES 4
#define NONCE_AT 8
#define HEAD_BYTES (NONCE_AT + LS_CIPHER_NONCE_BYTES)

static const char magic[MAGIC_BYTES] = {'L', 'S', 'O', '1'};

/* Its content is lost. Unlike an addition, this does not double the capacity. */
static uint8_t *make_room(struct ls_ctl_buf *b, size_t size)
{
    if (b->capacity <= size) {
        ls_ctl_buf_free(b);
        b->text = ls_resize_array(NULL, size + 1, 1);
        b->capacity = size + 1;
    }
    b->size = 0;
    return (uint8_t *)b->text;
}

/* In place. The frame lies between the head and the tag. */
static bool run_cipher(const struct ls_log_key *key, bool encrypts, const char *name, uint8_t *head,
                       size_t frame_size)
{
    struct ls_cipher *cipher = ls_cipher_create(key->bytes);
    uint8_t *frame = head + HEAD_BYTES;
    LS_AUTO_BUF struct ls_ctl_buf clear = {};

    if (cipher == NULL) {
        return false;
    }
    ls_ctl_buf_bytes(&clear, head, HEAD_BYTES);
    ls_ctl_buf_add(&clear, "%s", name);
    struct ls_cipher_run run =
        ls_cipher_begin(cipher, encrypts, head + NONCE_AT, clear.text, clear.size);
    ls_cipher_update(&run, frame, frame, frame_size);
    bool done = ls_cipher_end(&run, frame + frame_size);
    ls_cipher_destroy(cipher);
    return done;
}

enum ls_rc ls_envelope_wrap(const struct ls_log_keys *keys, const char *name, const void *data,
                            size_t size, struct ls_ctl_buf *out, struct ls_error *err)
{
    const struct ls_log_key *key = ls_log_keys_find(keys, keys->newest);
    size_t head = key != NULL ? HEAD_BYTES : 0, bound = ZSTD_compressBound(size);
    uint8_t *bytes = make_room(out, head + bound + LS_CIPHER_TAG_BYTES);
    ZSTD_CCtx *zstd = ZSTD_createCCtx();

    if (zstd == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory to compress it");
    }
    ZSTD_CCtx_setParameter(zstd, ZSTD_c_checksumFlag, 1);
    size_t frame = ZSTD_compress2(zstd, bytes + head, bound, data, size);
    ZSTD_freeCCtx(zstd);
    if (ZSTD_isError(frame)) {
        return ls_error_set(err, LS_E_NOMEM, "cannot compress it: %s", ZSTD_getErrorName(frame));
    }
    out->size = frame;
    if (key == NULL) {
        return LS_OK;
    }
    memcpy(bytes, magic, MAGIC_BYTES);
    memcpy(bytes + MAGIC_BYTES, &key->id, sizeof(key->id));
    ls_cipher_random(bytes + NONCE_AT, LS_CIPHER_NONCE_BYTES);
    out->size += HEAD_BYTES + LS_CIPHER_TAG_BYTES;
    return run_cipher(key, true, name, bytes, frame)
               ? LS_OK
               : ls_error_set(err, LS_E_NOMEM, "cannot encrypt it");
}

static enum ls_rc expand(const char *frame, size_t frame_size, struct ls_ctl_buf *out,
                         struct ls_error *err)
{
    unsigned long long size = ZSTD_getFrameContentSize(frame, frame_size);

    if (size > LS_BUCKET_OBJECT_MAX) { /* as the values for errors are */
        return ls_error_set(err, LS_E_CORRUPT, "it is corrupt");
    }
    uint8_t *bytes = make_room(out, (size_t)size);
    if (ZSTD_decompress(bytes, (size_t)size, frame, frame_size) != size) {
        return ls_error_set(err, LS_E_CORRUPT, "it is corrupt");
    }
    out->size = (size_t)size;
    bytes[size] = '\0';
    return LS_OK;
}

enum ls_rc ls_envelope_unwrap(const struct ls_log_keys *keys, const char *name,
                              struct ls_ctl_buf *stored, struct ls_ctl_buf *out,
                              struct ls_error *err)
{
    uint32_t id;

    if (stored->size >= MAGIC_BYTES && memcmp(stored->text, ZSTD_MAGIC, MAGIC_BYTES) == 0) {
        return keys->count == 0 ? expand(stored->text, stored->size, out, err)
                                : ls_error_set(err, LS_E_INVAL,
                                               "it is not encrypted, but archive-key-file is set. "
                                               "An encrypted archive needs a place of its own");
    }
    if (stored->size < HEAD_BYTES + LS_CIPHER_TAG_BYTES ||
        memcmp(stored->text, magic, MAGIC_BYTES) != 0) {
        return ls_error_set(err, LS_E_CORRUPT, "it is corrupt");
    }
    memcpy(&id, stored->text + MAGIC_BYTES, sizeof(id));
    const struct ls_log_key *key = ls_log_keys_find(keys, id);
    size_t frame = stored->size - HEAD_BYTES - LS_CIPHER_TAG_BYTES;
    if (key == NULL) {
        return ls_error_set(err, LS_E_INVAL, "it is encrypted with key %" PRIu32 ", but %s", id,
                            keys->count == 0 ? "archive-key-file is not set"
                                             : "archive-key-file has no key with this ID");
    }
    if (!run_cipher(key, false, name, (uint8_t *)stored->text, frame)) {
        return ls_error_set(
            err, LS_E_CORRUPT,
            "it is corrupt, or archive-key-file has another key under the ID %" PRIu32, id);
    }
    return expand(stored->text + HEAD_BYTES, frame, out, err);
}
