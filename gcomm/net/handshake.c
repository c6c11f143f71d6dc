/* The handshake: from a connected socket to a peer that is up.
 *
 * Both sides send HELLO. The node with the smaller UUID then chooses the connection by sending
 * START on it, and only START makes a main connection up, on both sides. So two nodes that dial
 * each other at the same time agree on one connection, and the choice loses no message.
 *
 * While a connection of a UUID is up, a second one of that UUID is parked and the first is probed
 * with a PING. If the first answers, the second is refused: silently if it comes from the same
 * process, with a warning if it comes from another. Otherwise the second replaces the first. It
 * does so at once if the first is known to be stalled (stall.c). */
#include "gcomm/net/internal.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/address.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/process.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t PROBE_US = 2'000'000;
constexpr int64_t OLD_RELEASE_US =
    LS_NET_PAUSE_REFUSED_US + 2'000'000; /* it is dialled again before that */
/* A node sends no HELLO to one with which it has no version in common, so only its refusal says
 * which of them is older. Releases up to 0.7.0 begin it with the first text. The second goes on
 * with the refused node's versions. */
#define OLD_REFUSAL "no common protocol version"
#define VERSIONS_REFUSAL "the protocol versions differ: one node supports "

static void refuse(struct conn *c, uint8_t code, const char *text)
{
    uint8_t frame[LS_REFUSED_FRAME_MAX];

    ls_conn_send(c, frame, ls_refused_encode(code, text, frame, sizeof(frame)));
    c->quiet = true;
    ls_conn_close(c, text);
}

/* ---- HELLO out ---- */

static void add_gossip(struct ls_hello *h, const char *addr)
{
    if (addr[0] == '\0' || h->peer_count == LS_HELLO_PEERS) {
        return;
    }
    for (uint32_t i = 0; i < h->peer_count; i++) {
        if (strcmp(h->peers[i], addr) == 0) {
            return;
        }
    }
    snprintf(h->peers[h->peer_count++], LS_ADDR_SIZE, "%s", addr);
}

/* A peer is not sent its own address, because it would dial itself. */
static bool leads_to(const struct conn *c, const char *addr)
{
    return strcmp(c->shown, addr) == 0 ||
           (c->endpoint != NULL && strcmp(c->endpoint->addr, addr) == 0);
}

static void send_hello(struct conn *c)
{
    struct ls_net *net = c->net;
    uint8_t frame[LS_FRAME_HEADER_SIZE + LS_FRAME_HELLO_MAX];
    struct ls_hello h = {.version_min = net->lowest_version,
                         .version_max = LS_WIRE_VERSION_MAX,
                         .id = net->id,
                         .incarnation = net->incarnation,
                         .instance = net->instance,
                         .port = net->advertise_port != 0 ? net->advertise_port : net->port,
                         .purpose = c->purpose,
                         .segment = net->segment,
                         .sst_methods = net->sst.methods,
                         .meant_for = ls_dial_meant_for(c),
                         .sst_index = c->sst.index,
                         .sst_incarnation = c->sst.incarnation};
    size_t n;

    snprintf(h.cluster, sizeof(h.cluster), "%s", net->cluster);
    snprintf(h.name, sizeof(h.name), "%s", net->name);
    snprintf(h.site, sizeof(h.site), "%s", net->site);
    snprintf(h.host, sizeof(h.host), "%s", net->advertise_host);
    for (const struct peer *p = net->peers; p != NULL; p = p->next) {
        if ((p->main != NULL || p->member) && !leads_to(c, p->shown)) {
            add_gossip(&h, p->shown);
        }
    }
    n = ls_hello_encode(&h, frame, sizeof(frame));
    LS_ASSERT(n > 0);
    ls_conn_send(c, frame, n);
}

/* ---- TLS ---- */

#define TLS_ALERT 0x15 /* RFC 8446, 5.1: the type of a record; the next byte is 3 */
#define TLS_HANDSHAKE 0x16

static bool secure(struct conn *c)
{
    struct ls_error err = {};

    if (ls_tcp_secure(c->tcp, c->net->tls, !c->dialled, &err) == LS_OK) {
        return true;
    }
    ls_conn_break(c, err.text);
    return false;
}

/* For a dialled connection. Bulk and SST connections use TLS if the main connection does, and an
 * SST also if it has used TLS before. */
static bool wants_tls(const struct conn *c)
{
    if (c->net->tls == NULL || !c->net->tls_dynamic) {
        return c->net->tls != NULL;
    }
    if (c->purpose == LS_HELLO_BULK) {
        return c->peer->main != NULL && ls_tcp_is_secure(c->peer->main->tcp);
    }
    if (c->purpose == LS_HELLO_SST) {
        return c->sst.encrypted || c->peer->main == NULL || ls_tcp_is_secure(c->peer->main->tcp);
    }
    return c->endpoint == NULL || !c->endpoint->plain;
}

bool ls_handshake_detect(struct conn *c)
{
    struct ls_error err = {};
    uint8_t first = 0;
    enum ls_rc rc = ls_tcp_peek(c->tcp, &first, &err);

    if (rc == LS_E_BUSY) {
        return false;
    }
    c->detect = false;
    return rc != LS_OK || first != TLS_HANDSHAKE || secure(c);
}

/* Galera's first message, which the side that was dialled sends: a length of 24 bits, always 36,
 * the kind of checksum, the checksum; then version, type 1 (handshake), flags 0x10, segment, and
 * two uuids. */
#define GALERA_HEAD 8
#define GALERA_LENGTH 36

static bool is_galera(const uint8_t *b, size_t len)
{
    return len >= GALERA_HEAD + 4 && b[0] == GALERA_LENGTH && b[1] == 0 && b[2] == 0 && b[3] <= 2 &&
           b[GALERA_HEAD] <= 1 && b[GALERA_HEAD + 1] == 1 && b[GALERA_HEAD + 2] == 0x10;
}

/* No warning: a node with socket.dynamic tries TLS first, and one without it warns on its side. */
static void note_tls_attempt(struct conn *c)
{
    char key[LS_HOST_SIZE];
    uint32_t suppressed;

    if (c->dialled || c->quiet) {
        return;
    }
    c->quiet = true;
    snprintf(key, sizeof(key), "tls %s", ls_conn_warn_key(c));
    if (ls_net_may_warn(c->net, key, &suppressed)) {
        ls_info("Refusing the connection from %s: it uses TLS, and this node does not. With "
                "socket.dynamic it will retry without TLS. Otherwise set socket.ssl_key, "
                "socket.ssl_cert and socket.ssl_ca on all nodes or on none",
                c->addr);
    }
}

const char *ls_handshake_diagnose(struct conn *c, const char *why)
{
    size_t len = c->in_len - c->in_pos;
    const uint8_t *b;

    if (c->state != CONN_HELLO || len == 0) {
        return why;
    }
    b = c->in + c->in_pos;
    if (len >= 2 && b[1] == 3 && (b[0] == TLS_ALERT || b[0] == TLS_HANDSHAKE)) {
        note_tls_attempt(c);
        c->wants_tls = true;
        return "it uses TLS, and this node does not: set socket.ssl_key, socket.ssl_cert and "
               "socket.ssl_ca on all nodes or on none";
    }
    if (is_galera(b, len)) {
        c->foreign = FOREIGN_GALERA;
        return "it speaks Galera's protocol";
    }
    if (!ls_frame_begins(b, len)) {
        c->foreign = FOREIGN_OTHER;
    }
    return why;
}

/* Logs one line a minute for each host and cause. The key uses the text after the last colon, which
 * comes from a fixed set that a remote host cannot enlarge. */
static void warn_no_tls(struct conn *c, const char *why)
{
    char key[LS_HOST_SIZE];
    const char *kind = strrchr(why, ':');

    snprintf(key, sizeof(key), "%s %s", ls_conn_warn_key(c), kind != NULL ? kind : why);
    ls_net_warn(c->net, key, "TLS handshake with %s failed: %s", c->addr, why);
}

/* Logs a connection that sent nothing: a port check, or a node whose allow list lacks this one. */
static void log_silent(const struct conn *c)
{
    char key[LS_HOST_SIZE];
    uint32_t suppressed;

    snprintf(key, sizeof(key), "silent %s", ls_conn_warn_key(c));
    if (ls_net_may_warn(c->net, key, &suppressed)) {
        ls_info("(%s, '%s') %s connected and disconnected without sending anything (a port check, "
                "or a node whose allow list lacks this one)",
                c->net->short_id, c->net->listen_text, c->addr);
    }
}

const char *ls_handshake_lost(struct conn *c, enum ls_rc rc, const char *why)
{
    why = ls_handshake_diagnose(c, why);
    c->tls_error = c->dialled && ls_tcp_is_secure(c->tcp) ? rc : LS_OK;
    if (!c->dialled && !c->quiet && rc == LS_E_PROTO) {
        warn_no_tls(c, why);
    } else if (!c->dialled && !c->quiet && c->in_len == 0 && rc == LS_E_CLOSED) {
        log_silent(c);
    } else if (!c->dialled && !c->quiet) {
        ls_net_warn(c->net, ls_conn_warn_key(c),
                    "%s disconnected before the end of the handshake (%s). If it is a node, see "
                    "its error log",
                    c->addr, why);
    }
    return why;
}

void ls_handshake_start(struct conn *c)
{
    if (c->net->allow != NULL && c->net->guard != 0 && c->purpose != LS_HELLO_BULK) {
        ls_allow_check(c);
    } else {
        ls_handshake_send_hello(c);
    }
}

void ls_handshake_send_hello(struct conn *c)
{
    if (wants_tls(c) && !secure(c)) {
        return;
    }
    c->state = CONN_HELLO;
    c->deadline_us = ls_clock_us() + c->net->handshake_timeout_us;
    c->hello_sent = true;
    send_hello(c);
}

/* ---- accepting ---- */

void ls_handshake_accepted(void *ctx, struct ls_tcp *tcp)
{
    struct ls_net *net = ctx;
    struct conn *c;

    if (net->isolated) {
        ls_tcp_close(tcp);
        return;
    }
    c = ls_conn_create(net, tcp);
    if (c == NULL) {
        return;
    }
    ls_admit(c);
    c->fresh = true;
    c->state = CONN_HELLO;
    c->detect = net->tls != NULL && net->tls_dynamic;
    ls_tcp_set_callbacks(tcp, &ls_conn_callbacks, c);
    if (net->tls != NULL && !c->detect && !secure(c)) {
        return;
    }
    if (net->allow != NULL) {
        ls_allow_check(c);
    }
}

/* ---- choosing the main connection ---- */

static void learn(struct conn *c, const struct ls_hello *h)
{
    struct ls_net *net = c->net;

    if (c->endpoint != NULL) {
        ls_dial_found(c, &h->id);
    }
    if (c->dial[0] != '\0') {
        ls_dial_add(net, c->dial, SOURCE_GOSSIP, &h->id);
    }
    for (uint32_t i = 0; i < h->peer_count; i++) {
        ls_dial_add(net, h->peers[i], SOURCE_GOSSIP, NULL);
    }
}

/* Sends all other connected peers a new HELLO. Two nodes that connect to a third at the same time
 * would otherwise not learn of each other: each got its HELLO before the other was up. */
static void gossip_to_peers(const struct conn *newcomer)
{
    for (struct peer *p = newcomer->net->peers; p != NULL; p = p->next) {
        if (p->main != NULL && p->main != newcomer && !p->main->broken) {
            send_hello(p->main);
        }
    }
}

void ls_handshake_gossip(struct conn *c, const uint8_t *body, size_t size)
{
    struct ls_hello h;
    struct ls_error err = {};

    if (ls_hello_decode(body, size, &h, &err) != LS_OK || !ls_uuid_equal(&h.id, &c->peer->id)) {
        ls_net_warn(c->net, ls_conn_warn_key(c),
                    "%s sent an invalid handshake. The connection is closed. Check that only "
                    "Lockstep nodes use this port",
                    c->addr);
        ls_conn_close(c, "invalid handshake");
        return;
    }
    learn(c, &h);
}

static bool we_choose(const struct ls_net *net, const struct peer *p)
{
    return ls_uuid_compare(&net->id, &p->id) < 0;
}

static void bring_up(struct conn *c)
{
    struct ls_net *net = c->net;
    struct peer *p = c->peer;
    char id[LS_NET_SHORT_ID_SIZE];

    LS_ASSERT(p->main == NULL);
    if (p->parked == c) {
        p->parked = NULL;
    }
    c->state = CONN_UP;
    ls_stream_start(c);
    p->main = c;
    p->instance = c->instance;
    p->incarnation = c->incarnation;
    p->reconnecting = p->gives_way = false;
    p->probe = 0;
    snprintf(p->name, sizeof(p->name), "%s", c->name);
    snprintf(p->dial, sizeof(p->dial), "%s", c->dial);
    snprintf(p->shown, sizeof(p->shown), "%s", c->shown);
    net->stats.connections++;
    ls_short_id(&p->id, id);
    ls_info("(%s, '%s') connection established to %s %s://%s", net->short_id, net->listen_text, id,
            ls_tcp_is_secure(c->tcp) ? "ssl" : "tcp", c->shown);
    if (p->member && p->dial[0] != '\0') {
        ls_dial_add(net, p->dial, SOURCE_MEMBER, &p->id); /* outlasts its name in a partition */
    }
    gossip_to_peers(c);
    if (net->guard != 0 && !p->member) {
        ls_allow_vet(c); /* its handshake may have begun before the list was in force */
    }
    if (net->cb.peer_up != NULL) {
        net->cb.peer_up(net->cb.ctx, &p->id, p->incarnation, p->name, c->shown);
    }
}

/* Resumes reading on a connection that was parked, and handles the frames that it holds. */
static void resume(struct conn *c)
{
    if (c->state != CONN_CLOSED && !c->broken) {
        ls_tcp_want_read(c->tcp, true);
        ls_conn_parse(c);
    }
}

static void choose(struct conn *c)
{
    if (we_choose(c->net, c->peer)) {
        ls_conn_signal(c, LS_FRAME_START, 0);
        if (!c->broken) {
            bring_up(c);
        }
    } else if (c->started) {
        bring_up(c);
    } else {
        c->state = CONN_WAIT_START;
    }
}

void ls_handshake_unpark(struct peer *p)
{
    struct conn *c = p->parked;

    if (c == NULL || p->main != NULL) {
        return;
    }
    p->parked = NULL;
    c->deadline_us = ls_clock_us() + c->net->handshake_timeout_us;
    if (c->hello_due) {
        c->hello_due = false;
        send_hello(c);
    }
    choose(c);
    resume(c);
}

static void park(struct conn *c)
{
    struct peer *p = c->peer;

    if (p->parked != NULL) {
        refuse(c, LS_REFUSED_BUSY, "another connection from this node is being checked");
        return;
    }
    p->parked = c;
    c->state = CONN_PARKED;
    ls_tcp_want_read(c->tcp, false);
    p->probe = ls_os_random() | 1;
    p->probe_deadline_us = ls_clock_us() + PROBE_US;
    c->deadline_us = p->probe_deadline_us + c->net->handshake_timeout_us;
    ls_conn_signal(p->main, LS_FRAME_PING, p->probe);
}

static void refuse_copy(struct conn *c)
{
    char text[LS_REFUSED_TEXT_SIZE];

    snprintf(
        text, sizeof(text),
        "a running node has the same UUID %s: the new node was started from a copy of its data "
        "directory. Stop the new node and remove its grastate.dat and lockstep-identity.sst",
        LS_UUID_STR(&c->peer->id));
    ls_net_warn(c->net, ls_conn_warn_key(c), "node '%s' at %s is refused: %s", c->name, c->addr,
                text);
    refuse(c, LS_REFUSED_OTHER, text);
}

void ls_handshake_pong(struct conn *c, uint64_t value)
{
    struct peer *p = c->peer;
    struct conn *parked = p->parked;

    if (p->main != c || p->probe == 0 || value != p->probe) {
        return;
    }
    if (p->gives_way && parked != NULL && parked->instance != c->instance) {
        p->probe_deadline_us = ls_clock_us(); /* so the parked connection takes over */
        return;
    }
    p->probe = 0;
    if (parked == NULL) {
        return;
    }
    if (parked->instance == c->instance) {
        refuse(parked, LS_REFUSED_CONNECTED, "connected already");
    } else {
        refuse_copy(parked);
    }
}

/* ---- removed nodes and revoked keys ---- */

/* Keeps removed nodes and revoked keys out (rule 52). The replication engine decides. */

static const char *judge(const struct conn *c, const struct ls_uuid *id)
{
    const struct ls_net_callbacks *cb = &c->net->cb;
    struct ls_key_id chain[LS_TLS_CHAIN_MAX];
    size_t count = ls_tcp_peer_keys(c->tcp, chain);

    return cb->judge != NULL ? cb->judge(cb->ctx, id, chain, count) : NULL;
}

/* After the peer's HELLO: why it is refused, which is logged here; or NULL. */
static const char *judge_hello(struct conn *c, const struct ls_hello *h)
{
    const char *why = judge(c, &h->id);

    if (why != NULL) {
        ls_net_warn(c->net, ls_conn_warn_key(c),
                    "node '%s' at %s is refused, because it was removed or its key is revoked. "
                    "Stop and disable it",
                    h->name, c->addr);
    }
    if (why != NULL && c->endpoint != NULL) {
        c->endpoint->pause_us = LS_NET_PAUSE_REFUSED_US;
    }
    return why;
}

/* The peer has refused this node for such a reason. */
static void note_refused(struct conn *c, const char *text)
{
    const struct endpoint *e = c->endpoint;

    if (e != NULL && ((e->sources | e->named) & ~(unsigned)SOURCE_GOSSIP) != 0 &&
        c->net->cb.refused != NULL) {
        c->net->cb.refused(c->net->cb.ctx, c->addr, text);
    }
}

void ls_net_judge_again(struct ls_net *net)
{
    for (const struct conn *c = net->conns; c != NULL; c = c->next) {
        if (c->state != CONN_CLOSED && c->state != CONN_CONNECTING && !c->broken &&
            c->peer != NULL && !c->peer->member && judge(c, &c->peer->id) != NULL) {
            ls_net_drop(net, &c->peer->id, "it was removed, or its key is revoked");
        }
    }
}

/* ---- HELLO in ---- */

void ls_net_set_lowest_version(struct ls_net *net, uint8_t version)
{
    LS_ASSERT(version >= LS_WIRE_VERSION_MIN && version <= LS_WIRE_VERSION_MAX);
    net->lowest_version = version;
}

const char *ls_net_old_release(const struct ls_net *net)
{
    return ls_clock_us() < net->old_release_until_us ? net->old_release : NULL;
}

/* `port`: where a node that has dialled this one listens. */
static void note_old_release(const struct conn *c, uint16_t port)
{
    struct ls_net *net = c->net;

    if (c->dialled ||
        !ls_address_format(c->host, port, net->old_release, sizeof(net->old_release))) {
        snprintf(net->old_release, sizeof(net->old_release), "%s", c->addr);
    }
    net->old_release_until_us = ls_clock_us() + OLD_RELEASE_US;
}

/* Whether the node that has sent this refusal speaks only versions below those of this node. */
static bool is_refusal_of_older(const struct ls_net *net, const char *text)
{
    if (strncmp(text, VERSIONS_REFUSAL, strlen(VERSIONS_REFUSAL)) != 0) {
        return strncmp(text, OLD_REFUSAL, strlen(OLD_REFUSAL)) == 0;
    }
    const char *theirs = strstr(text, "the other ");
    const char *newest = theirs != NULL ? strstr(theirs, " to ") : NULL;

    return newest != NULL && strtoul(newest + strlen(" to "), NULL, 10) < net->lowest_version;
}

/* Checks version, cluster name and UUID. False: the connection was refused and closed. A node that
 * lacks the cluster's format may connect: it has to learn the epoch, or it would form a primary
 * component with other old nodes. The leader refuses to admit it (rule 27). */
static bool check_hello(struct conn *c, const struct ls_hello *h)
{
    struct ls_net *net = c->net;
    char text[LS_REFUSED_TEXT_SIZE];
    uint8_t code = LS_REFUSED_OTHER;

    if (h->version_max < net->lowest_version && strcmp(h->cluster, net->cluster) == 0) {
        note_old_release(c, h->port);
        /* It cannot hear the epoch, but forms no primary component after this refusal. */
        code = net->is_current && h->version_max < LS_WIRE_VERSION_MIN ? LS_REFUSED_REMOVED : code;
    }
    if (h->version_min > LS_WIRE_VERSION_MAX || h->version_max < net->lowest_version) {
        snprintf(text, sizeof(text),
                 VERSIONS_REFUSAL "%u to %u, the other %u to %u. Upgrade the older node",
                 (unsigned)h->version_min, (unsigned)h->version_max, net->lowest_version,
                 LS_WIRE_VERSION_MAX);
    } else if (strcmp(h->cluster, net->cluster) != 0) {
        /* Do not reveal this cluster's name: without TLS, it is all that a node needs to be
         * admitted. */
        snprintf(
            text, sizeof(text),
            "the cluster names differ, '%.80s' is another cluster: check wsrep_cluster_name and "
            "wsrep_cluster_address",
            h->cluster);
    } else if (!ls_uuid_equal(&h->id, &net->id)) {
        return true;
    } else if (h->instance == net->instance) {
        if (c->endpoint != NULL) {
            c->endpoint->self = true;
        }
        refuse(c, LS_REFUSED_SELF, "this is the node itself");
        return false;
    } else {
        snprintf(text, sizeof(text),
                 "both nodes have the UUID %s: one was started from a copy of the other's data "
                 "directory. Stop the copy and remove its grastate.dat and lockstep-identity.sst",
                 LS_UUID_STR(&net->id));
    }
    ls_net_warn(net, ls_conn_warn_key(c), "node '%s' at %s is refused: %s", h->name, c->addr, text);
    refuse(c, code, text);
    return false;
}

/* A server without wsrep_node_name uses the host's name. Several such servers on one machine are a
 * test setup, and MariaDB's suites, which run that way, fail on an unexpected warning. */
static bool unnamed_neighbour(const struct conn *c, const char *name)
{
    bool here = strncmp(c->host, "127.", 4) == 0 || strcmp(c->host, "::1") == 0;

    return here && ls_process_host_is(name);
}

static void warn_same_name(struct conn *c, const struct ls_hello *h)
{
    struct ls_net *net = c->net;
    bool same = strcmp(h->name, net->name) == 0;

    for (const struct peer *p = net->peers; p != NULL && !same; p = p->next) {
        same = p->main != NULL && !ls_uuid_equal(&p->id, &h->id) && strcmp(h->name, p->name) == 0;
    }
    if (same && h->name[0] != '\0' && !unnamed_neighbour(c, h->name)) {
        ls_net_warn(net, h->name,
                    "two nodes have the name '%s', one of them at %s. Logs and wsrep_sst_donor "
                    "cannot tell them apart: give each its own wsrep_node_name",
                    h->name, c->addr);
    }
}

/* Records the peer's address: the numeric one that this node dials, and the one that is used in
 * messages and gossip. */
static void note_address(struct conn *c, const struct ls_hello *h)
{
    /* A zone ("%eth0") names an interface of the peer's machine, not of ours. */
    bool usable = ls_address_is_numeric(h->host) && strchr(h->host, '%') == NULL &&
                  strchr(c->host, '%') == NULL;

    if (c->dialled) {
        snprintf(c->dial, sizeof(c->dial), "%s", c->addr);
    } else if (h->port == 0 ||
               !ls_address_format(usable ? h->host : c->host, h->port, c->dial, sizeof(c->dial))) {
        c->dial[0] = '\0';
    }
    if (h->host[0] == '\0' || !ls_address_format(h->host, h->port, c->shown, sizeof(c->shown))) {
        snprintf(c->shown, sizeof(c->shown), "%s", c->dial[0] != '\0' ? c->dial : c->addr);
    }
}

static void settle_main(struct conn *c)
{
    struct peer *p = c->peer;

    if (p->main == NULL) {
        choose(c);
    } else if (p->main->instance == c->instance && !we_choose(c->net, p)) {
        c->state = CONN_WAIT_START; /* the peer decides, and may know that the old one is dead */
    } else {
        park(c);
    }
}

static void settle_bulk(struct conn *c)
{
    struct peer *p = c->peer;

    if (p->main == NULL || p->main->instance != c->instance) {
        refuse(c, LS_REFUSED_BUSY, "the main connection comes first");
        return;
    }
    c->state = CONN_UP;
    if (c->dialled) {
        ls_stream_start(c);
        ls_bulk_up(c);
    }
}

static void settle_sst(struct conn *c, const struct ls_hello *h)
{
    struct ls_error err = {};
    enum ls_rc rc = ls_sst_check(c, h, &err);

    if (rc != LS_OK) {
        refuse(c, rc == LS_E_BUSY ? LS_REFUSED_BUSY : LS_REFUSED_OTHER, err.text);
        return;
    }
    if (!c->dialled) {
        send_hello(c);
    }
    if (!c->broken) {
        ls_sst_hand_over(c);
    }
}

static void handle_hello(struct conn *c, const uint8_t *body, size_t size)
{
    struct ls_hello h;
    struct ls_error err = {};
    struct peer *p;

    if (ls_hello_decode(body, size, &h, &err) != LS_OK) {
        ls_net_warn(c->net, ls_conn_warn_key(c), "%s is refused: %s", c->addr, err.text);
        refuse(c, LS_REFUSED_OTHER, err.text);
        return;
    }
    if (h.meant_for != 0 && h.meant_for != ls_hash64(c->net->name, strlen(c->net->name))) {
        refuse(c, LS_REFUSED_BUSY, "this is not the missing node");
        return;
    }
    if (!check_hello(c, &h)) {
        return;
    }
    const char *out_for_good = judge_hello(c, &h);
    if (out_for_good != NULL) {
        refuse(c, LS_REFUSED_REMOVED, out_for_good);
        return;
    }
    p = ls_peer_get(c->net, &h.id);
    if (p == NULL ||
        (c->dialled && (c->purpose != h.purpose || (c->peer != NULL && c->peer != p)))) {
        refuse(c, LS_REFUSED_OTHER,
               p == NULL ? "too many nodes" : "a different node now has that address");
        return;
    }
    if (ls_clock_us() < p->refused_until_us) {
        refuse(c, LS_REFUSED_BUSY, "the previous connection was closed a moment ago");
        return;
    }
    c->peer = p;
    c->purpose = h.purpose;
    c->instance = h.instance;
    c->incarnation = h.incarnation;
    c->version =
        (uint8_t)(h.version_max < LS_WIRE_VERSION_MAX ? h.version_max : LS_WIRE_VERSION_MAX);
    snprintf(c->name, sizeof(c->name), "%s", h.name);
    c->sst_methods = h.sst_methods;
    c->other_site = strcmp(h.site, c->net->site) != 0;
    if (c->purpose == LS_HELLO_SST) {
        settle_sst(c, &h);
        return;
    }
    note_address(c, &h);
    warn_same_name(c, &h);
    learn(c, &h);
    if (c->purpose == LS_HELLO_MAIN) {
        ls_stall_replace(p);
    }
    if (!c->dialled && c->purpose == LS_HELLO_MAIN && p->main != NULL &&
        p->main->instance != c->instance) {
        /* Withhold our HELLO, which would make the other process believe that it is admitted. */
        c->hello_due = true;
        park(c);
        return;
    }
    if (!c->dialled) {
        send_hello(c);
    }
    if (c->broken) {
        return;
    }
    if (c->purpose == LS_HELLO_BULK) {
        settle_bulk(c);
    } else {
        settle_main(c);
    }
}

/* The peer has the smaller UUID and has chosen this connection. */
static void handle_start(struct conn *c)
{
    struct peer *p = c->peer;

    c->started = true;
    if (p->main != NULL && p->main->instance != c->instance) {
        park(c); /* two processes with that UUID connected at the same time */
        return;
    }
    if (p->main != NULL) {
        p->main->dropped = true; /* no reconnect: this connection replaces it */
        ls_conn_close(p->main, "the peer has chosen another connection");
    }
    if (c->state == CONN_WAIT_START && p->main == NULL) {
        bring_up(c);
    }
}

static void handle_refused(struct conn *c, const uint8_t *body, size_t size)
{
    char text[LS_REFUSED_TEXT_SIZE];
    struct ls_error err = {};
    uint8_t code;

    if (ls_refused_decode(body, size, &code, text, &err) != LS_OK) {
        strcpy(text, "its reason is unreadable");
        code = LS_REFUSED_OTHER;
    }
    if (code == LS_REFUSED_SELF && c->endpoint != NULL) {
        c->endpoint->self = true;
    } else if (code == LS_REFUSED_OTHER || code == LS_REFUSED_REMOVED) {
        ls_net_warn(c->net, c->dialled ? c->addr : ls_conn_warn_key(c),
                    "the node at %s refuses this node: %s", c->addr, text);
        if (c->endpoint != NULL) {
            c->endpoint->pause_us = LS_NET_PAUSE_REFUSED_US;
        }
        c->dropped = true; /* an early retry would be refused too */
    }
    if (code == LS_REFUSED_OTHER && is_refusal_of_older(c->net, text) && c->endpoint != NULL &&
        ((c->endpoint->sources | c->endpoint->named) & ~(unsigned)SOURCE_GOSSIP) != 0) {
        note_old_release(c, 0);
    }
    if (code == LS_REFUSED_REMOVED) {
        note_refused(c, text);
    }
    c->refused_for_now = code == LS_REFUSED_CONNECTED || code == LS_REFUSED_BUSY;
    c->quiet = true;
    ls_conn_close(c, text);
}

void ls_handshake_frame(struct conn *c, const struct ls_frame *f, const uint8_t *body)
{
    if (f->type == LS_FRAME_REFUSED) {
        handle_refused(c, body, f->body_size);
    } else if (f->type == LS_FRAME_HELLO && c->state == CONN_HELLO) {
        handle_hello(c, body, f->body_size);
    } else if (f->type == LS_FRAME_START && c->state == CONN_WAIT_START) {
        handle_start(c);
    } else {
        ls_net_warn(c->net, ls_conn_warn_key(c),
                    "%s sent an invalid handshake. The connection is closed. Check that only "
                    "Lockstep nodes use this port",
                    c->addr);
        ls_conn_close(c, "invalid handshake");
    }
}

/* ---- time ---- */

static void probe_expired(struct ls_net *net, struct peer *p)
{
    p->probe = 0;
    if (p->main != NULL && p->parked != NULL) {
        /* main_closed() resumes the parked connection. */
        ls_conn_close(p->main, "it does not answer, and a new connection replaces it");
    }
}

static void expire(struct conn *c)
{
    switch (c->state) {
    case CONN_CONNECTING:
        ls_conn_close(c, "connecting timed out");
        break;
    case CONN_CHECKING:
        ls_conn_close(c, "the server did not check the allow list in time");
        break;
    case CONN_HELLO:
        if (!c->quiet && !c->dialled && !c->waits) {
            ls_net_warn(c->net, ls_conn_warn_key(c),
                        "%s connected but sent no handshake in time. The connection is closed. If "
                        "it is a node, check its load and the network",
                        c->addr);
        }
        ls_conn_close(c, ls_handshake_diagnose(c, "the handshake timed out"));
        break;
    default:
        ls_conn_close(c, "the handshake timed out");
    }
}

void ls_handshake_tick(struct ls_net *net, int64_t now_us)
{
    for (struct peer *p = net->peers; p != NULL; p = p->next) {
        if (p->probe != 0 && now_us >= p->probe_deadline_us) {
            probe_expired(net, p);
        }
    }
    for (struct conn *c = net->conns; c != NULL; c = c->next) {
        if (c->state != CONN_UP && c->state != CONN_CLOSED && now_us >= c->deadline_us) {
            expire(c);
        }
    }
}
