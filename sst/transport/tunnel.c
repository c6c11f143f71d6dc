/* A tunnel's thread, its connection to the other node, and its end: see tunnel.h.
 *
 * Only the donor gives up on a connection. The joiner learns of that from the cluster, like of any
 * other failure of its donor. */
#include "sst/transport/internal.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t TICK_US = 25'000;
constexpr int64_t HEARTBEAT_US = 1'000'000;
/* Then a new connection is quicker than TCP's retransmissions. */
constexpr int64_t SILENCE_US = 10'000'000;
constexpr int64_t REDIAL_US = 100'000;
constexpr int64_t REFUSED_US = 2'000'000; /* of refusals in a row end the SST */
constexpr int64_t BYE_US = 2'000'000; /* for the acknowledgement of BYE, which is only a courtesy */
constexpr int64_t DRAIN_US = 30'000'000; /* for rsync's processes to exit */
#define WRITE_PIECES 32

static bool has_failed(const struct ls_tunnel *t)
{
    return t->status.failure[0] != '\0';
}

static void close_link(struct ls_tunnel *t)
{
    ls_tcp_close(t->link);
    t->link = NULL;
    t->link_works = false;
}

void ls_tunnel_fail(struct ls_tunnel *t, const char *fmt, ...)
{
    va_list args;

    if (has_failed(t)) {
        return;
    }
    va_start(args, fmt);
    vsnprintf(t->status.failure, sizeof(t->status.failure), fmt, args);
    va_end(args);
    /* The halt makes the script exit, and the thread that notices that asks for the reason. */
    ls_mutex_lock(&t->mutex);
    t->shared.status = t->status;
    ls_mutex_unlock(&t->mutex);
    close_link(t);
    ls_relay_halt(t);
}

/* ---- the connection ---- */

static void lose_link(struct ls_tunnel *t, const char *why)
{
    int64_t now_us = ls_clock_us();

    if (t->link_works && !t->session.bye) {
        ls_info("The SST connection %s %s is lost: %s. The SST resumes if the donor can reconnect "
                "within its sst.timeout",
                t->opt.donor ? "to" : "from", t->opt.peer, why);
    }
    if (t->link_works) {
        t->down_us = now_us;
    }
    snprintf(t->why, sizeof(t->why), "%s", why);
    ls_tcp_reset_on_close(t->link);
    close_link(t);
    t->dial_us = now_us + REDIAL_US;
}

static void note_resumed(struct ls_tunnel *t)
{
    const char *direction = t->opt.donor ? "to" : "from";

    if (t->status.connected) {
        ls_info("The SST %s %s resumes on a new connection", direction, t->opt.peer);
    } else {
        ls_info("The SST %s %s uses the replication port (sst.transport=group): compressed, and %s",
                direction, t->opt.peer,
                ls_tcp_is_secure(t->link) ? "encrypted with TLS"
                                          : "not encrypted, because replication is not");
    }
    t->link_works = t->status.connected = true;
    t->refused_us = 0;
}

static void link_readable(void *ctx)
{
    struct ls_tunnel *t = ctx;
    struct ls_error err = {};
    size_t size, got;
    uint8_t *room = ls_channel_input(&t->session.channel, &size);
    enum ls_rc rc = ls_tcp_read(t->link, room, size, &got, &err);

    if (rc != LS_OK) {
        if (rc != LS_E_BUSY) {
            lose_link(t, err.text);
        }
        return;
    }
    t->heard_us = ls_clock_us();
    ls_channel_arrived(&t->session.channel, got);
    if (ls_session_receive(&t->session, &err) != LS_OK) {
        ls_tunnel_fail(t, "%s sent invalid data: %s", t->opt.peer, err.text);
    } else if (!t->link_works && t->session.channel.resumed) {
        note_resumed(t);
    }
}

static void link_writable(void *ctx)
{
    ((struct ls_tunnel *)ctx)->link_blocked = false;
}

static const struct ls_tcp_callbacks link_callbacks = {.readable = link_readable,
                                                       .writable = link_writable};

static void flush_link(struct ls_tunnel *t)
{
    struct ls_piece pieces[WRITE_PIECES];
    struct ls_error err = {};

    while (t->link != NULL && !t->link_blocked) {
        size_t n = ls_channel_output(&t->session.channel, pieces, WRITE_PIECES);
        size_t offered = 0, written;
        if (n == 0) {
            break;
        }
        for (size_t i = 0; i < n; i++) {
            offered += pieces[i].len;
        }
        enum ls_rc rc = ls_tcp_write(t->link, pieces, n, &written, &err);
        ls_channel_written(&t->session.channel, written); /* the peer may have that much */
        t->link_blocked = written < offered;
        if (rc != LS_OK) {
            lose_link(t, err.text);
        }
    }
    if (t->link != NULL) {
        ls_tcp_want_write(t->link, t->link_blocked);
    }
}

static void take_link(struct ls_tunnel *t, struct ls_tcp_detached *connection)
{
    if (has_failed(t)) {
        ls_tcp_detached_close(connection);
        return;
    }
    close_link(t);
    t->link = ls_tcp_attach(t->loop, connection);
    t->heard_us = ls_clock_us();
    if (t->link == NULL) {
        t->dial_us = t->heard_us + REDIAL_US;
        return;
    }
    t->link_blocked = false;
    ls_tcp_set_callbacks(t->link, &link_callbacks, t);
    ls_channel_connect(&t->session.channel);
}

static void note_not_connected(struct ls_tunnel *t, const char *why, bool refused)
{
    int64_t now_us = ls_clock_us();

    snprintf(t->why, sizeof(t->why), "%s", why);
    t->dial_us = now_us + REDIAL_US;
    if (!refused || t->refused_us == 0) {
        t->refused_us = refused ? now_us : 0;
    } else if (now_us - t->refused_us >= REFUSED_US) {
        ls_tunnel_fail(t, "cannot connect to the replication port of %s: %s", t->opt.peer, why);
    }
}

static void watch_link(struct ls_tunnel *t, int64_t now_us)
{
    if (t->link != NULL && now_us - t->heard_us >= SILENCE_US) {
        lose_link(t, "nothing has arrived for 10 s");
    }
    if (t->link_works && now_us >= t->beat_us) {
        t->beat_us = now_us + HEARTBEAT_US;
        ls_channel_send(&t->session.channel, &(struct ls_channel_message){.type = LS_CHANNEL_ACK});
    }
    if (!t->opt.donor || t->link_works || has_failed(t)) {
        return;
    }
    if (now_us - t->down_us >= t->opt.timeout_us) {
        ls_tunnel_fail(t,
                       "no connection to the replication port of %s for %lld s (sst.timeout): %s",
                       t->opt.peer, (long long)(t->opt.timeout_us / 1000000), t->why);
    } else if (t->link == NULL && t->dial_us != 0 && now_us >= t->dial_us) {
        t->dial_us = 0;
        ls_mutex_lock(&t->mutex);
        t->shared.dial = true;
        ls_mutex_unlock(&t->mutex);
    }
}

/* ---- the end ---- */

static void report_end(struct ls_tunnel *t, bool success)
{
    ls_mutex_lock(&t->mutex);
    t->shared.status = t->status;
    t->shared.success = t->shared.ended ? t->shared.success : success;
    t->shared.ended = true;
    ls_cond_broadcast(&t->cond);
    ls_mutex_unlock(&t->mutex);
}

/* Begins a tick after the request: the script may have exited before its connection was accepted.
 */
static void finish(struct ls_tunnel *t, int64_t now_us)
{
    struct ls_session *s = &t->session;

    if (t->relay.lost || has_failed(t)) {
        report_end(t, !t->relay.lost);
    } else if (!s->bye && ls_session_is_delivered(s)) {
        ls_session_bye(s);
        t->bye_us = now_us;
        t->bye_number = s->channel.queued;
    } else if (s->bye && (s->channel.acked >= t->bye_number || now_us - t->bye_us >= BYE_US)) {
        report_end(t, true);
    }
}

static void abandon(struct ls_tunnel *t, int64_t now_us)
{
    ls_tunnel_fail(t, "the donor has failed");
    if (t->opt.request.method == LS_SCRIPT_MARIABACKUP) {
        report_end(t, !t->relay.touched);
    } else if (!t->relay.draining) {
        ls_relay_drain(t);
    } else if (t->session.streams == NULL || now_us - t->end_us >= DRAIN_US) {
        report_end(t, t->session.streams == NULL);
    }
}

/* ---- the thread ---- */

static void woken(void *ctx)
{
    struct ls_tunnel *t = ctx;

    ls_mutex_lock(&t->mutex);
    struct ls_tunnel_shared s = t->shared;
    t->shared.connection = NULL;
    t->shared.not_connected = false;
    ls_mutex_unlock(&t->mutex);
    if (s.connection != NULL) {
        take_link(t, s.connection);
    }
    if (s.not_connected) {
        note_not_connected(t, s.why, s.refused);
    }
    if (s.stop) {
        ls_loop_stop(t->loop);
    }
}

static void tick(void *ctx)
{
    struct ls_tunnel *t = ctx;
    int64_t now_us = ls_clock_us();

    t->status.plain_bytes = t->session.plain_bytes;
    t->status.wire_bytes = t->session.wire_bytes;
    ls_mutex_lock(&t->mutex);
    t->shared.status = t->status;
    bool end = t->shared.end;
    ls_mutex_unlock(&t->mutex);
    watch_link(t, now_us);
    if (t->end_us == 0) {
        t->end_us = end ? now_us : 0;
    } else if (t->opt.donor) {
        finish(t, now_us);
    } else {
        abandon(t, now_us);
    }
}

static void turn_end(void *ctx)
{
    ls_relay_pump(ctx);
    flush_link(ctx);
}

static void *run(void *arg)
{
    ls_loop_run(((struct ls_tunnel *)arg)->loop);
    return NULL;
}

static void release(struct ls_tunnel *t)
{
    close_link(t);
    ls_relay_close_streams(t);
    ls_tcp_listener_close(t->relay.listener);
    ls_tcp_detached_close(t->shared.connection);
    if (t->loop != NULL) {
        ls_loop_destroy(t->loop);
    }
    ls_session_free(&t->session);
    ls_cond_destroy(&t->cond);
    ls_mutex_destroy(&t->mutex);
    free(t);
}

static enum ls_rc create_loop(struct ls_tunnel *t, struct ls_error *err)
{
    struct ls_timer *timer;
    struct ls_hook *hook;
    enum ls_rc rc = ls_loop_create(&t->loop, err);

    if (rc != LS_OK) {
        return rc;
    }
    if (ls_async_create(t->loop, woken, t, &t->async) != LS_OK ||
        ls_hook_create(t->loop, turn_end, t, &hook) != LS_OK ||
        ls_timer_create(t->loop, tick, t, &timer) != LS_OK) {
        return ls_error_set(err, LS_E_NOMEM, "out of memory");
    }
    ls_timer_start(timer, 0, TICK_US);
    return LS_OK;
}

enum ls_rc ls_tunnel_create(const struct ls_tunnel_options *opt, struct ls_tunnel **out,
                            struct ls_address *listening, struct ls_error *err)
{
    struct ls_tunnel *t = ls_alloc(sizeof(*t));

    t->opt = *opt;
    t->down_us = t->dial_us = ls_clock_us();
    snprintf(t->why, sizeof(t->why), "no answer");
    ls_mutex_init(&t->mutex);
    ls_cond_init(&t->cond);
    ls_session_init(&t->session, opt->donor);
    enum ls_rc rc = create_loop(t, err);
    if (rc == LS_OK) {
        rc = ls_relay_start(t, listening, err);
    }
    if (rc == LS_OK && !ls_thread_start(&t->thread, "ls-sst", run, t)) {
        rc = ls_error_set(err, LS_E_NOMEM,
                          "cannot start a thread: check the limits on memory and processes");
    }
    *out = rc == LS_OK ? t : NULL;
    if (rc != LS_OK) {
        release(t);
    }
    return rc;
}

/* ---- other threads ---- */

void ls_tunnel_destroy(struct ls_tunnel *t)
{
    if (t == NULL) {
        return;
    }
    ls_mutex_lock(&t->mutex);
    t->shared.stop = true;
    ls_mutex_unlock(&t->mutex);
    ls_async_send(t->async);
    ls_thread_join(t->thread);
    release(t);
}

void ls_tunnel_get_status(struct ls_tunnel *t, struct ls_tunnel_status *out)
{
    ls_mutex_lock(&t->mutex);
    *out = t->shared.status;
    ls_mutex_unlock(&t->mutex);
}

bool ls_tunnel_wants_connection(struct ls_tunnel *t)
{
    ls_mutex_lock(&t->mutex);
    bool dial = t->shared.dial;
    t->shared.dial = false;
    ls_mutex_unlock(&t->mutex);
    return dial;
}

void ls_tunnel_connected(struct ls_tunnel *t, struct ls_tcp_detached *connection)
{
    ls_mutex_lock(&t->mutex);
    ls_tcp_detached_close(t->shared.connection);
    t->shared.connection = connection;
    ls_mutex_unlock(&t->mutex);
    ls_async_send(t->async);
}

void ls_tunnel_not_connected(struct ls_tunnel *t, const char *why, bool refused)
{
    ls_mutex_lock(&t->mutex);
    t->shared.not_connected = true;
    t->shared.refused = refused;
    snprintf(t->shared.why, sizeof(t->shared.why), "%s", why);
    ls_mutex_unlock(&t->mutex);
    ls_async_send(t->async);
}

enum ls_rc ls_tunnel_finish(struct ls_tunnel *t, int64_t deadline_us)
{
    ls_mutex_lock(&t->mutex);
    t->shared.end = true;
    while (!t->shared.ended && ls_cond_wait_until(&t->cond, &t->mutex, deadline_us)) {
    }
    enum ls_rc rc = !t->shared.ended ? LS_E_TIMEOUT : t->shared.success ? LS_OK : LS_E_CLOSED;
    ls_mutex_unlock(&t->mutex);
    return rc;
}

bool ls_tunnel_abandon(struct ls_tunnel *t)
{
    return ls_tunnel_finish(t, ls_clock_us() + 2 * (int64_t)DRAIN_US) == LS_OK;
}
