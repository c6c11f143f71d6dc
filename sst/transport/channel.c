/* Numbers, keeps, acknowledges and resends the messages of an SST: see channel.h. */
#include "sst/transport/channel.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/cursor.h"

#include <stdlib.h>
#include <string.h>

#define VERSION 3
#define BODY_SIZE (LS_CHANNEL_HEAD_SIZE - LS_FRAME_HEADER_SIZE)
#define FRAME_MAX (LS_CHANNEL_HEAD_SIZE + LS_CHANNEL_PAYLOAD_MAX)
#define INPUT_SIZE (4 * FRAME_MAX)

struct ls_channel_frame {
    struct ls_channel_frame *next;
    size_t size;
    uint8_t bytes[];
};

void ls_channel_init(struct ls_channel *c, bool donor)
{
    *c = (struct ls_channel){.donor = donor, .in = ls_alloc_raw(INPUT_SIZE)};
}

static void drop_head(struct ls_channel *c)
{
    struct ls_channel_frame *f = c->head;

    c->head = f->next;
    c->tail = c->head != NULL ? c->tail : NULL;
    c->unacked_bytes -= f->size;
    c->acked++;
    free(f);
}

void ls_channel_free(struct ls_channel *c)
{
    while (c->head != NULL) {
        drop_head(c);
    }
    free(c->in);
}

static void encode_head(struct ls_channel *c, const struct ls_channel_message *m, uint8_t *out)
{
    struct ls_writer w = ls_writer_init(out + LS_FRAME_HEADER_SIZE, BODY_SIZE);

    ls_put_u64(&w, c->received);
    ls_put_u32(&w, m->stream);
    ls_put_u64(&w, m->value);
    ls_frame_seal(out, VERSION, m->type, BODY_SIZE, (uint32_t)m->size);
    c->untold_bytes = 0;
}

static void send_resume(struct ls_channel *c)
{
    encode_head(c, &(struct ls_channel_message){.type = LS_CHANNEL_RESUME}, c->resume);
    c->resume_left = sizeof(c->resume);
}

void ls_channel_connect(struct ls_channel *c)
{
    c->resumed = false;
    c->resume_left = 0;
    c->in_pos = c->in_len = 0;
    if (c->donor) { /* the joiner waits until gcomm/net on this side has let go of the socket */
        send_resume(c);
    }
}

void ls_channel_send(struct ls_channel *c, const struct ls_channel_message *m)
{
    struct ls_channel_frame *f = ls_alloc_raw(sizeof(*f) + LS_CHANNEL_HEAD_SIZE + m->size);

    LS_ASSERT(m->size <= LS_CHANNEL_PAYLOAD_MAX);
    f->next = NULL;
    f->size = LS_CHANNEL_HEAD_SIZE + m->size;
    encode_head(c, m, f->bytes);
    if (m->size > 0) {
        memcpy(f->bytes + LS_CHANNEL_HEAD_SIZE, m->payload, m->size);
    }
    *(c->tail != NULL ? &c->tail->next : &c->head) = f;
    c->tail = f;
    c->cursor = c->cursor != NULL ? c->cursor : f;
    c->queued++;
    c->unacked_bytes += f->size;
}

size_t ls_channel_output(const struct ls_channel *c, struct ls_piece *pieces, size_t max)
{
    size_t n = 0, skip = c->offset;

    if (c->resume_left > 0) {
        pieces[n++] = (struct ls_piece){.data = c->resume + sizeof(c->resume) - c->resume_left,
                                        .len = c->resume_left};
    }
    for (const struct ls_channel_frame *f = c->cursor; c->resumed && f != NULL && n < max;
         f = f->next) {
        pieces[n++] = (struct ls_piece){.data = f->bytes + skip, .len = f->size - skip};
        skip = 0;
    }
    return n;
}

void ls_channel_written(struct ls_channel *c, size_t bytes)
{
    size_t of_resume = bytes < c->resume_left ? bytes : c->resume_left;

    c->resume_left -= of_resume;
    c->offset += bytes - of_resume;
    while (c->cursor != NULL && c->offset >= c->cursor->size) {
        c->offset -= c->cursor->size;
        c->cursor = c->cursor->next;
        c->written++;
    }
}

uint8_t *ls_channel_input(struct ls_channel *c, size_t *size)
{
    if (c->in_pos == c->in_len || INPUT_SIZE - c->in_len < FRAME_MAX) {
        memmove(c->in, c->in + c->in_pos, c->in_len - c->in_pos);
        c->in_len -= c->in_pos;
        c->in_pos = 0;
    }
    *size = INPUT_SIZE - c->in_len;
    return c->in + c->in_len;
}

void ls_channel_arrived(struct ls_channel *c, size_t bytes)
{
    c->in_len += bytes;
}

static enum ls_rc decode(struct ls_channel *c, struct ls_channel_message *out, uint64_t *received,
                         struct ls_error *err)
{
    const uint8_t *head = c->in + c->in_pos;
    size_t held = c->in_len - c->in_pos;
    struct ls_frame f;

    if (held < LS_CHANNEL_HEAD_SIZE) {
        return LS_E_BUSY;
    }
    if (ls_frame_open(head, &f, err) != LS_OK) {
        return LS_E_PROTO;
    }
    if (f.version != VERSION || f.type < LS_CHANNEL_RESUME || f.type > LS_CHANNEL_BYE ||
        f.body_size != BODY_SIZE ||
        f.payload_size > (f.type == LS_CHANNEL_DATA ? LS_CHANNEL_PAYLOAD_MAX : 0)) {
        return ls_error_set(err, LS_E_PROTO, "a message has an invalid version, type or size");
    }
    if (held < ls_frame_total(&f)) {
        return LS_E_BUSY;
    }
    if (ls_frame_check_body(&f, head + LS_FRAME_HEADER_SIZE, err) != LS_OK) {
        return LS_E_PROTO;
    }
    struct ls_reader r = ls_reader_init(head + LS_FRAME_HEADER_SIZE, BODY_SIZE);
    *received = ls_get_u64(&r);
    out->type = f.type;
    out->stream = ls_get_u32(&r);
    out->value = ls_get_u64(&r);
    out->payload = head + LS_CHANNEL_HEAD_SIZE;
    out->size = f.payload_size;
    c->in_pos += (size_t)ls_frame_total(&f);
    return LS_OK;
}

enum ls_rc ls_channel_next(struct ls_channel *c, struct ls_channel_message *out,
                           struct ls_error *err)
{
    for (;;) {
        uint64_t received = 0;
        enum ls_rc rc = decode(c, out, &received, err);
        if (rc != LS_OK) {
            return rc;
        }
        bool resume = out->type == LS_CHANNEL_RESUME;
        /* A message that is resent carries an outdated count, which does no harm. */
        if (resume == c->resumed || received > c->written || (resume && received < c->acked)) {
            return ls_error_set(err, LS_E_PROTO, "a message is out of sequence");
        }
        while (c->acked < received) {
            drop_head(c);
        }
        if (resume) {
            c->resumed = true;
            c->cursor = c->head;
            c->offset = 0;
            c->written = c->acked;
            if (!c->donor) {
                send_resume(c);
            }
            continue;
        }
        c->received++;
        if (out->type != LS_CHANNEL_ACK) {
            c->untold_bytes += LS_CHANNEL_HEAD_SIZE + out->size;
            return LS_OK;
        }
    }
}
