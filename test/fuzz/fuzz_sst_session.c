/* What the other side of an SST sends, as a donor or as a joiner; and the address in a request.
 * Checksums would stop mutated bytes, so most steps build a sealed frame from the input. */
#include "sst/transport/script.h"
#include "sst/transport/session.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/cursor.h"

#include <stdlib.h>
#include <string.h>
#include <zstd.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum step { FRAME, PACKED_FRAME, BYTES, RECONNECT, WRITE, CLOSE, STEPS };

static enum ls_rc feed(struct ls_session *s, const uint8_t *bytes, size_t size)
{
    size_t room;
    uint8_t *at = ls_channel_input(&s->channel, &room);

    LS_ASSERT(size <= room);
    memcpy(at, bytes, size);
    ls_channel_arrived(&s->channel, size);
    return ls_session_receive(s, NULL);
}

static enum ls_rc feed_frame(struct ls_session *s, struct ls_reader *r, bool packed)
{
    uint8_t frame[LS_CHANNEL_HEAD_SIZE + 1024], payload[UINT8_MAX] = {};
    struct ls_writer w = ls_writer_init(frame + LS_FRAME_HEADER_SIZE, 20);
    uint8_t type = packed ? LS_CHANNEL_DATA : LS_CHANNEL_RESUME + ls_get_u8(r) % 9;
    size_t size = type == LS_CHANNEL_DATA ? ls_get_u8(r) : 0;

    ls_put_u64(&w, ls_get_u8(r) / 64);
    ls_put_u32(&w, ls_get_u8(r) % 4);
    ls_put_u64(&w, packed ? size : ls_get_u8(r));
    ls_get_bytes(r, payload, size);
    memcpy(frame + LS_CHANNEL_HEAD_SIZE, payload, size);
    if (packed) {
        size =
            ZSTD_compressCCtx(s->compressor, frame + LS_CHANNEL_HEAD_SIZE, 1024, payload, size, 1);
    }
    ls_frame_seal(frame, 3, type, 20, (uint32_t)size);
    return feed(s, frame, LS_CHANNEL_HEAD_SIZE + size);
}

static enum ls_rc step(struct ls_session *s, struct ls_reader *r)
{
    uint8_t bytes[UINT8_MAX] = {}, kind = ls_get_u8(r) % STEPS;

    if (kind == FRAME || kind == PACKED_FRAME) {
        return feed_frame(s, r, kind == PACKED_FRAME);
    }
    if (kind == BYTES) {
        size_t n = ls_get_u8(r);
        ls_get_bytes(r, bytes, n);
        return feed(s, bytes, n);
    }
    if (kind == RECONNECT) {
        ls_channel_connect(&s->channel);
    } else if (kind == CLOSE && s->streams != NULL) {
        ls_session_close(s, s->streams);
    } else if (s->streams != NULL && ls_session_may_write(s, s->streams)) {
        ls_session_write(s, s->streams, bytes, sizeof(bytes));
    } else if (s->channel.donor) {
        ls_session_open(s);
    }
    return LS_OK;
}

/* The scripts take all that there is, and the connection half of a message. */
static enum ls_rc drain(struct ls_session *s)
{
    struct ls_piece piece;

    for (struct ls_stream *stream = s->streams; stream != NULL; stream = stream->next) {
        if (ls_session_peek(s, stream, &piece, NULL) != LS_OK) {
            return LS_E_PROTO;
        }
        LS_ASSERT(piece.len <= LS_SESSION_BLOCK);
        ls_session_consume(stream, piece.len);
    }
    if (ls_channel_output(&s->channel, &piece, 1) > 0) {
        ls_channel_written(&s->channel,
                           piece.len > LS_CHANNEL_HEAD_SIZE ? piece.len / 2 : piece.len);
    }
    LS_ASSERT(s->channel.acked <= s->channel.written && s->channel.written <= s->channel.queued);
    return LS_OK;
}

static void redirect(const uint8_t *data, size_t size)
{
    struct ls_script_request parsed, again;

    if (ls_script_parse(data, size, &parsed)) {
        void *out = ls_script_redirect(data, size, &parsed, "127.0.0.1", 7, &size);
        LS_ASSERT(ls_script_parse(out, size, &again) && again.address.port == 7);
        free(out);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct ls_reader r = ls_reader_init(data, size);
    struct ls_session s;

    redirect(data, size);
    ls_session_init(&s, ls_get_u8(&r) % 2 == 0);
    ls_channel_connect(&s.channel);
    while (!r.failed && step(&s, &r) == LS_OK && drain(&s) == LS_OK) {
    }
    ls_session_free(&s);
    return 0;
}
