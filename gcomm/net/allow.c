/* The allow list: which numeric addresses may be peers. A check may be slow (the server reads a
 * table), so it runs off the loop thread.
 *
 * Accepted connections are always checked, dialled ones while the list is in force
 * (ls_net_guard()), both before any byte is sent. Connections that were opened before that were not
 * checked, or not against a readable list. Those of non-members are checked when it comes into
 * force. */
#include "gcomm/net/internal.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t REFUSED_PAUSE_US =
    10'000'000; /* until an address that is not in the list is dialled again */

/* One check in flight. It is allocated apart from the net and its connections, which may be freed
 * meanwhile. The connections of one host share it, so that a locked table blocks at most one thread
 * per host. */
struct allow_check {
    struct allow_check *next; /* in net->checks */
    struct ls_net *net;       /* NULL: the net was destroyed meanwhile */
    bool (*allow)(void *ctx, const char *address);
    void *ctx;
    char host[LS_TCP_ADDR_SIZE];
    uint32_t guard; /* net->guard when the check began */
    bool allowed;
};

static void forget(struct allow_check *check)
{
    struct allow_check **link = &check->net->checks;

    while (*link != check) {
        link = &(*link)->next;
    }
    *link = check->next;
    check->net = NULL;
}

/* The first sentence is Galera's, with the address in the same place, because people search for
 * it. */
static void warn_refused(struct ls_net *net, const char *host)
{
    char key[LS_HOST_SIZE];
    char more[64] = "";
    uint32_t suppressed;

    snprintf(key, sizeof(key), "allow %s", host);
    if (!ls_net_may_warn(net, key, &suppressed)) {
        return;
    }
    if (suppressed > 0) {
        snprintf(more, sizeof(more), " (%u more attempts since the last warning)",
                 (unsigned)suppressed);
    }
    ls_warn("Connection not allowed, IP %s not found in allowlist. To admit that node, add its "
            "address to the table mysql.wsrep_allowlist%s",
            host, more);
}

static void on_refused(struct conn *c)
{
    warn_refused(c->net, c->host);
    if (c->endpoint != NULL) {
        c->endpoint->pause_us = REFUSED_PAUSE_US;
    }
    c->quiet = true;
    c->dropped = true; /* an early retry would be refused too */
    ls_conn_close(c, "its address is not in the allow list");
}

static void on_allowed(struct conn *c, uint32_t guard)
{
    c->vetted = guard;
    if (c->state != CONN_CHECKING || c->broken) {
        return;
    }
    c->state = CONN_HELLO;
    ls_tcp_want_read(c->tcp, true);
    if (c->dialled) {
        ls_handshake_send_hello(c);
    }
}

/* The server compares text, so an address's second spelling is tried too: Galera listening at [::]
 * checks IPv4 peers as "::ffff:a.b.c.d", and a link-local address may be listed without its
 * zone. */
static void check_run(void *arg)
{
    struct allow_check *check = arg;
    const char *host = check->host;
    char other[LS_TCP_ADDR_SIZE + 8];

    snprintf(other, sizeof(other), "%s%.*s", strchr(host, ':') == NULL ? "::ffff:" : "",
             (int)strcspn(host, "%"), host);
    check->allowed = check->allow(check->ctx, host) ||
                     (strcmp(other, host) != 0 && check->allow(check->ctx, other));
}

static void check_done(void *arg)
{
    struct allow_check *check = arg;
    struct ls_net *net = check->net;

    if (net != NULL) {
        forget(check);
        for (struct conn *c = net->conns; c != NULL; c = c->next) {
            if (c->check != check) {
                continue;
            }
            c->check = NULL;
            if (check->allowed) {
                on_allowed(c, check->guard);
            } else {
                on_refused(c);
            }
        }
    }
    free(check);
}

static struct allow_check *find_check(const struct ls_net *net, const char *host)
{
    for (struct allow_check *k = net->checks; k != NULL; k = k->next) {
        if (k->guard == net->guard && strcmp(k->host, host) == 0) {
            return k;
        }
    }
    return NULL;
}

static struct allow_check *begin_check(struct ls_net *net, const char *host)
{
    struct allow_check *check = calloc(1, sizeof(*check));

    if (check == NULL) {
        return NULL;
    }
    check->net = net;
    check->allow = net->allow;
    check->ctx = net->allow_ctx;
    check->guard = net->guard;
    snprintf(check->host, sizeof(check->host), "%s", host);
    if (ls_loop_work(net->loop, check_run, check_done, check) != LS_OK) {
        free(check);
        return NULL;
    }
    check->next = net->checks;
    net->checks = check;
    return check;
}

static bool request_check(struct conn *c)
{
    c->check = find_check(c->net, c->host);
    if (c->check == NULL) {
        c->check = begin_check(c->net, c->host);
    }
    return c->check != NULL;
}

void ls_allow_check(struct conn *c)
{
    c->state = CONN_CHECKING;
    c->deadline_us = ls_clock_us() + c->net->handshake_timeout_us;
    ls_tcp_want_read(c->tcp, false);
    if (!request_check(c)) {
        ls_conn_close(c, "out of memory while checking the allow list");
    }
}

/* If memory for the check is out, the next call tries again. */
bool ls_allow_vet(struct conn *c)
{
    const struct ls_net *net = c->net;

    if (net->allow == NULL || (net->guard != 0 && c->vetted == net->guard)) {
        return true;
    }
    if (net->guard != 0 && c->check == NULL) {
        request_check(c);
    }
    return false;
}

void ls_allow_destroy(struct ls_net *net)
{
    for (struct allow_check *check = net->checks; check != NULL; check = check->next) {
        check->net = NULL;
    }
    net->checks = NULL;
}

void ls_net_guard(struct ls_net *net, bool on)
{
    if (net->allow == NULL || (net->guard != 0) == on) {
        return;
    }
    net->guard = on ? ++net->guards : 0;
    for (const struct peer *p = net->peers; p != NULL && on; p = p->next) {
        if (p->main != NULL && !p->member && !p->main->broken) {
            ls_allow_vet(p->main);
        }
    }
}

bool ls_net_is_vetted(struct ls_net *net, const struct ls_uuid *peer)
{
    const struct peer *p = ls_peer_find(net, peer);

    return p != NULL && p->main != NULL && !p->main->broken && ls_allow_vet(p->main);
}
