/* Moves a connection's bytes to and from its socket, and compresses those between sites (rule 51).
 *
 * Compression lies below the frames and above TLS, and each direction has its own. The send queue
 * keeps plain bytes, so its limit means the same on every connection. They are compressed only
 * when the socket has taken the last ones: a peer that does not read costs no CPU time. */
#include "gcomm/net/internal.h"

#include "gcomm/wire/compress.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

constexpr size_t INPUT_BYTES = 64 << 10;
#define TURN_BYTES_MIN (2 * LS_COMPRESS_BLOCK)
#define TURN_BYTES_MAX ((size_t)1 << 20)
#define BYTES_PER_US 64 /* a fraction of what zstd does in that time */
#define WRITE_PIECES 32

struct compressed_out {
    struct ls_compressor *compressor;
    struct ls_outq wire; /* compressed, and not yet written */
    int64_t yielded_us;  /* when the last write stopped at its budget; 0: it did not */
};

struct compressed_in {
    struct ls_decompressor *decompressor;
    struct ls_piece unread; /* in `bytes` */
    bool has_more;          /* there may be output without a read from the socket */
    uint8_t bytes[];
};

void ls_stream_free(struct conn *c)
{
    if (c->zout != NULL) {
        ls_compressor_destroy(c->zout->compressor);
        ls_outq_clear(&c->zout->wire);
        free(c->zout);
    }
    if (c->zin != NULL) {
        ls_decompressor_destroy(c->zin->decompressor);
        free(c->zin);
    }
}

/* ---- writing ---- */

void ls_stream_start(struct conn *c)
{
    if (!c->other_site || !c->net->compress) {
        return;
    }
    struct compressed_out *z = calloc(1, sizeof(*z));
    if (z == NULL || (z->compressor = ls_compressor_create()) == NULL) {
        free(z);
        return; /* the connection works without */
    }
    ls_conn_signal(c, LS_FRAME_COMPRESS, 0);
    z->wire = c->out; /* what is queued up to the signal goes out as it is */
    c->out = (struct ls_outq){};
    c->zout = z;
}

bool ls_stream_has_unsent(const struct conn *c)
{
    return c->zout != NULL && c->zout->wire.bytes > 0;
}

static enum ls_rc write_socket(struct conn *c, const struct ls_piece *pieces, size_t count,
                               size_t *written, struct ls_error *err)
{
    enum ls_rc rc = ls_tcp_write(c->tcp, pieces, count, written, err);

    c->net->stats.sent_bytes += rc == LS_OK ? *written : 0;
    return rc;
}

static enum ls_rc write_wire(struct conn *c, struct ls_error *err)
{
    struct ls_piece pieces[WRITE_PIECES];
    size_t count = ls_outq_pieces(&c->zout->wire, pieces, WRITE_PIECES), written = 0;
    enum ls_rc rc = count > 0 ? write_socket(c, pieces, count, &written, err) : LS_OK;

    if (rc == LS_OK) {
        ls_outq_consume(&c->zout->wire, written);
    }
    return rc;
}

/* How much to compress before the loop turns to other peers. The minimum keeps a turn short. If
 * turns are long anyway, it would starve the link, so the budget grows with the last one. */
static size_t turn_budget(const struct compressed_out *z)
{
    int64_t bytes = z->yielded_us == 0 ? 0 : (ls_clock_us() - z->yielded_us) * BYTES_PER_US;

    if (bytes < (int64_t)TURN_BYTES_MIN) {
        return TURN_BYTES_MIN;
    }
    return bytes > (int64_t)TURN_BYTES_MAX ? TURN_BYTES_MAX : (size_t)bytes;
}

static enum ls_rc compress_block(struct conn *c, const struct ls_piece *pieces, size_t count,
                                 size_t *done, struct ls_error *err)
{
    uint8_t *space = ls_outq_reserve(&c->zout->wire, LS_COMPRESS_BOUND);
    size_t taken, size;

    if (space == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "out of memory for the send queue");
    }
    enum ls_rc rc =
        ls_compress(c->zout->compressor, pieces, count, *done, &taken, space, &size, err);
    ls_outq_commit(&c->zout->wire, size);
    c->net->stats.compression_input_bytes += taken;
    c->net->stats.compression_output_bytes += size;
    *done += taken;
    return rc;
}

enum ls_rc ls_stream_write(struct conn *c, const struct ls_piece *pieces, size_t count,
                           size_t *taken, struct ls_error *err)
{
    struct compressed_out *z = c->zout;
    size_t offered = 0;

    if (z == NULL) {
        return write_socket(c, pieces, count, taken, err);
    }
    *taken = 0;
    enum ls_rc rc = write_wire(c, err);
    if (rc != LS_OK || z->wire.bytes > 0) {
        return rc;
    }
    for (size_t i = 0; i < count; i++) {
        offered += pieces[i].len;
    }
    size_t budget = turn_budget(z);
    while (rc == LS_OK && *taken < offered && *taken < budget) {
        rc = compress_block(c, pieces, count, taken, err);
    }
    rc = rc != LS_OK ? rc : write_wire(c, err);
    z->yielded_us = *taken < offered && z->wire.bytes == 0 ? ls_clock_us() : 0;
    return rc;
}

/* ---- reading ---- */

/* Poll does not show what the decompressor still holds. */
static void note_more(struct conn *c, bool more)
{
    c->zin->has_more = more;
    if (more) {
        ls_async_send(c->net->more_input);
    }
}

void ls_stream_resume(void *ctx)
{
    struct ls_net *net = ctx;

    for (struct conn *c = net->conns; c != NULL; c = c->next) {
        if (c->state == CONN_UP && c->zin != NULL && c->zin->has_more) {
            ls_conn_callbacks.readable(c);
        }
    }
}

bool ls_stream_decompress(struct conn *c)
{
    size_t rest = c->in_len - c->in_pos;
    struct compressed_in *z = malloc(sizeof(*z) + (rest > INPUT_BYTES ? rest : INPUT_BYTES));

    if (z == NULL || (z->decompressor = ls_decompressor_create()) == NULL) {
        free(z);
        return false;
    }
    z->unread = (struct ls_piece){.data = memcpy(z->bytes, c->in + c->in_pos, rest), .len = rest};
    c->in_len = c->in_pos;
    c->zin = z;
    note_more(c, rest > 0);
    return true;
}

static enum ls_rc read_socket(struct conn *c, void *buf, size_t size, size_t *got,
                              struct ls_error *err)
{
    enum ls_rc rc = ls_tcp_read(c->tcp, buf, size, got, err);

    c->received_bytes += *got;
    c->net->stats.received_bytes += *got;
    return rc;
}

enum ls_rc ls_stream_read(struct conn *c, void *buf, size_t size, size_t *got, struct ls_error *err)
{
    struct compressed_in *z = c->zin;
    enum ls_rc rc = LS_OK;

    if (z == NULL) {
        return read_socket(c, buf, size, got, err);
    }
    *got = 0;
    if (!z->has_more) {
        z->unread.data = z->bytes;
        rc = read_socket(c, z->bytes, INPUT_BYTES, &z->unread.len, err);
    }
    if (rc != LS_OK) {
        return rc;
    }
    if (ls_decompress(z->decompressor, &z->unread, buf, size, got, err) != LS_OK) {
        return LS_E_CORRUPT;
    }
    note_more(c, *got == size || z->unread.len > 0);
    return *got > 0 ? LS_OK : LS_E_BUSY;
}
