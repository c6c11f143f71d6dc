/* Limits on accepted connections that have not identified themselves yet.
 *
 * Any host that reaches the port can open connections and send nothing. Each host has a small quota
 * of unidentified connections. Unknown hosts also share a common limit, which does not apply to
 * hosts where a node is known. An IPv6 machine can use any address of its /64, so unknown hosts in
 * one /64 count as one. Over a limit the oldest connection is closed, not the new one: a node sends
 * its HELLO at once, and is through before it becomes the oldest. To give it that time, accepting
 * pauses after each such close.
 *
 * With TLS each connection costs a signature, which takes this thread up to 20 ms (RSA of 4096
 * bits). Handshakes are therefore rate-limited, separately for unknown hosts and for the hosts of
 * nodes. The rest wait with their first bytes unread. The host with the fewest unidentified
 * connections goes first, so that a host with many cannot starve another. */
#include "gcomm/net/internal.h"

#include "wsrep/os/clock.h"

#include <string.h>
#include <strings.h>

#define HOST_MAX 8           /* unidentified connections of one host */
#define UNKNOWN_HOSTS_MAX 64 /* of all unknown hosts together */
#define PAUSE_MS 2           /* without accepting, after one was closed over a limit */

constexpr int64_t TLS_INTERVAL_US =
    100'000;                /* between TLS handshakes, in each of the two classes */
#define TLS_BURST_UNKNOWN 5 /* handshakes at once after an idle time */
#define TLS_BURST_NODES 20

static bool is_unidentified(const struct conn *c)
{
    return !c->dialled && (c->state == CONN_CHECKING || c->state == CONN_HELLO);
}

/* addr is "host:port", with brackets where the host has colons itself. */
static bool is_at(const char *addr, const char *host)
{
    bool brackets = addr[0] == '[';
    size_t n = strlen(host);

    addr += brackets;
    return strncasecmp(addr, host, n) == 0 && addr[n] == (brackets ? ']' : ':');
}

/* Whether a node is known or expected at this host. */
static bool is_known(const struct ls_net *net, const char *host)
{
    for (const struct peer *p = net->peers; p != NULL; p = p->next) {
        if ((p->main != NULL || p->member) && is_at(p->dial, host)) {
            return true;
        }
    }
    for (const struct endpoint *e = net->endpoints; e != NULL; e = e->next) {
        if ((e->sources | e->named) != 0 && !e->self && is_at(e->addr, host)) {
            return true;
        }
    }
    return false;
}

static size_t count_of(const struct ls_net *net, const char *quota)
{
    size_t n = 0;

    for (const struct conn *c = net->conns; c != NULL; c = c->next) {
        n += is_unidentified(c) && strcmp(c->quota, quota) == 0;
    }
    return n;
}

/* The unknown host with the most unidentified connections; *total counts those of all unknown
 * hosts. net->conns is ordered newest first, which this function and those below rely on. */
static const char *busiest_unknown_host(const struct ls_net *net, size_t *total)
{
    const char *quota = NULL;
    size_t most = 0;

    *total = 0;
    for (const struct conn *c = net->conns; c != NULL; c = c->next) {
        if (is_unidentified(c) && !c->known) {
            size_t n = count_of(net, c->quota);
            (*total)++;
            if (n >= most) { /* a tie goes to the older connection */
                most = n;
                quota = c->quota;
            }
        }
    }
    return quota;
}

/* Prefers a connection from which nothing was read to one that is in its TLS handshake. */
static void close_oldest(struct ls_net *net, const char *quota)
{
    struct conn *oldest = NULL;

    for (struct conn *c = net->conns; c != NULL; c = c->next) {
        if (is_unidentified(c) && strcmp(c->quota, quota) == 0 &&
            (oldest == NULL || c->fresh || !oldest->fresh)) {
            oldest = c;
        }
    }
    if (oldest != NULL) {
        ls_conn_close(oldest, "too many unidentified connections");
        ls_tcp_listener_pause(net->listener, PAUSE_MS);
        if (net->listener_ipv6 != NULL) {
            ls_tcp_listener_pause(net->listener_ipv6, PAUSE_MS);
        }
    }
}

void ls_admit(struct conn *c)
{
    struct ls_net *net = c->net;
    const char *busiest;
    size_t unknown;

    c->known = is_known(net, c->host);
    if (c->known) {
        memcpy(c->quota, c->host, sizeof(c->quota));
    } else {
        ls_address_machine(c->host, c->quota, sizeof(c->quota));
    }
    if (count_of(net, c->quota) >= HOST_MAX) {
        ls_net_warn(net, c->quota,
                    "more than %d unidentified connections from %s: the oldest are closed. Nodes "
                    "can still connect. If that host is not a node, block it at the firewall",
                    HOST_MAX, c->quota);
        close_oldest(net, c->quota);
        return;
    }
    busiest = c->known ? NULL : busiest_unknown_host(net, &unknown);
    if (busiest != NULL && unknown >= UNKNOWN_HOSTS_MAX) {
        ls_net_warn(net, "strangers",
                    "more than %d unidentified connections from unknown hosts: some are closed, "
                    "first those from %s. Nodes can still connect. Restrict the port to the nodes "
                    "with a firewall",
                    UNKNOWN_HOSTS_MAX, busiest);
        close_oldest(net, busiest);
    }
}

/* ---- rate limit of TLS handshakes ---- */

/* Takes one handshake from the quota. Each moves until_us on by an interval, to at most `burst`
 * intervals ahead of now. */
static bool take_handshake(struct ls_net *net, bool known)
{
    int64_t *until_us = &net->tls_until_us[known];
    int64_t burst = known ? TLS_BURST_NODES : TLS_BURST_UNKNOWN;
    int64_t now_us = ls_clock_us();

    if (*until_us - now_us > (burst - 1) * TLS_INTERVAL_US) {
        return false;
    }
    *until_us = (*until_us > now_us ? *until_us : now_us) + TLS_INTERVAL_US;
    return true;
}

/* The waiting connection that goes next; NULL if none waits. */
static struct conn *next_waiting(const struct ls_net *net, bool known)
{
    struct conn *next = NULL;
    size_t fewest = 0;

    for (struct conn *c = net->conns; c != NULL; c = c->next) {
        if (is_unidentified(c) && c->waits && c->known == known) {
            size_t n = count_of(net, c->quota);
            if (next == NULL || n <= fewest) { /* a tie goes to the older connection */
                fewest = n;
                next = c;
            }
        }
    }
    return next;
}

bool ls_admit_first_bytes(struct conn *c)
{
    struct ls_net *net = c->net;

    if (!ls_tcp_is_secure(c->tcp) ||
        (next_waiting(net, c->known) == NULL && take_handshake(net, c->known))) {
        c->fresh = false;
        return true;
    }
    c->waits = true;
    ls_tcp_want_read(c->tcp, false);
    ls_net_warn(net, "turns of TLS",
                "the TLS handshake of %s is delayed: more than %d a second come from %s. "
                "Established connections are not affected. If this lasts, restrict the port to the "
                "nodes with a firewall",
                c->addr, (int)(1'000'000 / TLS_INTERVAL_US),
                c->known ? "the hosts of nodes" : "unknown hosts");
    return false;
}

void ls_admit_tick(struct ls_net *net)
{
    for (int known = 0; known <= 1; known++) {
        struct conn *c = next_waiting(net, known);
        while (c != NULL && take_handshake(net, known)) {
            c->waits = false;
            c->fresh = false;
            c->deadline_us = ls_clock_us() + net->handshake_timeout_us;
            ls_tcp_want_read(c->tcp, true);
            c = next_waiting(net, known);
        }
    }
}
