/* The script's side of a tunnel. On the donor, each connection to a loopback port opens a stream.
 * On the joiner, each stream gets a connection to the port that the script has announced.
 * With a reserved port, the source port proves that a connection is of the server's user. */
#include "sst/transport/internal.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t CONNECT_PAUSE_US = 50'000;
/* Well below the 300 s that the joiner's script waits for a donor. */
constexpr int64_t HOLD_US = 60'000'000;

/* A stream's connection. */
struct local {
    struct ls_tunnel *tunnel;
    struct ls_stream *stream;
    struct ls_tcp *tcp; /* NULL: see free_source() */
    bool connecting;
    bool reading;
    bool blocked;
    bool write_ended;
    bool write_failed;
};

static void drop_local(struct ls_stream *stream)
{
    struct local *l = stream->user;

    if (l != NULL) {
        ls_tcp_close(l->tcp);
        free(l);
        stream->user = NULL;
    }
}

static void close_stream(struct ls_tunnel *t, struct ls_stream *stream)
{
    drop_local(stream);
    ls_session_close(&t->session, stream);
    t->relay.connect_us = ls_clock_us() + CONNECT_PAUSE_US; /* netcat closes its port last */
}

void ls_relay_close_streams(struct ls_tunnel *t)
{
    while (t->session.streams != NULL) {
        close_stream(t, t->session.streams);
    }
}

/* The donor's script connects again from the same port to the same port, which needs this
 * connection gone on both sides. It reads no answer. The stream stays until the joiner ends it. */
static void free_source(struct local *l)
{
    ls_tcp_reset_on_close(l->tcp);
    ls_tcp_close(l->tcp);
    l->tcp = NULL;
}

static void local_readable(void *ctx)
{
    struct local *l = ctx;
    struct ls_tunnel *t = l->tunnel;
    uint8_t *buffer = t->relay.buffer;
    size_t size = 0, got = 0;
    enum ls_rc rc = LS_OK;

    if (!t->relay.draining && !ls_session_may_write(&t->session, l->stream)) {
        /* Only an error calls back while reading is off. Data before it still needs credit. */
        l->write_failed = l->write_failed || !l->reading;
        return;
    }
    for (; rc == LS_OK && size < LS_SESSION_BLOCK; size += got) {
        rc = ls_tcp_read(l->tcp, buffer + size, LS_SESSION_BLOCK - size, &got, NULL);
    }
    if (size > 0 && !t->relay.draining) {
        ls_session_write(&t->session, l->stream, buffer, size);
    }
    if (rc == LS_E_CLOSED && !t->relay.draining) {
        ls_session_end(&t->session, l->stream);
        if (t->opt.donor && t->opt.reserved_port != 0) {
            free_source(l);
        }
    } else if (rc != LS_OK && rc != LS_E_BUSY) {
        close_stream(t, l->stream);
    }
}

static void local_writable(void *ctx)
{
    ((struct local *)ctx)->blocked = false;
}

/* The script listens again only some time after it has closed a connection. */
static void local_connected(void *ctx, enum ls_rc rc, const char *why)
{
    struct local *l = ctx;
    struct ls_relay *r = &l->tunnel->relay;

    if (rc == LS_OK) {
        l->connecting = false;
        return;
    }
    r->next_address = (r->next_address + 1) % r->script.count;
    r->connect_us = ls_clock_us() + CONNECT_PAUSE_US;
    drop_local(l->stream);
}

static const struct ls_tcp_callbacks local_callbacks = {
    .connected = local_connected, .readable = local_readable, .writable = local_writable};

static struct local *add_local(struct ls_tunnel *t, struct ls_stream *stream)
{
    struct local *l = ls_alloc(sizeof(*l));

    l->tunnel = t;
    l->stream = stream;
    l->reading = true;
    stream->user = l;
    return l;
}

static bool is_script(const struct ls_tunnel *t, const struct ls_tcp *tcp)
{
    struct ls_address peer;

    return t->opt.reserved_port == 0 ||
           (ls_address_parse(ls_tcp_peer(tcp), 0, &peer, NULL) == LS_OK &&
            peer.port == t->opt.reserved_port);
}

static void accepted(void *ctx, struct ls_tcp *tcp)
{
    struct ls_tunnel *t = ctx;

    if (!is_script(t, tcp)) {
        if (!t->relay.warned) {
            ls_warn(
                "Refusing a connection from %s to the SST for %s: it is not from the SST script. "
                "The SST goes on. Check what runs on this machine",
                ls_tcp_peer(tcp), t->opt.peer);
        }
        t->relay.warned = true;
        ls_tcp_reset_on_close(tcp);
        ls_tcp_close(tcp);
        return;
    }
    bool open = t->status.failure[0] == '\0' && !t->session.bye;
    struct ls_stream *stream = open ? ls_session_open(&t->session) : NULL;

    if (stream == NULL) {
        t->relay.lost = true;
        ls_tcp_reset_on_close(tcp);
        ls_tcp_close(tcp);
        return;
    }
    struct local *l = add_local(t, stream);
    l->tcp = tcp;
    ls_tcp_never_time_out(tcp);
    ls_tcp_set_callbacks(tcp, &local_callbacks, l);
}

/* The script gets an address of the joiner's family, because its options may name that. A port is
 * reserved for IPv4 alone. */
enum ls_rc ls_relay_start(struct ls_tunnel *t, struct ls_address *listening, struct ls_error *err)
{
    const struct ls_address *joiner = &t->opt.request.address;
    struct ls_relay *r = &t->relay;
    const char *host = "::1";

    if (!t->opt.donor) {
        ls_local_addresses_of(joiner->host, joiner->port, &r->script);
        return LS_OK;
    }
    if (strchr(joiner->host, ':') == NULL || t->opt.reserved_port != 0 ||
        ls_tcp_listen(t->loop, host, 0, accepted, t, &r->listener, NULL) != LS_OK) {
        host = "127.0.0.1";
        enum ls_rc rc = ls_tcp_listen(t->loop, host, 0, accepted, t, &r->listener, err);
        if (rc != LS_OK) {
            return rc;
        }
    }
    *listening = (struct ls_address){.port = ls_tcp_listener_port(r->listener), .has_port = true};
    snprintf(listening->host, sizeof(listening->host), "%s", host);
    return LS_OK;
}

/* mariabackup's script takes one connection at a time. The first, with the position, makes it
 * delete the joiner's data, and cannot be repeated. So that one is held back until the backup has
 * begun to arrive: a donor that fails before can be replaced. */
static bool may_connect(struct ls_tunnel *t, const struct ls_stream *stream, int64_t now_us)
{
    struct ls_relay *r = &t->relay;

    if (now_us < r->connect_us) {
        return false;
    }
    if (t->opt.request.method != LS_SCRIPT_MARIABACKUP) {
        return true;
    }
    r->hold_us = r->hold_us != 0 ? r->hold_us : now_us + HOLD_US;
    return stream == t->session.streams && (r->touched || t->session.bye || now_us >= r->hold_us ||
                                            (stream->next != NULL && stream->next->head != NULL));
}

/* Each attempt has another source address, because the last one may be in TIME_WAIT. The script
 * itself has 127.0.0.1. */
static enum ls_rc dial(struct ls_tunnel *t, struct local *l, struct ls_error *err)
{
    struct ls_relay *r = &t->relay;
    const char *script = r->script.addresses[r->next_address];
    char from[LS_TCP_ADDR_SIZE];

    if (t->opt.reserved_port == 0) {
        return ls_tcp_connect(t->loop, script, NULL, &local_callbacks, l, &l->tcp, err);
    }
    snprintf(from, sizeof(from), "127.0.1.%u:%u", 1 + r->attempts++ % 254, t->opt.reserved_port);
    return ls_tcp_connect_reserved(t->loop, script, from, &local_callbacks, l, &l->tcp, err);
}

static void connect_local(struct ls_tunnel *t, struct ls_stream *stream)
{
    struct ls_relay *r = &t->relay;
    struct local *l = add_local(t, stream);
    struct ls_error err = {};

    l->connecting = r->touched = true;
    if (dial(t, l, &err) != LS_OK) {
        local_connected(l, LS_E_IO, err.text);
        return;
    }
    ls_tcp_never_time_out(l->tcp);
}

/* False: the tunnel has failed. */
static bool deliver(struct ls_tunnel *t, struct local *l)
{
    struct ls_error err = {};
    struct ls_piece piece;
    size_t written;

    while (!l->blocked && !l->write_ended && !l->write_failed) {
        if (ls_session_peek(&t->session, l->stream, &piece, &err) != LS_OK) {
            ls_tunnel_fail(t, "%s sent invalid data: %s", t->opt.peer, err.text);
            return false;
        }
        if (piece.len == 0) {
            l->write_ended = l->stream->peer_ended;
            if (l->write_ended) {
                ls_tcp_end_writing(l->tcp);
            }
            break;
        }
        l->write_failed = ls_tcp_write(l->tcp, &piece, 1, &written, NULL) != LS_OK;
        ls_session_consume(l->stream, written);
        l->blocked = written < piece.len;
    }
    return true;
}

/* A stream normally ends with EOF both ways. After a failed write, what the script has said before,
 * such as rsync's error message, is still passed on. */
static bool is_over(const struct local *l)
{
    return l->stream->peer_reset || (l->stream->sent_end && (l->write_ended || l->write_failed));
}

void ls_relay_pump(struct ls_tunnel *t)
{
    int64_t now_us = ls_clock_us();
    struct ls_stream *next;

    if (t->relay.draining || t->status.failure[0] != '\0') {
        return;
    }
    for (struct ls_stream *stream = t->session.streams; stream != NULL; stream = next) {
        struct local *l = stream->user;
        next = stream->next;
        if (l == NULL && may_connect(t, stream, now_us)) {
            connect_local(t, stream);
        }
        if (l == NULL || l->connecting) {
            continue;
        }
        if (l->tcp == NULL) {
            if (stream->peer_ended || stream->peer_reset) {
                close_stream(t, stream);
            }
            continue;
        }
        if (!deliver(t, l)) {
            return;
        }
        if (is_over(l)) {
            close_stream(t, stream);
        } else {
            l->reading = ls_session_may_write(&t->session, stream);
            ls_tcp_want_read(l->tcp, l->reading);
            ls_tcp_want_write(l->tcp, l->blocked && !l->write_failed);
        }
    }
}

void ls_relay_drain(struct ls_tunnel *t)
{
    struct ls_stream *next;

    t->relay.draining = true;
    for (struct ls_stream *stream = t->session.streams; stream != NULL; stream = next) {
        struct local *l = stream->user;
        next = stream->next;
        if (l == NULL || l->connecting) {
            close_stream(t, stream);
        } else {
            ls_tcp_end_writing(l->tcp);
            ls_tcp_want_write(l->tcp, false);
            ls_tcp_want_read(l->tcp, true);
        }
    }
}

/* The joiner's connections stay open, because the script would take their end for that of the
 * data. */
void ls_relay_halt(struct ls_tunnel *t)
{
    if (t->opt.donor) {
        t->relay.lost = t->relay.lost || !ls_session_is_delivered(&t->session);
        ls_relay_close_streams(t);
    }
    for (const struct ls_stream *s = t->session.streams; s != NULL; s = s->next) {
        const struct local *l = s->user;
        if (l != NULL) {
            ls_tcp_want_read(l->tcp, false);
            ls_tcp_want_write(l->tcp, false);
        }
    }
}
