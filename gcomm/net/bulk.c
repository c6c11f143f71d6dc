/* Sends large payloads in chunks on a connection of their own, so that they delay nothing on the
 * main connection. The sender dials it, and writes the payloads in place.
 *
 * A peer that can dial but cannot be dialled (it is behind a firewall, or advertises a wrong
 * address) gets no bulk connection. The main connection then carries the chunks, a few at a time,
 * and a warning is logged. */
#include "gcomm/net/internal.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

constexpr size_t CHUNK_BYTES = 256 << 10;
constexpr size_t TURN_BYTES = 1 << 20; /* written to one peer per turn of the loop */
#define JOB_PIECES 8
#define TRIES 4
constexpr int64_t RETRY_US = 50'000;
constexpr int64_t IDLE_US = 60'000'000;
constexpr int64_t CONNECT_WAIT_US =
    2'000'000; /* for a connection that neither comes up nor fails */
constexpr int64_t BY_MAIN_US =
    60'000'000; /* after falling back to the main connection, until the next dial */

struct bulk_job {
    struct bulk_job *next;
    struct ls_piece pieces[JOB_PIECES];
    size_t piece_count;
    struct ls_chunk chunk; /* the one being written: offset is its first byte */
    uint8_t head[LS_CHUNK_FRAME_SIZE];
    size_t size;    /* payload bytes in this chunk; 0: the next chunk has not begun */
    size_t written; /* bytes of this chunk's head and payload that are written */
    void (*done)(void *arg, enum ls_rc rc);
    void *arg;
};

static void job_finish(struct peer *p, enum ls_rc rc)
{
    struct bulk_job *job = p->jobs;

    p->jobs = job->next;
    if (p->jobs == NULL) {
        p->jobs_end = &p->jobs;
    }
    job->done(job->arg, rc);
    free(job);
}

void ls_bulk_fail(struct peer *p, enum ls_rc rc)
{
    struct bulk_job *job = p->jobs;

    /* Detach the list first: done() may queue new jobs, which must not fail with these. */
    p->jobs = NULL;
    p->jobs_end = &p->jobs;
    while (job != NULL) {
        struct bulk_job *next = job->next;
        job->done(job->arg, rc);
        free(job);
        job = next;
    }
}

/* ---- writing ---- */

static void begin_chunk(struct conn *c, struct bulk_job *job)
{
    uint64_t left = job->chunk.total - job->chunk.offset;

    job->size = left < CHUNK_BYTES ? (size_t)left : CHUNK_BYTES;
    job->written = 0;
    ls_chunk_encode(&job->chunk, (uint32_t)job->size, c->version, job->head, sizeof(job->head));
}

/* The unwritten part of the current chunk. */
static size_t chunk_pieces(const struct bulk_job *job, struct ls_piece out[JOB_PIECES + 1])
{
    size_t payload_written = 0;
    uint64_t skip;
    size_t left;
    size_t n = 0;

    if (job->written < sizeof(job->head)) {
        out[n++] = (struct ls_piece){.data = job->head + job->written,
                                     .len = sizeof(job->head) - job->written};
    } else {
        payload_written = job->written - sizeof(job->head);
    }
    skip = job->chunk.offset + payload_written;
    left = job->size - payload_written;
    for (size_t i = 0; i < job->piece_count && left > 0; i++) {
        const struct ls_piece *p = &job->pieces[i];
        size_t here;
        if (skip >= p->len) {
            skip -= p->len;
            continue;
        }
        here = p->len - (size_t)skip < left ? p->len - (size_t)skip : left;
        out[n++] = (struct ls_piece){.data = (const uint8_t *)p->data + skip, .len = here};
        left -= here;
        skip = 0;
    }
    LS_ASSERT(left == 0);
    return n;
}

/* Rotates the jobs after each chunk, so that a small payload does not wait for a huge one. */
static void end_chunk(struct peer *p)
{
    struct bulk_job *job = p->jobs;

    job->chunk.offset += job->size;
    job->size = 0;
    if (job->chunk.offset == job->chunk.total) {
        job_finish(p, LS_OK);
    } else if (job->next != NULL) {
        p->jobs = job->next;
        job->next = NULL;
        *p->jobs_end = job;
        p->jobs_end = &job->next;
    }
}

/* Queues whole chunks between the other messages; on a slow link only one at a time. */
static void write_by_main(struct conn *c, struct peer *p)
{
    struct ls_piece pieces[JOB_PIECES + 1];

    for (size_t bytes = 0;
         p->jobs != NULL && !c->broken && c->out.bytes < CHUNK_BYTES && bytes < TURN_BYTES;
         bytes += CHUNK_BYTES) {
        size_t n;
        begin_chunk(c, p->jobs);
        n = chunk_pieces(p->jobs, pieces);
        for (size_t i = 0; i < n; i++) {
            ls_conn_send(c, pieces[i].data, pieces[i].len);
        }
        end_chunk(p);
    }
}

/* Writes a chunk of the first job. False if no more can be written in this turn. */
static bool write_job(struct conn *c, struct peer *p, size_t *total)
{
    struct ls_piece pieces[JOB_PIECES + 1];
    struct bulk_job *job = p->jobs;
    struct ls_error err = {};
    size_t written;
    size_t n;

    if (job->size == 0) {
        begin_chunk(c, job);
    }
    n = chunk_pieces(job, pieces);
    if (ls_stream_write(c, pieces, n, &written, &err) != LS_OK) {
        ls_conn_break(c, err.text);
        return false;
    }
    job->written += written;
    *total += written;
    if (job->written < sizeof(job->head) + job->size) {
        return false;
    }
    end_chunk(p);
    return c->zout == NULL; /* one write uses up a turn's time for compression */
}

void ls_bulk_pump(struct conn *c)
{
    struct peer *p = c->peer;
    size_t total = 0;

    while (p->jobs != NULL && total < TURN_BYTES && !c->broken && write_job(c, p, &total)) {
    }
    if (!c->broken) {
        ls_tcp_want_write(c->tcp, p->jobs != NULL || ls_stream_has_unsent(c));
    }
    p->bulk_idle_us = ls_clock_us();
}

/* ---- the connection ---- */

static void dial_bulk(struct ls_net *net, struct peer *p)
{
    struct ls_error err = {};
    struct conn *c;

    if (!ls_dial_connect(net, p->dial, LS_HELLO_BULK, &c, &err)) {
        p->bulk_fails++;
        p->bulk_retry_us = ls_clock_us() + RETRY_US;
        return;
    }
    c->peer = p;
    p->bulk = c;
}

void ls_bulk_up(struct conn *c)
{
    struct peer *p = c->peer;

    p->bulk_fails = 0;
    p->bulk_idle_us = ls_clock_us();
    ls_tcp_want_write(c->tcp, true);
}

void ls_bulk_closed(struct conn *c, const char *why)
{
    struct peer *p = c->peer;
    bool begun = false;

    for (const struct bulk_job *job = p->jobs; job != NULL; job = job->next) {
        begun = begun || job->chunk.offset > 0 || job->size > 0;
    }
    p->bulk = NULL;
    if (p->jobs == NULL) {
        return;
    }
    ls_debug("bulk connection to %s is closed: %s", p->shown, why);
    if (begun) {
        /* The receiver has part of a payload. The caller decides whether to send it again. */
        ls_bulk_fail(p, LS_E_CLOSED);
        return;
    }
    p->bulk_fails++;
    p->bulk_retry_us = ls_clock_us() + RETRY_US * p->bulk_fails;
}

static void fall_back_to_main(struct ls_net *net, struct peer *p)
{
    ls_net_warn(net, p->dial,
                "no second connection to %s at %s://%s can be opened. Large write-sets use the "
                "main connection instead and delay other messages. Check the firewall, and that "
                "node's wsrep_node_address and gmcast.listen_addr",
                p->name, net->scheme, p->dial);
    if (p->bulk != NULL) {
        ls_conn_close(p->bulk, "connecting timed out");
    }
    p->bulk_by_main = true;
    p->bulk_retry_us = ls_clock_us() + BY_MAIN_US;
}

void ls_bulk_tick(struct ls_net *net, int64_t now_us)
{
    for (struct peer *p = net->peers; p != NULL; p = p->next) {
        bool up = p->bulk != NULL && p->bulk->state == CONN_UP;
        if (p->bulk_by_main && p->jobs == NULL && now_us >= p->bulk_retry_us) {
            p->bulk_by_main = false; /* the next job tries to dial again */
            p->bulk_fails = 0;
        }
        if (p->jobs != NULL && !up && !p->bulk_by_main && p->main != NULL &&
            (p->bulk_fails >= TRIES || now_us - p->jobs_since_us > CONNECT_WAIT_US)) {
            fall_back_to_main(net, p);
        }
        if (p->bulk_by_main && p->main != NULL) {
            write_by_main(p->main, p);
        } else if (p->bulk != NULL) {
            if (p->jobs == NULL && p->bulk->state == CONN_UP &&
                now_us > p->bulk_idle_us + IDLE_US) {
                ls_conn_close(p->bulk, "idle");
            }
        } else if (p->jobs != NULL && now_us >= p->bulk_retry_us) {
            dial_bulk(net, p);
        }
    }
}

void ls_bulk_chunk(struct conn *c, const struct ls_frame *f, const uint8_t *body)
{
    struct ls_net *net = c->net;
    struct ls_error err = {};
    struct ls_chunk chunk;

    if (ls_chunk_decode(f, body, &chunk, &err) != LS_OK) {
        ls_conn_close(c, err.text);
    } else if (net->cb.chunk != NULL) {
        net->cb.chunk(net->cb.ctx, &c->peer->id, &chunk.sub, chunk.total, chunk.payload_hash,
                      chunk.offset, body + f->body_size, f->payload_size);
    }
}

enum ls_rc ls_net_send_bulk(struct ls_net *net, const struct ls_uuid *to,
                            const struct ls_sub_id *sub, const struct ls_piece *pieces,
                            size_t piece_count, uint64_t payload_hash,
                            void (*done)(void *arg, enum ls_rc rc), void *arg)
{
    struct peer *p = ls_peer_find(net, to);
    struct bulk_job *job;

    if (p == NULL || p->main == NULL || p->main->broken) {
        return LS_E_CLOSED;
    }
    LS_ASSERT(piece_count >= 1 && piece_count <= JOB_PIECES);
    job = calloc(1, sizeof(*job));
    if (job == NULL) {
        return LS_E_NOMEM;
    }
    memcpy(job->pieces, pieces, piece_count * sizeof(pieces[0]));
    job->piece_count = piece_count;
    job->chunk = (struct ls_chunk){.sub = *sub, .payload_hash = payload_hash};
    for (size_t i = 0; i < piece_count; i++) {
        job->chunk.total += pieces[i].len;
    }
    if (job->chunk.total == 0 || job->chunk.total > LS_FRAME_PAYLOAD_MAX) {
        enum ls_rc rc = job->chunk.total == 0 ? LS_E_INVAL : LS_E_TOOBIG;
        free(job);
        return rc;
    }
    job->done = done;
    job->arg = arg;
    if (p->jobs == NULL) {
        p->jobs_since_us = ls_clock_us();
    }
    *p->jobs_end = job;
    p->jobs_end = &job->next;
    if (p->bulk == NULL) {
        if (p->bulk_retry_us <= ls_clock_us() && !p->bulk_by_main) {
            dial_bulk(net, p);
        }
    } else if (p->bulk->state == CONN_UP && !p->bulk->broken) {
        ls_tcp_want_write(p->bulk->tcp, true);
    }
    return LS_OK;
}
