/* Streams, their flow control and their compression: see session.h. */
#include "sst/transport/session.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"

#include <stdlib.h>
#include <string.h>
#include <zstd.h>

#define FRAME_MAX (LS_CHANNEL_HEAD_SIZE + LS_CHANNEL_PAYLOAD_MAX)
constexpr size_t ACK_BYTES = 128 << 10;
constexpr size_t CREDIT_BYTES = 256 << 10;
#define SHARE_MIN (2 * CREDIT_BYTES) /* of the window, when many streams share it */

static_assert(ZSTD_COMPRESSBOUND(LS_SESSION_BLOCK) <= LS_CHANNEL_PAYLOAD_MAX, "a block fits");

struct ls_session_block {
    struct ls_session_block *next;
    size_t plain_size, size;
    uint8_t bytes[];
};

void ls_session_init(struct ls_session *s, bool donor)
{
    *s = (struct ls_session){.compressor = ZSTD_createCCtx(),
                             .decompressor = ZSTD_createDCtx(),
                             .packed = ls_alloc_raw(LS_CHANNEL_PAYLOAD_MAX)};
    LS_ASSERT(s->compressor != NULL && s->decompressor != NULL);
    ZSTD_CCtx_setParameter(s->compressor, ZSTD_c_checksumFlag, 1);
    ls_channel_init(&s->channel, donor);
}

static void signal_peer(struct ls_session *s, uint8_t type, uint32_t stream, uint64_t value)
{
    ls_channel_send(&s->channel,
                    &(struct ls_channel_message){.type = type, .stream = stream, .value = value});
}

static void drop_block(struct ls_stream *stream)
{
    struct ls_session_block *b = stream->head;

    stream->head = b->next;
    stream->tail = stream->head != NULL ? stream->tail : NULL;
    free(b);
}

void ls_session_close(struct ls_session *s, struct ls_stream *stream)
{
    struct ls_stream **link = &s->streams;

    if (!stream->peer_reset && !(stream->sent_end && stream->peer_ended)) {
        signal_peer(s, LS_CHANNEL_RESET, stream->id, 0);
    }
    while (*link != stream) {
        link = &(*link)->next;
    }
    *link = stream->next;
    s->stream_count--;
    while (stream->head != NULL) {
        drop_block(stream);
    }
    free(stream->plain);
    free(stream);
}

void ls_session_free(struct ls_session *s)
{
    while (s->streams != NULL) {
        ls_session_close(s, s->streams);
    }
    ls_channel_free(&s->channel);
    ZSTD_freeCCtx(s->compressor);
    ZSTD_freeDCtx(s->decompressor);
    free(s->packed);
}

static struct ls_stream *add_stream(struct ls_session *s)
{
    struct ls_stream **link = &s->streams;

    while (*link != NULL) {
        link = &(*link)->next;
    }
    *link = ls_alloc(sizeof(**link));
    (*link)->id = ++s->last_id;
    s->stream_count++;
    return *link;
}

/* ---- sending ---- */

/* The joiner may still hold streams that the donor has closed, so the donor's limit is lower. */
struct ls_stream *ls_session_open(struct ls_session *s)
{
    if (s->stream_count >= LS_SESSION_STREAMS / 2) {
        return NULL;
    }
    struct ls_stream *stream = add_stream(s);
    signal_peer(s, LS_CHANNEL_OPEN, stream->id, 0);
    return stream;
}

bool ls_session_may_write(const struct ls_session *s, const struct ls_stream *stream)
{
    size_t share = LS_SESSION_WINDOW / s->stream_count;

    return !stream->sent_end && stream->uncredited < (share > SHARE_MIN ? share : SHARE_MIN);
}

/* The longer the queue for the link, the more time there is to compress. This settles at the level
 * at which neither the link nor this thread waits for the other. */
static int level_for(size_t backlog_bytes)
{
    return backlog_bytes < ((size_t)1 << 20) ? -20 : backlog_bytes < ((size_t)4 << 20) ? 1 : 3;
}

void ls_session_write(struct ls_session *s, struct ls_stream *stream, const void *data, size_t size)
{
    ZSTD_CCtx_setParameter(s->compressor, ZSTD_c_compressionLevel,
                           level_for(s->channel.unacked_bytes));
    size_t packed = ZSTD_compress2(s->compressor, s->packed, LS_CHANNEL_PAYLOAD_MAX, data, size);

    LS_ASSERT(size > 0 && size <= LS_SESSION_BLOCK && !ZSTD_isError(packed));
    ls_channel_send(&s->channel, &(struct ls_channel_message){LS_CHANNEL_DATA, stream->id, size,
                                                              s->packed, packed});
    s->last_essential = s->channel.queued;
    stream->uncredited += LS_CHANNEL_HEAD_SIZE + packed;
    if (s->channel.donor) {
        s->plain_bytes += size;
        s->wire_bytes += LS_CHANNEL_HEAD_SIZE + packed;
    }
}

void ls_session_end(struct ls_session *s, struct ls_stream *stream)
{
    stream->sent_end = true;
    signal_peer(s, LS_CHANNEL_END, stream->id, 0);
    s->last_essential = s->channel.queued;
}

bool ls_session_is_delivered(const struct ls_session *s)
{
    for (const struct ls_stream *stream = s->streams; stream != NULL; stream = stream->next) {
        if (!stream->sent_end) {
            return false;
        }
    }
    return s->channel.acked >= s->last_essential;
}

void ls_session_bye(struct ls_session *s)
{
    s->bye = true;
    signal_peer(s, LS_CHANNEL_BYE, 0, 0);
}

/* ---- receiving ---- */

static bool take_data(struct ls_stream *stream, const struct ls_channel_message *m)
{
    if (stream->peer_ended || m->value == 0 || m->value > LS_SESSION_BLOCK ||
        stream->held >= LS_SESSION_WINDOW + FRAME_MAX) {
        return false;
    }
    struct ls_session_block *b = ls_alloc_raw(sizeof(*b) + m->size);
    *b = (struct ls_session_block){.plain_size = (size_t)m->value, .size = m->size};
    memcpy(b->bytes, m->payload, m->size);
    *(stream->tail != NULL ? &stream->tail->next : &stream->head) = b;
    stream->tail = b;
    stream->held += LS_CHANNEL_HEAD_SIZE + m->size;
    return true;
}

static bool take_for_stream(struct ls_session *s, const struct ls_channel_message *m)
{
    struct ls_stream *stream = s->streams;

    while (stream != NULL && stream->id != m->stream) {
        stream = stream->next;
    }
    if (stream == NULL) { /* closed here while the message was in flight */
        return m->stream > 0 && m->stream <= s->last_id;
    }
    if (m->type == LS_CHANNEL_DATA) {
        return take_data(stream, m);
    }
    if (m->type != LS_CHANNEL_CREDIT) {
        stream->peer_ended = true;
        stream->peer_reset = stream->peer_reset || m->type == LS_CHANNEL_RESET;
        return true;
    }
    if (m->value > stream->uncredited) {
        return false;
    }
    stream->uncredited -= (size_t)m->value;
    return true;
}

static bool take(struct ls_session *s, const struct ls_channel_message *m)
{
    if (m->type != LS_CHANNEL_OPEN && m->type != LS_CHANNEL_BYE) {
        return take_for_stream(s, m);
    }
    if (s->channel.donor || s->bye) {
        return false;
    }
    if (m->type == LS_CHANNEL_BYE) {
        s->bye = true;
        return true;
    }
    return m->stream == s->last_id + 1 && s->stream_count < LS_SESSION_STREAMS &&
           add_stream(s) != NULL;
}

enum ls_rc ls_session_receive(struct ls_session *s, struct ls_error *err)
{
    struct ls_channel_message m;
    bool awaited = false; /* the donor waits for the acknowledgement of these */
    enum ls_rc rc;

    while ((rc = ls_channel_next(&s->channel, &m, err)) == LS_OK) {
        if (!take(s, &m)) {
            return ls_error_set(err, LS_E_PROTO, "a message of type %u does not fit stream %u",
                                m.type, m.stream);
        }
        awaited = awaited || m.type == LS_CHANNEL_END || m.type == LS_CHANNEL_BYE;
    }
    if (rc != LS_E_BUSY) {
        return rc;
    }
    if (awaited || s->channel.untold_bytes >= ACK_BYTES) {
        signal_peer(s, LS_CHANNEL_ACK, 0, 0);
    }
    return LS_OK;
}

static enum ls_rc unpack(struct ls_session *s, struct ls_stream *stream, struct ls_error *err)
{
    const struct ls_session_block *b = stream->head;

    if (stream->plain == NULL) {
        stream->plain = ls_alloc_raw(LS_SESSION_BLOCK);
    }
    size_t n =
        ZSTD_decompressDCtx(s->decompressor, stream->plain, b->plain_size, b->bytes, b->size);
    if (n != b->plain_size) {
        return ls_error_set(err, LS_E_PROTO, "a compressed block is corrupt (%s)",
                            ZSTD_isError(n) ? ZSTD_getErrorName(n) : "it is too short");
    }
    stream->plain_pos = 0;
    stream->plain_len = n;
    stream->creditable += LS_CHANNEL_HEAD_SIZE + b->size;
    if (!s->channel.donor) {
        s->plain_bytes += n;
        s->wire_bytes += LS_CHANNEL_HEAD_SIZE + b->size;
    }
    drop_block(stream);
    if (stream->creditable >= CREDIT_BYTES) {
        signal_peer(s, LS_CHANNEL_CREDIT, stream->id, stream->creditable);
        stream->held -= stream->creditable;
        stream->creditable = 0;
    }
    return LS_OK;
}

enum ls_rc ls_session_peek(struct ls_session *s, struct ls_stream *stream, struct ls_piece *out,
                           struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    *out = (struct ls_piece){.data = NULL};
    if (stream->plain_pos == stream->plain_len && stream->head != NULL) {
        rc = unpack(s, stream, err);
    }
    if (stream->plain_pos < stream->plain_len) {
        out->data = stream->plain + stream->plain_pos;
        out->len = stream->plain_len - stream->plain_pos;
    }
    return rc;
}

void ls_session_consume(struct ls_stream *stream, size_t bytes)
{
    LS_ASSERT(bytes <= stream->plain_len - stream->plain_pos);
    stream->plain_pos += bytes;
}
