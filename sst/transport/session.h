/* The TCP connections of two SST scripts, as compressed streams on one channel. Pure.
 *
 *   OPEN    the donor's script has connected; streams are numbered from 1
 *   DATA    one zstd frame with a checksum; value: its size before compression
 *   CREDIT  value: this much DATA has left the receiver's memory, counted with the frames' heads
 *   END     the sender's script has closed its direction
 *   RESET   the sender has discarded the stream
 *   BYE     the donor's script has finished
 *
 * A sender never has more than LS_SESSION_WINDOW of a stream without CREDIT. The receiver can
 * therefore always read the channel, however slow its disk is. */
#ifndef LS_TRANSPORT_SESSION_H
#define LS_TRANSPORT_SESSION_H

#include "sst/transport/channel.h"

#define LS_SESSION_BLOCK ((size_t)256 << 10) /* the most for one DATA, before compression */
#define LS_SESSION_WINDOW ((size_t)8 << 20)
#define LS_SESSION_STREAMS 1024 /* rsync opens one for each core of the donor */

struct ls_session_block;

struct ls_stream {
    struct ls_stream *next;
    uint32_t id;
    void *user;      /* NULL until the caller sets it */
    bool sent_end;   /* to the peer */
    bool peer_ended; /* nothing follows what is queued */
    bool peer_reset;
    size_t uncredited;                    /* of what this side has sent */
    struct ls_session_block *head, *tail; /* received, still compressed */
    size_t held;                          /* received and not credited */
    size_t creditable;                    /* of that, no longer in memory */
    uint8_t *plain;                       /* one block, decompressed */
    size_t plain_pos, plain_len;
};

struct ls_session {
    struct ls_channel channel;
    struct ls_stream *streams; /* oldest first */
    size_t stream_count;
    uint32_t last_id;
    uint64_t last_essential; /* number of the last message that the peer's script needs */
    bool bye;                /* sent or received */
    uint64_t plain_bytes;    /* from the donor's script, or to the joiner's */
    uint64_t wire_bytes;     /* the same after compression */
    void *compressor, *decompressor;
    uint8_t *packed;
};

void ls_session_init(struct ls_session *s, bool donor);
void ls_session_free(struct ls_session *s);
/* Handles what has arrived on the channel. LS_E_PROTO ends the session. */
enum ls_rc ls_session_receive(struct ls_session *s, struct ls_error *err);

/* Donor only. NULL: there are too many. */
struct ls_stream *ls_session_open(struct ls_session *s);
/* Frees the stream; the peer gets RESET unless both directions have ended. */
void ls_session_close(struct ls_session *s, struct ls_stream *stream);

bool ls_session_may_write(const struct ls_session *s, const struct ls_stream *stream);
void ls_session_write(struct ls_session *s, struct ls_stream *stream, const void *data,
                      size_t size);
void ls_session_end(struct ls_session *s, struct ls_stream *stream);

/* The next bytes for the script, none if there are none; and how many of them it has taken.
 * LS_E_PROTO ends the session. */
enum ls_rc ls_session_peek(struct ls_session *s, struct ls_stream *stream, struct ls_piece *out,
                           struct ls_error *err);
void ls_session_consume(struct ls_stream *stream, size_t bytes);

/* Every stream has ended on this side, and the peer has received all of it. */
bool ls_session_is_delivered(const struct ls_session *s);
void ls_session_bye(struct ls_session *s);

#endif
