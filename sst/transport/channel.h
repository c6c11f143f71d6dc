/* An ordered, lossless sequence of messages between donor and joiner, over connections that may
 * break. Pure: the caller moves the bytes.
 *
 * A message is a frame (gcomm/wire/frame.h) of version 3. Its body is u64 `received`, u32 stream
 * and u64 value, little endian; only DATA has a payload. Each side numbers its messages from 1,
 * without sending the number, and keeps them until `received` from the other side covers them.
 *
 * Every connection begins with RESUME, which has no number: first from the donor, then from the
 * joiner. Each side continues behind the other's `received`. */
#ifndef LS_TRANSPORT_CHANNEL_H
#define LS_TRANSPORT_CHANNEL_H

#include "gcomm/wire/frame.h"
#include "wsrep/base/error.h"
#include "wsrep/base/hash.h" /* struct ls_piece */

#include <stddef.h>
#include <stdint.h>

#define LS_CHANNEL_HEAD_SIZE (LS_FRAME_HEADER_SIZE + 20)
#define LS_CHANNEL_PAYLOAD_MAX ((size_t)258 << 10) /* 256 KiB that do not compress */

/* Frame types, on connections of purpose LS_HELLO_SST only. */
enum ls_channel_type {
    LS_CHANNEL_RESUME = 81,
    LS_CHANNEL_ACK = 82, /* only `received` counts; also the heartbeat */
    /* see session.h */
    LS_CHANNEL_OPEN = 83,
    LS_CHANNEL_DATA = 84,
    LS_CHANNEL_CREDIT = 85,
    LS_CHANNEL_END = 86,
    LS_CHANNEL_RESET = 87,
    LS_CHANNEL_BYE = 88,
};

struct ls_channel_message {
    uint8_t type;
    uint32_t stream;
    uint64_t value;
    const void *payload;
    size_t size;
};

struct ls_channel_frame;

struct ls_channel {
    bool donor;
    bool resumed; /* this connection has brought the peer's RESUME */
    uint8_t resume[LS_CHANNEL_HEAD_SIZE];
    size_t resume_left; /* bytes of it that wait to be written */

    struct ls_channel_frame *head, *tail; /* not acknowledged */
    struct ls_channel_frame *cursor;      /* being written; NULL: all is written */
    size_t offset;                        /* in it */
    uint64_t queued, written, acked;      /* counts of messages */
    size_t unacked_bytes;

    uint8_t *in;
    size_t in_pos, in_len;
    uint64_t received;
    size_t untold_bytes; /* received since this side last queued a message */
};

void ls_channel_init(struct ls_channel *c, bool donor);
void ls_channel_free(struct ls_channel *c);
/* A new connection replaces the previous one, whose partial input is discarded. */
void ls_channel_connect(struct ls_channel *c);

/* Copies the message; its number is `queued` afterwards. */
void ls_channel_send(struct ls_channel *c, const struct ls_channel_message *m);
/* What waits to be written, and how much of that the connection has taken. */
size_t ls_channel_output(const struct ls_channel *c, struct ls_piece *pieces, size_t max);
void ls_channel_written(struct ls_channel *c, size_t bytes);

/* Where to read to, and how much has arrived there. Then take messages until LS_E_BUSY. */
uint8_t *ls_channel_input(struct ls_channel *c, size_t *size);
void ls_channel_arrived(struct ls_channel *c, size_t bytes);
/* The next message other than RESUME and ACK; its payload lasts until ls_channel_input().
 * LS_E_PROTO ends the channel. */
enum ls_rc ls_channel_next(struct ls_channel *c, struct ls_channel_message *out,
                           struct ls_error *err);

#endif
