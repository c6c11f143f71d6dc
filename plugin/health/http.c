/* HTTP by libmicrohttpd: one thread, and every wait is a suspended connection.
 *
 * Any client can hold connections and send nothing, or a byte now and then. So each has a time
 * limit from its start, whatever it sends, and when nearly all are in use the oldest is closed. A
 * connection with a complete request is spared: it waits no longer than the sampler's timeout, and
 * its answer fits the socket's buffer whether or not the client reads it. */
#include "plugin/health/internal.h"
#include "plugin/health/web/files.h"
#include "wsrep/base/options.h"
#include "wsrep/os/address.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/listen.h"

#include <microhttpd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define BACKLOG 4096
/* Browsers send the cookies of every other service on the host, and libmicrohttpd keeps a second
 * copy of those in the same memory. */
#define HEADER_MAX 65536
#define IDLE_SECONDS 5
constexpr int64_t CONNECTION_LIMIT_US = 8'000'000;
#define HISTORY_ROUTE "/history"
#define PLAIN "text/plain; charset=utf-8"

struct connection {
    struct connection *older, *newer;
    int fd;
    int64_t since_us;
    bool listed; /* among those that may be ended */
};

struct request {
    struct MHD_Connection *connection;
    enum ls_health_page page;
    double max_lag_s; /* 0: not given */
    _Atomic(struct ls_health_sample *) sample;
};

/* ---- connections ---- */

static void connection_opened(struct ls_health *h, struct MHD_Connection *mhd, void **at)
{
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(mhd, MHD_CONNECTION_INFO_CONNECTION_FD);
    struct connection *c = info != NULL ? calloc(1, sizeof(*c)) : NULL;

    *at = c;
    if (c == NULL) {
        return;
    }
    c->fd = info->connect_fd;
    c->since_us = ls_clock_us();
    c->listed = true;
    ls_mutex_lock(&h->lock);
    c->older = h->newest;
    *(h->newest != NULL ? &h->newest->newer : &h->oldest) = c;
    h->newest = c;
    h->listed++;
    if (h->listed > h->opt.connections - h->opt.connections / 8) {
        ls_listen_break(h->oldest->fd);
    }
    ls_mutex_unlock(&h->lock);
}

static void connection_unlist(struct ls_health *h, struct connection *c)
{
    if (c == NULL || !c->listed) {
        return;
    }
    c->listed = false;
    ls_mutex_lock(&h->lock);
    *(c->older != NULL ? &c->older->newer : &h->oldest) = c->newer;
    *(c->newer != NULL ? &c->newer->older : &h->newest) = c->older;
    h->listed--;
    ls_mutex_unlock(&h->lock);
}

static void connection_spare(struct ls_health *h, struct MHD_Connection *mhd)
{
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(mhd, MHD_CONNECTION_INFO_SOCKET_CONTEXT);

    connection_unlist(h, info != NULL ? info->socket_context : NULL);
}

static void on_connection(void *cls, struct MHD_Connection *mhd, void **at,
                          enum MHD_ConnectionNotificationCode code)
{
    if (code == MHD_CONNECTION_NOTIFY_STARTED) {
        connection_opened(cls, mhd, at);
    } else {
        connection_unlist(cls, *at); /* before its descriptor is closed */
        free(*at);
    }
}

void ls_health_http_reap(struct ls_health *h)
{
    int64_t now_us = ls_clock_us();

    ls_mutex_lock(&h->lock);
    for (struct connection *c = h->oldest;
         c != NULL && now_us - c->since_us > CONNECTION_LIMIT_US + h->opt.timeout_us;
         c = c->newer) {
        ls_listen_break(c->fd);
    }
    ls_mutex_unlock(&h->lock);
}

/* ---- requests ---- */

struct header {
    const char *name, *value;
};

/* Takes the response. extra is a header that only this kind of response has; its name may be NULL.
 */
static enum MHD_Result queue(struct MHD_Connection *connection, unsigned status, const char *type,
                             struct MHD_Response *r, struct header extra)
{
    enum MHD_Result ok;

    if (r == NULL) {
        return MHD_NO;
    }
    MHD_add_response_header(r, "Content-Type", type);
    MHD_add_response_header(r, "X-Content-Type-Options", "nosniff");
    MHD_add_response_header(r, "Connection", "close");
    MHD_add_response_header(r, "Cache-Control", "no-store");
    if (extra.name != NULL) {
        MHD_add_response_header(r, extra.name, extra.value);
    }
    ok = MHD_queue_response(connection, status, r);
    MHD_destroy_response(r);
    return ok;
}

static enum MHD_Result reply(struct MHD_Connection *connection, unsigned status, const char *type,
                             char *body, size_t size)
{
    struct MHD_Response *r = MHD_create_response_from_buffer(size, body, MHD_RESPMEM_MUST_FREE);

    if (r == NULL) {
        free(body);
    }
    return queue(connection, status, type, r, (struct header){});
}

static struct MHD_Response *constant(const void *bytes, size_t size)
{
    return MHD_create_response_from_buffer(size, (void *)bytes, MHD_RESPMEM_PERSISTENT);
}

static enum MHD_Result refuse(struct MHD_Connection *connection, unsigned status, const char *text)
{
    return queue(connection, status, PLAIN, constant(text, strlen(text)),
                 (struct header){status == 405 ? "Allow" : NULL, "GET, HEAD, OPTIONS"});
}

/* The live page needs no sample, so it loads while the server is down or hangs. */
static enum MHD_Result send_file(struct MHD_Connection *connection, const char *url)
{
    const struct ls_web_file *file = ls_web_find(url);

    if (file != NULL) {
        return queue(connection, 200, file->type, constant(file->bytes, file->size),
                     (struct header){"Content-Security-Policy", LS_WEB_POLICY});
    }
    if (strcmp(url, LS_WEB_ROUTE "/") == 0) {
        return queue(connection, 302, PLAIN, constant("", 0),
                     (struct header){"Location", ".." LS_WEB_ROUTE});
    }
    return refuse(connection, 404,
                  "Not found. Use /, /writer, /replica, /health, /metrics or /ui.\r\n");
}

/* In a header of its own, as a bearer token, or as the password of any user. A wrong one refuses
 * nothing: it may be meant for a reverse proxy, and no alert should depend on it. */
static enum ls_token_state token_of(const struct ls_health *h, struct MHD_Connection *connection)
{
    static const char bearer[] = "Bearer ";
    const char *header = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Authorization");
    const char *own = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Lockstep-Token");
    char *password = NULL;

    if (own != NULL) {
        return ls_health_token_check(h->token_file, own);
    }
    if (header != NULL && strncasecmp(header, bearer, strlen(bearer)) == 0) {
        header += strlen(bearer);
        return ls_health_token_check(h->token_file, header + strspn(header, " "));
    }
    MHD_free(MHD_basic_auth_get_username_password(connection, &password));
    const enum ls_token_state state = ls_health_token_check(h->token_file, password);
    MHD_free(password);
    return state;
}

static enum MHD_Result send_history(struct ls_health *h, struct MHD_Connection *connection)
{
    size_t size;
    char *body =
        ls_health_recorder_render(h->recorder, token_of(h, connection) == LS_TOKEN_RIGHT, &size);

    return body != NULL ? reply(connection, 200, "application/json", body, size)
                        : refuse(connection, 503, "Out of memory.\r\n");
}

static enum ls_health_page page_of(const char *url)
{
    static const struct {
        const char *url;
        enum ls_health_page page;
    } pages[] = {
        {"/", LS_HEALTH_CHECK},          {"/writer", LS_HEALTH_WRITER},
        {"/replica", LS_HEALTH_REPLICA}, {"/health", LS_HEALTH_REPORT},
        {"/metrics", LS_HEALTH_METRICS},
    };

    for (size_t i = 0; i < sizeof(pages) / sizeof(pages[0]); i++) {
        if (strcmp(pages[i].url, url) == 0) {
            return pages[i].page;
        }
    }
    return 0;
}

/* A mistyped limit must not pass for none. */
static bool read_max_lag(struct MHD_Connection *connection, double *seconds)
{
    static const char name[] = "max_lag_seconds";
    const char *text = NULL;

    return MHD_lookup_connection_value_n(connection, MHD_GET_ARGUMENT_KIND, name, strlen(name),
                                         &text, NULL) == MHD_NO ||
           (text != NULL && ls_option_parse_double(text, seconds) && *seconds > 0);
}

static void answered(void *ctx, struct ls_health_sample *sample)
{
    struct request *r = ctx;

    atomic_store(&r->sample, sample);
    MHD_resume_connection(r->connection);
}

static bool asks(const struct request *r, const char *name, const char *value)
{
    const char *given = MHD_lookup_connection_value(r->connection, MHD_GET_ARGUMENT_KIND, name);

    return given != NULL && strcmp(given, value) == 0;
}

static void note_proxy(struct ls_health *h, struct MHD_Connection *connection)
{
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);
    char address[LS_HOST_SIZE];

    ls_listen_peer(info != NULL ? info->connect_fd : -1, address, sizeof(address));
    ls_health_sampler_note_proxy(h->sampler, address);
}

static enum MHD_Result send_page(struct ls_health *h, struct request *r,
                                 const struct ls_health_sample *sample)
{
    struct ls_health_query query = {asks(r, "donor", "429"), asks(r, "drain", "404"), r->max_lag_s,
                                    token_of(h, r->connection)};
    struct ls_health_reply out;

    ls_health_render(h, r->page, query, sample, &out);
    if (out.body == NULL) {
        return refuse(r->connection, 503, "Out of memory.\r\n");
    }
    return reply(r->connection, out.status, out.type, out.body, out.size);
}

static enum MHD_Result on_request(void *cls, struct MHD_Connection *connection, const char *url,
                                  const char *method, const char *version, const char *upload,
                                  size_t *upload_size, void **at)
{
    struct ls_health *h = cls;
    struct request *r = *at;
    struct ls_health_sample *sample;

    if (r == NULL) {
        if (strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0 &&
            strcmp(method, "OPTIONS") != 0) {
            return refuse(connection, 405, "Method not allowed. Use GET, HEAD or OPTIONS.\r\n");
        }
        if (strcmp(url, HISTORY_ROUTE) == 0) {
            return send_history(h, connection);
        }
        if (page_of(url) == 0) {
            return send_file(connection, url);
        }
        double max_lag_s = 0;
        if (page_of(url) == LS_HEALTH_REPLICA && !read_max_lag(connection, &max_lag_s)) {
            return refuse(connection, 400, "max_lag_seconds must be a number above 0.\r\n");
        }
        r = calloc(1, sizeof(*r));
        if (r == NULL) {
            return refuse(connection, 503, "Out of memory.\r\n");
        }
        r->connection = connection;
        r->page = page_of(url);
        r->max_lag_s = max_lag_s;
        *at = r;
        return MHD_YES;
    }
    if (*upload_size > 0) { /* the body is not needed */
        *upload_size = 0;
        return MHD_YES;
    }
    sample = atomic_load(&r->sample);
    if (sample == NULL) {
        if (r->page != LS_HEALTH_METRICS) { /* which may be too long for the buffer */
            connection_spare(h, connection);
        }
        if (r->page == LS_HEALTH_WRITER && asks(r, "drain", "404")) { /* only proxies ask so */
            note_proxy(h, connection);
        }
        MHD_suspend_connection(connection);
        ls_health_sampler_ask(h->sampler,
                              r->page == LS_HEALTH_WRITER ? LS_HEALTH_WRITER_FRESH_US
                                                          : LS_HEALTH_FRESH_US,
                              answered, r);
        return MHD_YES;
    }
    return send_page(h, r, sample);
}

static void on_completed(void *cls, struct MHD_Connection *connection, void **at,
                         enum MHD_RequestTerminationCode code)
{
    struct request *r = *at;

    if (r != NULL) {
        ls_health_sample_unref(atomic_load(&r->sample));
        free(r);
        *at = NULL;
    }
}

/* Errors of unidentified clients are not logged. */
static void drop_log(void *cls, const char *fmt, va_list args)
{
}

enum ls_rc ls_health_http_start(struct ls_health *h, struct ls_error *err)
{
    uint16_t bound;
    enum ls_rc rc = ls_listen_open(h->listen, h->opt.port, BACKLOG, &h->http_fd, &bound, err);

    if (rc != LS_OK) {
        return rc;
    }
    /* Not epoll: when just 128 connections are ready, or a multiple, libmicrohttpd 0.9.75 waits for
     * more before it serves any, until they are ended as idle. */
    h->http = MHD_start_daemon(
        MHD_USE_POLL_INTERNAL_THREAD | MHD_ALLOW_SUSPEND_RESUME | MHD_USE_ERROR_LOG, 0, NULL, NULL,
        on_request, h, MHD_OPTION_EXTERNAL_LOGGER, drop_log, NULL, MHD_OPTION_LISTEN_SOCKET,
        h->http_fd, MHD_OPTION_CONNECTION_LIMIT, h->opt.connections,
        MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)HEADER_MAX, MHD_OPTION_CONNECTION_TIMEOUT,
        (unsigned)IDLE_SECONDS, MHD_OPTION_NOTIFY_CONNECTION, on_connection, h,
        MHD_OPTION_NOTIFY_COMPLETED, on_completed, h, MHD_OPTION_END);
    if (h->http == NULL) {
        ls_listen_close(h->http_fd);
        return ls_error_set(err, LS_E_NOMEM, "cannot start the HTTP server on port %u",
                            (unsigned)h->opt.port);
    }
    return LS_OK;
}

void ls_health_http_stop(struct ls_health *h)
{
    if (h->http != NULL) {
        MHD_stop_daemon(h->http); /* closes the listening socket, too */
        h->http = NULL;
    }
}
