/* What a store returns: S3's replies, an object's envelope, mariabackup's stream and a piece of the
 * log. The first byte chooses. */
#include "plugin/ctl/archive/bucket/envelope.h"
#include "plugin/ctl/archive/bucket/s3_reply.h"
#include "plugin/ctl/archive/store/pieces.h"
#include "plugin/ctl/archive/store/xbstream.h"
#include "wsrep/base/assert.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void try_reply(const char *text, size_t size)
{
    struct ls_listing listing = {};
    struct ls_s3_error error;

    ls_s3_read_error(text, size, &error);
    LS_ASSERT(memchr(error.message, '\0', sizeof(error.message)) != NULL);
    (void)ls_s3_read_listing(text, size, "p/", &listing);
    ls_listing_free(&listing);
}

/* The input as an object, and as the content of one, which no other name opens. */
static void try_envelope(const char *bytes, size_t size, bool encrypted)
{
    struct ls_log_keys keys = {.count = encrypted, .newest = encrypted, .keys = {{.id = 1}}};
    struct ls_ctl_buf stored = {}, out = {};
    struct ls_error err;

    ls_ctl_buf_bytes(&stored, bytes, size);
    LS_ASSERT(ls_envelope_unwrap(&keys, "a", &stored, &out, &err) != LS_OK || !encrypted);
    LS_ASSERT(ls_envelope_wrap(&keys, "a", bytes, size, &stored, &err) == LS_OK);
    LS_ASSERT(ls_envelope_unwrap(&keys, "a", &stored, &out, &err) == LS_OK);
    LS_ASSERT(out.size == size && memcmp(out.text, bytes, size) == 0);
    LS_ASSERT(ls_envelope_wrap(&keys, "a", bytes, size, &stored, &err) == LS_OK);
    LS_ASSERT((ls_envelope_unwrap(&keys, "b", &stored, &out, &err) == LS_OK) != encrypted);
    ls_ctl_buf_free(&stored);
    ls_ctl_buf_free(&out);
}

static enum ls_rc read_bytes(void *ctx, void *out, size_t size, size_t *got, struct ls_error *err)
{
    *got = size < ls_reader_left(ctx) ? size : ls_reader_left(ctx);
    ls_get_bytes(ctx, out, *got);
    return LS_OK;
}

static bool stays_inside(const char *path)
{
    return path[0] != '/' && strncmp(path, "../", 3) != 0 && strstr(path, "/../") == NULL;
}

static void try_stream(const char *bytes, size_t size)
{
    struct ls_reader r = ls_reader_init(bytes, size);
    struct ls_xb_chunk chunk;
    struct ls_error err;

    while (ls_xb_next(&(struct ls_xb_source){read_bytes, &r}, &chunk, &err) == LS_OK) {
        LS_ASSERT(chunk.path[0] != '\0' && stays_inside(chunk.path) &&
                  stays_inside(chunk.new_path));
        (void)ls_get_view(&r, chunk.size);
    }
}

/* No input has entries with this chain hash. */
static void try_piece(const char *bytes, size_t size)
{
    struct ls_ctl_buf piece = {(char *)(uintptr_t)bytes, size, size};
    struct ls_piece_reader r;

    LS_ASSERT(!ls_piece_open(&r, &piece, &(struct ls_piece_id){.end_index = 1}));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0) {
        return 0;
    }
    const char *rest = (const char *)data + 1;
    switch (data[0] % 5) {
    case 0:
        try_reply(rest, size - 1);
        break;
    case 1:
        try_stream(rest, size - 1);
        break;
    case 2:
        try_piece(rest, size - 1);
        break;
    default:
        try_envelope(rest, size - 1, data[0] % 5 == 3);
    }
    return 0;
}
