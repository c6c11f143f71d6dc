/* Addresses and when to dial them.
 *
 * An endpoint is a numeric address; a name gives endpoints each time it is resolved. An endpoint is
 * dialled while it has a source (the user's list, the members, the missing nodes, a peer's gossip)
 * and the node that is known or expected there is not connected, or its connection is stalled.
 *
 * The end of a partition shows only when a SYN gets through, and the kernel repeats one after a
 * second or more. So a member that does not answer gets a fresh SYN every MEMBER_PAUSE_US, from a
 * spare socket: the first attempt keeps its full time-out for links with a long round trip. */
#include "gcomm/net/internal.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t PAUSE_MIN_US = 100'000;
constexpr int64_t MEMBER_PAUSE_US = 200'000;
#define ENDPOINTS_MAX 256
#define NAMES_MAX 64
#define DIALS_MAX 32    /* in flight at once */
#define GOSSIP_TRIES 50 /* consecutive failures before gossip is dropped */
#define NAME_TRIES 20   /* the same for a name: lookups that led to no node */
#define REFUSALS_MIN 3  /* one refusal may come from a process that is exiting */
#define LOOKUPS_MAX 2   /* in flight at once */
constexpr int64_t LOOKUP_FAILED_US =
    3'000'000; /* between lookups of a name that gives no address */
constexpr int64_t LOOKUP_NO_NODE_US =
    10'000'000;                           /* of one that leads to no node: its address may be old */
constexpr int64_t LOOKUP_US = 60'000'000; /* of any other name */
constexpr int64_t NAMED_US = 130'000'000; /* an endpoint's lifetime after its name gave it */
constexpr int64_t OUTDATED_US =
    130'000'000; /* and after gossip, if its node is connected elsewhere */

/* ---- endpoints ---- */

struct endpoint *ls_dial_endpoint(struct ls_net *net, const char *numeric)
{
    struct endpoint *e;
    size_t n = 0;

    for (e = net->endpoints; e != NULL; e = e->next) {
        if (strcmp(e->addr, numeric) == 0) {
            return e;
        }
        n++;
    }
    if (n >= ENDPOINTS_MAX) {
        return NULL;
    }
    e = calloc(1, sizeof(*e));
    if (e == NULL) {
        return NULL;
    }
    snprintf(e->addr, sizeof(e->addr), "%s", numeric);
    e->pause_us = PAUSE_MIN_US;
    e->next = net->endpoints;
    net->endpoints = e;
    return e;
}

static unsigned sources_of(const struct endpoint *e)
{
    return e->sources | e->named;
}

/* The node that was last found there; NULL if there was none, or it has left the peer table. */
static const struct peer *peer_of(struct ls_net *net, const struct endpoint *e)
{
    return e->has_peer ? ls_peer_find(net, &e->peer) : NULL;
}

static bool is_dropped(struct ls_net *net, const struct endpoint *e, int64_t now_us)
{
    const struct peer *p = peer_of(net, e);
    return p != NULL && now_us < p->refused_until_us;
}

/* Whether the endpoint leads to this node, or its node is connected at any address. */
static bool is_reached(struct ls_net *net, const struct endpoint *e)
{
    const struct peer *p = peer_of(net, e);
    return e->self || (p != NULL && p->main != NULL);
}

static bool reconnect_wanted(struct ls_net *net, const struct endpoint *e)
{
    const struct peer *p = peer_of(net, e);
    return p != NULL && p->reconnecting && strcmp(p->dial, e->addr) == 0;
}

static bool replacement_wanted(struct ls_net *net, const struct endpoint *e)
{
    const struct peer *p = peer_of(net, e);
    return p != NULL && p->main != NULL && p->main->stall.stalled;
}

static bool is_urgent(struct ls_net *net, const struct endpoint *e)
{
    return (sources_of(e) & SOURCE_MEMBER) != 0 || replacement_wanted(net, e);
}

/* Whether its node is connected, and is dialled at another address. */
static bool has_moved(struct ls_net *net, const struct endpoint *e)
{
    const struct peer *p = peer_of(net, e);
    return p != NULL && p->main != NULL && p->dial[0] != '\0' && strcmp(p->dial, e->addr) != 0;
}

/* Drops stale sources. An address from the user or the membership stays, unless it came only from
 * resolving a name. */
static void forget_stale(struct ls_net *net, struct endpoint *e, int64_t now_us)
{
    if (now_us > e->named_until_us) {
        e->named = 0;
    }
    if (e->fails >= GOSSIP_TRIES || (now_us > e->gossip_until_us && has_moved(net, e))) {
        e->sources &= ~(unsigned)SOURCE_GOSSIP;
        e->named &= ~(unsigned)SOURCE_GOSSIP;
    }
}

/* Frees the endpoints that have no source left. */
static void sweep_endpoints(struct ls_net *net, int64_t now_us)
{
    struct endpoint **link = &net->endpoints;

    while (*link != NULL) {
        struct endpoint *e = *link;
        forget_stale(net, e, now_us);
        if (e->conn == NULL && sources_of(e) == 0 && !reconnect_wanted(net, e)) {
            *link = e->next;
            free(e);
        } else {
            link = &e->next;
        }
    }
}

static bool is_wanted(struct ls_net *net, const struct endpoint *e, int64_t now_us)
{
    if ((is_reached(net, e) && !replacement_wanted(net, e)) || is_dropped(net, e, now_us)) {
        return false;
    }
    return reconnect_wanted(net, e) || sources_of(e) != 0;
}

/* ---- names ---- */

/* Whether one of the addresses leads to this node or to a connected one. */
static bool leads_to_node(struct ls_net *net, const struct ls_dns_result *result)
{
    for (size_t i = 0; i < result->count; i++) {
        for (const struct endpoint *e = net->endpoints; e != NULL; e = e->next) {
            if (strcmp(e->addr, result->addr[i]) == 0 && is_reached(net, e)) {
                return true;
            }
        }
    }
    return false;
}

static void name_resolved(void *ctx, enum ls_rc rc, const struct ls_dns_result *result,
                          const char *why)
{
    struct name *n = ctx;
    struct ls_net *net = n->net;
    int64_t now_us = ls_clock_us();

    n->query = NULL;
    n->timed_out = rc == LS_E_TIMEOUT;
    n->found = *result;
    n->fails = leads_to_node(net, result) ? 0 : n->fails + 1;
    n->next_us = now_us + (rc != LS_OK     ? LOOKUP_FAILED_US
                           : n->fails == 0 ? LOOKUP_US
                                           : LOOKUP_NO_NODE_US);
    if (n->fails >= NAME_TRIES) {
        n->sources &= ~(unsigned)SOURCE_GOSSIP; /* swept with the next tick */
    }
    if (rc != LS_OK) {
        ls_net_warn(net, n->host,
                    "cannot resolve the host name '%s' (%s), trying again. If this lasts, check "
                    "DNS and wsrep_cluster_address",
                    n->host, why);
        return;
    }
    if ((n->sources & (SOURCE_USER | SOURCE_MEMBER)) != 0 && ls_ipv6_only(result)) {
        ls_ipv6_needed(net, n->host);
    }
    for (size_t i = 0; i < result->count; i++) {
        struct endpoint *e = ls_dial_endpoint(net, result->addr[i]);
        if (e == NULL) {
            return;
        }
        e->named |= n->sources;
        e->meant_for = n->meant_for != 0 ? n->meant_for : e->meant_for;
        e->named_until_us = now_us + NAMED_US;
    }
    ls_dial_tick(net, now_us);
}

static void add_name(struct ls_net *net, const struct ls_address *a, unsigned source)
{
    struct name *n;
    size_t count = 0;

    for (n = net->names; n != NULL; n = n->next) {
        if (strcmp(n->host, a->host) == 0 && n->port == a->port) {
            n->sources |= source;
            return;
        }
        count++;
    }
    n = count < NAMES_MAX ? calloc(1, sizeof(*n)) : NULL;
    if (n == NULL) {
        return;
    }
    n->net = net;
    n->port = a->port;
    n->sources = source;
    snprintf(n->host, sizeof(n->host), "%s", a->host);
    n->next = net->names;
    net->names = n;
}

void ls_dial_add(struct ls_net *net, const char *text, unsigned source,
                 const struct ls_uuid *expected)
{
    struct ls_error err = {};
    struct ls_address a;
    struct endpoint *e;
    char numeric[LS_TCP_ADDR_SIZE];

    if (ls_address_parse(text, LS_NET_DEFAULT_PORT, &a, &err) != LS_OK || a.port == 0 ||
        a.host[0] == '\0') {
        if (source == SOURCE_USER) {
            ls_warn("the peer address '%s' is skipped: %s", text,
                    err.text[0] != '\0' ? err.text : "it needs a host and a port");
        }
        return;
    }
    if (!ls_address_is_numeric(a.host)) {
        add_name(net, &a, source);
        return;
    }
    if (!ls_address_format(a.host, a.port, numeric, sizeof(numeric))) {
        return;
    }
    e = ls_dial_endpoint(net, numeric);
    if (e == NULL) {
        return;
    }
    e->sources |= source;
    if (source == SOURCE_GOSSIP) {
        e->gossip_until_us = ls_clock_us() + OUTDATED_US;
    }
    if (expected != NULL && !e->has_peer) {
        e->has_peer = true;
        e->peer = *expected;
    }
}

/* Runs only at a tick, so that a name that is removed and added again keeps its lookup in
 * flight. */
static void sweep_names(struct ls_net *net)
{
    struct name **link = &net->names;

    while (*link != NULL) {
        struct name *n = *link;
        if (n->sources == 0) {
            if (n->query != NULL) {
                ls_dns_cancel(n->query);
            }
            *link = n->next;
            free(n);
        } else {
            link = &n->next;
        }
    }
}

/* Removes a source from all endpoints and names. ls_net_set_members() does this and then adds the
 * members again, so the addresses that members' names resolved to stay until they expire. */
void ls_dial_forget(struct ls_net *net, unsigned source)
{
    for (struct endpoint *e = net->endpoints; e != NULL; e = e->next) {
        e->sources &= ~source;
        e->named &= ~source | SOURCE_MEMBER;
    }
    for (struct name *n = net->names; n != NULL; n = n->next) {
        n->sources &= ~source;
    }
}

static void add_missing(struct ls_net *net, const struct ls_missing *m)
{
    uint64_t name = ls_hash64(m->name, strlen(m->name));

    ls_dial_add(net, m->addr, SOURCE_MISSING, NULL);
    for (struct endpoint *e = net->endpoints; e != NULL; e = e->next) {
        e->meant_for =
            (e->sources & SOURCE_MISSING) != 0 && e->meant_for == 0 ? name : e->meant_for;
    }
    for (struct name *n = net->names; n != NULL; n = n->next) {
        n->meant_for =
            (n->sources & SOURCE_MISSING) != 0 && n->meant_for == 0 ? name : n->meant_for;
    }
}

void ls_net_set_missing(struct ls_net *net, const struct ls_config *config)
{
    ls_dial_forget(net, SOURCE_MISSING);
    for (struct endpoint *e = net->endpoints; e != NULL; e = e->next) {
        e->meant_for = 0;
    }
    for (struct name *n = net->names; n != NULL; n = n->next) {
        n->meant_for = 0;
    }
    for (uint32_t i = 0; i < config->missing_count; i++) {
        add_missing(net, &config->missing[i]);
    }
}

/* A node may be missing for years, and its address may have gone to a copy of this cluster. */
uint64_t ls_dial_meant_for(const struct conn *c)
{
    const struct endpoint *e = c->endpoint;

    return e != NULL && sources_of(e) == SOURCE_MISSING ? e->meant_for : 0;
}

/* The addresses that a name resolved to stay until they expire. */
void ls_dial_remove(struct ls_net *net, const char *text, unsigned source)
{
    struct ls_address a;
    char numeric[LS_ADDR_SIZE]; /* or a name, which may be long */

    if (ls_address_parse(text, LS_NET_DEFAULT_PORT, &a, NULL) != LS_OK ||
        !ls_address_format(a.host, a.port, numeric, sizeof(numeric))) {
        return;
    }
    for (struct endpoint *e = net->endpoints; e != NULL; e = e->next) {
        if (strcmp(e->addr, numeric) == 0) {
            e->sources &= ~source;
        }
    }
    for (struct name *n = net->names; n != NULL; n = n->next) {
        if (n->port == a.port && strcmp(n->host, a.host) == 0) {
            n->sources &= ~source;
        }
    }
}

void ls_dial_free(struct ls_net *net)
{
    ls_dial_forget(net, ~0u);
    sweep_names(net);
    while (net->endpoints != NULL) {
        struct endpoint *e = net->endpoints;
        net->endpoints = e->next;
        free(e);
    }
}

/* ---- dialling ---- */

bool ls_dial_connect(struct ls_net *net, const char *addr, uint8_t purpose, struct conn **out,
                     struct ls_error *err)
{
    /* Bind to the listening address, because that is the one in the peers' allow lists. */
    const char *from = ls_address_is_any(net->listen.host) ? NULL : net->listen.host;
    struct conn *c;
    struct ls_tcp *tcp;

    *out = NULL;
    if (ls_tcp_connect(net->loop, addr, from, &ls_conn_callbacks, NULL, &tcp, err) != LS_OK) {
        return false;
    }
    c = ls_conn_create(net, tcp);
    if (c == NULL) {
        (void)ls_error_set(err, LS_E_NOMEM, "out of memory");
        return false;
    }
    ls_tcp_set_callbacks(tcp, &ls_conn_callbacks, c);
    c->state = CONN_CONNECTING;
    c->dialled = true;
    c->purpose = purpose;
    c->deadline_us = ls_clock_us() + net->connect_timeout_us;
    *out = c;
    return true;
}

static void report_unreachable(struct ls_net *net, struct peer *p, const char *why)
{
    char id[LS_NET_SHORT_ID_SIZE];

    p->reconnecting = false;
    ls_short_id(&p->id, id);
    ls_info("(%s, '%s') reconnecting to peer %s with addr %s://%s failed: %s", net->short_id,
            net->listen_text, id, net->scheme, p->dial, why);
    if (net->cb.peer_down != NULL) {
        net->cb.peer_down(net->cb.ctx, &p->id, true);
    }
}

/* A name may resolve to addresses where no node listens (IPv6 beside IPv4, say). Failures at those
 * are logged only while no peer is connected. */
static bool is_worth_logging(const struct ls_net *net, const struct endpoint *e)
{
    return (e->sources & (SOURCE_USER | SOURCE_MEMBER)) != 0 ||
           ((e->named & (SOURCE_USER | SOURCE_MEMBER)) != 0 && net->stats.connections == 0);
}

/* Whether the other side answered and rejected the attempt. Silence is no refusal: a stopped
 * process, for example, causes a time-out. */
static bool is_refusal(const struct endpoint *e, const struct conn *c)
{
    return c != NULL && !c->refused_for_now && !e->self &&
           (c->tls_error != LS_OK || c->foreign != FOREIGN_NONE ||
            (c->hello_sent && ls_clock_us() < c->deadline_us));
}

/* An attempt at e ended without a connection. */
static void attempt_failed(struct ls_net *net, struct endpoint *e, const struct conn *c,
                           const char *why)
{
    bool is_reconnect = reconnect_wanted(net, e) && (c == NULL || !c->refused_for_now);
    struct peer *p = is_reconnect ? ls_peer_find(net, &e->peer) : NULL;
    uint32_t suppressed;

    e->foreign = c != NULL ? c->foreign : FOREIGN_NONE;
    e->fails++;
    e->refusals = is_refusal(e, c) ? e->refusals + 1 : 0;
    /* After a fallback to a plain connection, the failure of TLS before it is the cause. */
    if (c == NULL || !c->wants_tls || net->tls == NULL || e->refusals < 2) {
        snprintf(e->refusal, sizeof(e->refusal), "%s: %s", e->addr, why);
    }
    e->next_us = ls_clock_us() + e->pause_us;
    if ((c == NULL || !c->connected) && is_urgent(net, e) && e->pause_us > MEMBER_PAUSE_US) {
        e->next_us = e->dialled_us + MEMBER_PAUSE_US;
    }
    e->pause_us = e->pause_us < LS_NET_PAUSE_MAX_US / 2 ? e->pause_us * 2 : LS_NET_PAUSE_MAX_US;
    if (p != NULL) {
        report_unreachable(net, p, why);
    } else if ((c == NULL || !c->quiet) && is_worth_logging(net, e) &&
               ls_net_may_warn(net, e->addr, &suppressed)) {
        ls_info("(%s, '%s') no connection to %s://%s yet (%s), trying again", net->short_id,
                net->listen_text, net->scheme, e->addr, why);
    }
}

void ls_dial_found(struct conn *c, const struct ls_uuid *id)
{
    struct endpoint *e = c->endpoint;
    struct peer *missed = NULL;

    if (e->has_peer && !ls_uuid_equal(&e->peer, id) && reconnect_wanted(c->net, e)) {
        missed = ls_peer_find(c->net, &e->peer);
    }
    e->has_peer = true;
    e->peer = *id;
    e->foreign = FOREIGN_NONE;
    if (missed != NULL) {
        report_unreachable(c->net, missed, "a different node now has that address");
    }
}

static void dial(struct ls_net *net, struct endpoint *e)
{
    struct ls_error err = {};
    struct conn *c;

    e->dialled_us = ls_clock_us();
    if (e->addr[0] == '[' && (e->sources & SOURCE_USER) != 0) {
        ls_ipv6_needed(net, e->addr);
    }
    if (!ls_dial_connect(net, e->addr, LS_HELLO_MAIN, &c, &err)) {
        attempt_failed(net, e, NULL, err.text);
        return;
    }
    c->endpoint = e;
    e->conn = c;
}

static void close_spare(struct endpoint *e)
{
    if (e->spare != NULL) {
        ls_conn_close(e->spare, "another attempt takes its place");
    }
}

static void dial_spare(struct ls_net *net, struct endpoint *e, int64_t now_us)
{
    close_spare(e);
    e->dialled_us = now_us;
    if (ls_dial_connect(net, e->addr, LS_HELLO_MAIN, &e->spare, NULL)) {
        e->spare->endpoint = e;
    }
}

void ls_dial_connected(struct conn *c)
{
    struct endpoint *e = c->endpoint;

    c->connected = true;
    if (e == NULL) {
        return;
    }
    if (e->spare == c) {
        e->spare = e->conn;
        e->conn = c;
    }
    close_spare(e);
}

void ls_dial_again(struct conn *c)
{
    struct endpoint *e = c->endpoint;

    if (e != NULL) {
        c->endpoint = NULL;
        e->conn = NULL;
        e->fails = 0;
        e->pause_us = PAUSE_MIN_US;
    }
    if (c->peer->dial[0] != '\0') {
        ls_dial_add(c->net, c->peer->dial, SOURCE_GOSSIP, &c->peer->id);
    }
}

void ls_dial_ended(struct conn *c, bool was_up, const char *why)
{
    struct endpoint *e = c->endpoint;

    c->endpoint = NULL;
    if (e->spare == c) {
        e->spare = NULL; /* the first attempt gives the outcome */
        return;
    }
    close_spare(e);
    e->conn = NULL;
    e->plain = c->net->tls_dynamic && (c->tls_error == LS_E_PROTO || c->tls_error == LS_E_CLOSED);
    if (was_up) {
        e->fails = 0;
        e->pause_us = PAUSE_MIN_US;
        e->next_us = ls_clock_us() + (c->dropped ? LS_NET_PAUSE_REFUSED_US : PAUSE_MIN_US);
    } else {
        attempt_failed(c->net, e, c, why);
    }
}

void ls_dial_reconnect(struct ls_net *net, struct peer *p)
{
    struct endpoint *e = p->dial[0] != '\0' ? ls_dial_endpoint(net, p->dial) : NULL;

    if (e == NULL) {
        return; /* no address to try: a time-out has to detect the failure */
    }
    e->has_peer = true;
    e->peer = p->id;
    p->reconnecting = true;
    if (e->conn == NULL) {
        dial(net, e);
    }
}

static bool has_handshake_in_flight(const struct ls_net *net)
{
    for (const struct conn *c = net->conns; c != NULL; c = c->next) {
        if (c->state == CONN_CHECKING || c->state == CONN_HELLO || c->state == CONN_WAIT_START) {
            return true;
        }
    }
    return false;
}

bool ls_net_has_tried(struct ls_net *net)
{
    if (has_handshake_in_flight(net)) {
        return false;
    }
    for (const struct name *n = net->names; n != NULL; n = n->next) {
        if ((n->sources & SOURCE_USER) != 0 &&
            (n->query != NULL || n->next_us == 0 || n->timed_out)) {
            return false;
        }
    }
    for (const struct endpoint *e = net->endpoints; e != NULL; e = e->next) {
        if ((sources_of(e) & (SOURCE_USER | SOURCE_MEMBER)) != 0 && !is_reached(net, e) &&
            e->fails == 0) {
            return false;
        }
    }
    return true;
}

bool ls_net_is_listed(const struct ls_net *net, const struct ls_uuid *peer)
{
    for (const struct endpoint *e = net->endpoints; e != NULL; e = e->next) {
        if ((sources_of(e) & SOURCE_USER) != 0 && e->has_peer && ls_uuid_equal(&e->peer, peer)) {
            return true;
        }
    }
    return false;
}

size_t ls_net_strangers(const struct ls_net *net, char *out, size_t size, bool *galera)
{
    size_t count = 0;
    size_t len = 0;

    out[0] = '\0';
    *galera = false;
    for (const struct endpoint *e = net->endpoints; e != NULL; e = e->next) {
        if (e->foreign == FOREIGN_NONE || (sources_of(e) & (SOURCE_USER | SOURCE_MEMBER)) == 0) {
            continue;
        }
        *galera = *galera || e->foreign == FOREIGN_GALERA;
        if (len + strlen(e->addr) + 3 <= size) {
            len += (size_t)snprintf(out + len, size - len, "%s%s", count > 0 ? ", " : "", e->addr);
        }
        count++;
    }
    return count;
}

static bool refuses(const struct endpoint *e)
{
    return e->refusals >= REFUSALS_MIN && (sources_of(e) & (SOURCE_USER | SOURCE_MEMBER)) != 0;
}

const char *ls_net_refusal(struct ls_net *net)
{
    for (const struct endpoint *e = net->endpoints; e != NULL; e = e->next) {
        if (refuses(e) && !is_reached(net, e)) {
            return e->refusal;
        }
    }
    return NULL;
}

bool ls_net_is_refused(const struct ls_net *net)
{
    bool refused = false;

    for (const struct endpoint *e = net->endpoints; e != NULL; e = e->next) {
        refused |= refuses(e);
    }
    return refused && net->stats.connections == 0;
}

static size_t dials_in_flight(const struct ls_net *net)
{
    size_t n = 0;

    for (const struct conn *c = net->conns; c != NULL; c = c->next) {
        n += c->dialled && (c->endpoint == NULL || c->endpoint->spare != c) &&
             (c->state == CONN_CONNECTING || c->state == CONN_CHECKING || c->state == CONN_HELLO);
    }
    return n;
}

/* The name whose lookup is most overdue, so that each gets a turn while no name server answers.
 * NULL if none is due, or LOOKUPS_MAX are in flight. */
static struct name *next_lookup(const struct ls_net *net, int64_t now_us)
{
    struct name *next = NULL;
    size_t in_flight = 0;

    for (struct name *n = net->names; n != NULL; n = n->next) {
        in_flight += n->query != NULL;
        if (n->query == NULL && now_us >= n->next_us &&
            (next == NULL || n->next_us <= next->next_us)) {
            next = n;
        }
    }
    return in_flight < LOOKUPS_MAX ? next : NULL;
}

static void look_up(struct ls_net *net, int64_t now_us)
{
    struct name *n;

    while ((n = next_lookup(net, now_us)) != NULL) {
        n->next_us = now_us + LOOKUP_FAILED_US;
        (void)ls_dns_resolve(net->loop, n->host, n->port, name_resolved, n, &n->query);
    }
}

void ls_dial_tick(struct ls_net *net, int64_t now_us)
{
    size_t in_flight = dials_in_flight(net);

    if (net->isolated || net->port == 0) {
        return;
    }
    sweep_endpoints(net, now_us);
    sweep_names(net);
    look_up(net, now_us);
    for (struct endpoint *e = net->endpoints; e != NULL; e = e->next) {
        if (!is_wanted(net, e, now_us)) {
            continue;
        }
        if (e->conn == NULL && now_us >= e->next_us && in_flight < DIALS_MAX) {
            dial(net, e);
            in_flight++;
        } else if (e->conn != NULL && !e->conn->connected && is_urgent(net, e) &&
                   now_us - e->dialled_us >= MEMBER_PAUSE_US) {
            dial_spare(net, e, now_us);
        }
    }
}

/* ---- which node an entry of the user's list leads to ---- */

/* This node, or a connected one; zero: neither. */
static struct ls_uuid node_at(struct ls_net *net, const char *numeric)
{
    for (const struct endpoint *e = net->endpoints; e != NULL; e = e->next) {
        if (strcmp(e->addr, numeric) == 0) {
            const struct peer *p = e->has_peer ? ls_peer_find(net, &e->peer) : NULL;
            return e->self ? net->id : p != NULL && p->main != NULL ? p->id : ls_uuid_zero;
        }
    }
    return ls_uuid_zero;
}

/* An address that does not answer may be another node's. The only exception is the usual case: a
 * host with one address of each family, which listens on one of them. */
static struct ls_uuid node_of_name(struct ls_net *net, const struct ls_dns_result *found)
{
    struct ls_uuid node = ls_uuid_zero;
    bool dual = found->count == 2 && (found->addr[0][0] == '[') != (found->addr[1][0] == '[');

    for (size_t i = 0; i < found->count; i++) {
        const struct ls_uuid id = node_at(net, found->addr[i]);

        if (ls_uuid_is_zero(&id) ? !dual : !ls_uuid_is_zero(&node) && !ls_uuid_equal(&id, &node)) {
            return ls_uuid_zero;
        }
        node = ls_uuid_is_zero(&id) ? node : id;
    }
    return node;
}

struct ls_uuid ls_net_find_node(struct ls_net *net, const char *addr)
{
    struct ls_address a;
    char numeric[LS_TCP_ADDR_SIZE];

    if (ls_address_parse(addr, LS_NET_DEFAULT_PORT, &a, NULL) != LS_OK) {
        return ls_uuid_zero;
    }
    for (const struct name *n = net->names; n != NULL; n = n->next) {
        if (n->port == a.port && strcmp(n->host, a.host) == 0) {
            return node_of_name(net, &n->found);
        }
    }
    return ls_address_format(a.host, a.port, numeric, sizeof(numeric)) ? node_at(net, numeric)
                                                                       : ls_uuid_zero;
}
