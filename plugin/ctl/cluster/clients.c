/* See clients.h. */
#include "plugin/ctl/cluster/clients.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/base/disabled.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/listen.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* InnoDB refreshes INNODB_TRX only after 100 ms without a reader. */
constexpr int64_t POLL_US = 200'000;
constexpr int64_t QUIET_US = 2'500'000; /* HAProxy checks every 2 s by default */
constexpr int64_t CLOSE_US = 5'000'000; /* the least time that a transaction gets to end */
/* For a client that connects for one request, and would not retry. */
constexpr int64_t LEAVE_US = 1'500'000;
/* Without a statement: the client is unlikely to send one just now. */
constexpr int64_t REST_US = 1'000'000;
constexpr int64_t HURRY_US = 3'500'000; /* after the move, a shorter rest must do */
/* After which a proxy closes a former writer's connections itself. */
constexpr int64_t GRACE_US = 5'000'000;
/* After the grace, to find a busy client between two transactions. */
constexpr int64_t CATCH_US = 1'500'000;

/* INNODB_TRX also makes the query fail without the PROCESS privilege, where PROCESSLIST alone would
 * look empty. %d: whether a session on the socket counts while it has a transaction open. */
#define CLIENTS                                                                                    \
    "(SELECT COUNT(*) FROM information_schema.INNODB_TRX) AS transactions "                        \
    "FROM information_schema.PROCESSLIST p "                                                       \
    "LEFT JOIN information_schema.INNODB_TRX t ON t.trx_mysql_thread_id = p.ID "                   \
    "WHERE p.ID <> CONNECTION_ID() AND p.COMMAND <> 'Binlog Dump' "                                \
    "AND (p.HOST LIKE '%%:%%' OR (%d AND t.trx_id IS NOT NULL)) "                                  \
    "AND p.USER NOT IN ('system user', 'unauthenticated user') "                                   \
    "AND IS_FREE_LOCK(CONCAT('" LS_CTL_JOB_MARK "', p.ID))"
#define IS_BUSY "p.COMMAND <> 'Sleep' OR t.trx_id IS NOT NULL"

struct count {
    struct ls_clients clients;
    int64_t ever; /* connections since the server's start */
    int64_t reported;
};

static bool count_clients(struct ls_ctl_node *n, bool local_too, struct count *c)
{
    json_auto_t *rows = ls_ctl_rows(n,
                                    "SELECT COUNT(*) AS connected, SUM(" IS_BUSY ") AS busy, "
                                    "GROUP_CONCAT(DISTINCT p.USER SEPARATOR ', ') AS users, "
                                    "(SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS "
                                    "WHERE VARIABLE_NAME = 'CONNECTIONS') AS ever, " CLIENTS,
                                    local_too);
    const json_t *row = json_array_get(rows, 0);
    int64_t connected = ls_ctl_json_number(row, "connected", 0);

    if (connected > 0 && connected != c->reported) {
        ls_ctl_say(LS_CTL_PLAIN, "Waiting for %" PRId64 " client connection%s (%s).", connected,
                   connected == 1 ? "" : "s", ls_ctl_json_get(row, "users"));
    }
    *c = (struct count){{.connected = connected, .busy = ls_ctl_json_number(row, "busy", 0)},
                        ls_ctl_json_number(row, "ever", 0),
                        connected};
    return rows != NULL;
}

/* A pool reconnects when it finds an idle connection closed, and no transaction is rolled back. */
static bool close_one(struct ls_ctl_node *n, int64_t id)
{
    return ls_ctl_exec(n, "KILL CONNECTION %" PRId64, id) || n->error_number == ER_NO_SUCH_THREAD;
}

/* The connections that a proxy opened while the node was the writer. The provider closes those that
 * commit a write, which KILL cannot do without a race with their next transaction. */
struct handover {
    int64_t close_us; /* how long after the move idle ones are closed */
    bool may_stay;    /* one that cannot be closed is no failure */
    int64_t moved_us; /* when the node was first seen without the role; 0: not yet */
    int64_t closed, closed_by_node;
    int64_t open, busy, awaited; /* at the last look */
    json_t *hosts;               /* for each host in PROCESSLIST, whether it is a proxy's */
    char unresolved[256];        /* the last of them that has no address on this machine */
    bool is_blind;               /* to connections under the PROXY protocol */
    json_t *work;                /* for each id, its last busy row within the grace */
    json_t *rests;   /* for each id, its last query, and since when it is seen idle after it */
    json_t *beacons; /* descriptors of LS_DISABLED_WAIT_BEACON */
};

static struct handover begin_handover(int64_t close_us)
{
    return (struct handover){.close_us = close_us,
                             .hosts = json_object(),
                             .work = json_object(),
                             .rests = json_object(),
                             .beacons = json_array()};
}

static void prolong_grace(struct handover *h, const json_t *files)
{
    LS_EACH_JSON (file, files) {
        int fd = ls_listen_open_beacon(LS_DISABLED_WAIT_BEACON, json_string_value(file));

        json_array_append_new(h->beacons, json_integer(fd));
    }
}

static void release_grace(struct handover *h)
{
    LS_EACH_JSON (fd, h->beacons) {
        ls_listen_close((int)json_integer_value(fd));
    }
    json_array_clear(h->beacons);
}

static void end_handover(struct handover *h)
{
    release_grace(h);
    json_decref(h->beacons);
    json_decref(h->work);
    json_decref(h->rests);
    json_decref(h->hosts);
}

static int64_t since_move_us(const struct handover *h)
{
    return h->moved_us != 0 ? ls_clock_us() - h->moved_us : 0;
}

/* PROCESSLIST has "host:port", and the host is a name if the server has resolved it. */
static bool is_from(const json_t *proxies, const char *client, struct handover *h)
{
    const char *colon = strrchr(client, ':');
    LS_AUTO char *host = ls_ctl_format("%.*s", colon != NULL ? (int)(colon - client) : 0, client);

    if (json_object_get(h->hosts, host) == NULL) {
        bool resolves = ls_host_resolves(host), found = false;

        LS_EACH_JSON (proxy, proxies) {
            found = found || (resolves && json_is_string(proxy) &&
                              ls_host_has_address(host, json_string_value(proxy)));
        }
        if (!resolves) {
            snprintf(h->unresolved, sizeof(h->unresolved), "%s", host);
        }
        json_object_set_new(h->hosts, host, json_boolean(found));
    }
    return json_is_true(json_object_get(h->hosts, host));
}

/* Under the PROXY protocol, PROCESSLIST has the host and the port of the proxy's client. No socket
 * of the server has that port as its peer, except by chance; the proxy then closes the session. */
static bool is_relayed(const json_t *direct_ports, const char *client)
{
    const char *colon = strrchr(client, ':');
    bool found = colon == NULL;

    LS_EACH_JSON (port, direct_ports) {
        found = found || json_integer_value(port) == strtol(colon + 1, NULL, 10);
    }
    return !found;
}

static bool is_of_proxy(const struct ls_ctl_node *n, const json_t *port, const char *client,
                        struct handover *h)
{
    const json_t *direct_ports = json_object_get(port, "direct_ports");

    if (ls_ctl_variable(n, "proxy_protocol_networks")[0] != '\0') {
        if (direct_ports != NULL && is_relayed(direct_ports, client)) {
            return true;
        }
        h->is_blind |= direct_ports == NULL;
    }
    return is_from(json_object_get(port, "proxies"), client, h);
}

static bool have_same(const json_t *a, const json_t *b, const char *column)
{
    const char *value = ls_ctl_json_get(a, column);

    return value[0] != '\0' && strcmp(value, ls_ctl_json_get(b, column)) == 0;
}

/* Whether a busy connection is in a transaction or statement that began within the grace. */
static bool is_awaited(struct handover *h, const json_t *row)
{
    const char *id = ls_ctl_json_get(row, "id");
    const json_t *earlier = json_object_get(h->work, id);

    if (since_move_us(h) < GRACE_US) {
        json_object_set_new(h->work, id, json_deep_copy(row));
        return true;
    }
    return earlier != NULL &&
           (have_same(row, earlier, "begun") || have_same(row, earlier, "query"));
}

/* Whether an idle connection has had no statement for long enough to be closed. */
static bool has_rested(struct handover *h, const json_t *row)
{
    const char *id = ls_ctl_json_get(row, "id");

    if (!have_same(row, json_object_get(h->rests, id), "query")) {
        json_object_set_new(h->rests, id,
                            json_pack("{s:s, s:I}", "query", ls_ctl_json_get(row, "query"), "since",
                                      (json_int_t)ls_clock_us()));
    }
    int64_t since_us = ls_ctl_json_number(json_object_get(h->rests, id), "since", 0);

    return ls_clock_us() - since_us >= REST_US || since_move_us(h) >= HURRY_US;
}

/* Closes those that are idle, once that is due, and counts the rest. */
static bool hand_over_idle(struct ls_ctl_node *n, struct handover *h)
{
    json_auto_t *port = ls_ctl_status_json(n, "lockstep_writer_connections");
    int64_t until = ls_ctl_json_number(port, "until", -1);

    h->open = h->busy = h->awaited = 0;
    if (until < 0) { /* the node notes a move a moment after the cluster has made it */
        h->open = json_object_get(port, "after") != NULL;
        h->moved_us = 0;
        return true;
    }
    h->moved_us = h->moved_us != 0 ? h->moved_us : ls_clock_us();
    h->closed_by_node = ls_ctl_json_number(port, "closed", 0);
    bool is_due = since_move_us(h) >= h->close_us;
    json_auto_t *rows = ls_ctl_rows(n,
                                    "SELECT p.ID AS id, p.HOST AS host, p.QUERY_ID AS query, "
                                    "t.trx_started AS begun, " IS_BUSY " AS busy, " CLIENTS
                                    " AND p.ID > %" PRId64 " AND p.ID <= %" PRId64,
                                    false, ls_ctl_json_number(port, "after", until), until);
    json_auto_t *seen = json_object(); /* DDL has a row for each of its transactions */

    LS_EACH_JSON (row, rows) {
        const char *id = ls_ctl_json_get(row, "id");

        if (json_object_get(seen, id) != NULL ||
            !is_of_proxy(n, port, ls_ctl_json_get(row, "host"), h)) {
            continue;
        }
        json_object_set_new(seen, id, json_true());
        if (ls_ctl_json_number(row, "busy", 1) != 0) {
            h->open++;
            h->busy++;
            h->awaited += is_awaited(h, row);
        } else if (!has_rested(h, row) || !is_due) {
            h->open++;
        } else if (close_one(n, ls_ctl_json_number(row, "id", 0))) {
            h->closed++;
        } else if (!h->may_stay) {
            return false;
        }
    }
    return rows != NULL;
}

bool ls_clients_hand_over(struct ls_ctl_node *n, int64_t *closed, int64_t *busy)
{
    struct ls_wait wait = ls_wait_begin(GRACE_US, POLL_US);
    LS_AUTO_BY(end_handover) struct handover h = begin_handover(LEAVE_US);
    bool ok;

    do {
        ok = ls_ctl_refresh(n) && hand_over_idle(n, &h);
    } while (ok && h.open > 0 && ls_wait_again(&wait));
    ok = ok && ls_ctl_refresh(n) && hand_over_idle(n, &h); /* the node's count was read first */
    *closed += h.closed + h.closed_by_node;
    *busy = h.busy;
    if (ok && h.is_blind) {
        snprintf(n->error, sizeof(n->error),
                 "under the PROXY protocol it cannot tell them from its direct connections, which "
                 "are too many, or its release is too old");
        return false;
    }
    if (ok && h.unresolved[0] != '\0') {
        snprintf(n->error, sizeof(n->error),
                 "the client host '%s' has no address on this machine, and may be a proxy. Next "
                 "time, run the command on the writer's machine",
                 h.unresolved);
        return false;
    }
    return ok;
}

/* Ends the prolonged grace once no transaction needs it. A client that is never seen between two
 * transactions does not keep it up, since the write port leads to two nodes meanwhile. Returns the
 * number of those. */
static int64_t follow_grace(struct handover *h)
{
    int64_t since_us = since_move_us(h);

    if (json_array_size(h->beacons) == 0 || since_us < GRACE_US) {
        return 0;
    }
    if (h->busy > 0 && (h->awaited > 0 || since_us < GRACE_US + CATCH_US)) {
        h->close_us = h->close_us < GRACE_US ? h->close_us : GRACE_US; /* as the proxy would have */
        return 0;
    }
    release_grace(h);
    return h->busy;
}

/* Connections that are opened meanwhile do not come through a load balancer, and have no end. */
static bool close_idle(struct ls_ctl_node *n, int64_t timeout_us, struct ls_clients *left)
{
    struct ls_wait wait = ls_wait_begin(timeout_us > CLOSE_US ? timeout_us : CLOSE_US, POLL_US);
    int64_t newest = 0;
    bool ok = true, first = true;

    ls_ctl_say(LS_CTL_PLAIN, "Closing the remaining connections between their transactions.");
    while (ok && left->connected > 0 && ls_wait_again(&wait)) {
        json_auto_t *rows =
            ls_ctl_rows(n, "SELECT p.ID AS id, " IS_BUSY " AS busy, " CLIENTS, true);

        ok = rows != NULL;
        *left = (struct ls_clients){};
        LS_EACH_JSON (row, rows) {
            int64_t id = ls_ctl_json_number(row, "id", 0);

            newest = first && id > newest ? id : newest;
            if (id <= newest && ls_ctl_json_number(row, "busy", 1) != 0) {
                left->connected++;
                left->busy++;
            } else if (id <= newest && ok) {
                ok = close_one(n, id);
            }
        }
        first = false;
    }
    return ok;
}

static enum ls_ctl_exit fail_in_sql(const struct ls_ctl_node *n, const char *what)
{
    return ls_ctl_fail(
        LS_CTL_FAILED, "%s is drained, but its clients cannot be %s: %s%s", n->name, what, n->error,
        n->error_number == ER_SPECIFIC_ACCESS_DENIED_ERROR ? ". Use another account, or --timeout=0"
                                                           : "");
}

enum ls_ctl_exit ls_clients_await(struct ls_ctl_node *n, const struct ls_clients_wait *w,
                                  struct ls_clients *left)
{
    struct ls_wait wait = ls_wait_begin(w->timeout_us, POLL_US);
    int64_t arrived_us = 0;
    struct count c = {};
    LS_AUTO_BY(end_handover)
    struct handover handover = begin_handover(w->close ? LEAVE_US : INT64_MAX);
    int64_t cut = 0;
    bool writer, quiet;

    handover.may_stay = !w->close;
    prolong_grace(&handover, w->files);
    do {
        int64_t before = c.ever;

        if (!ls_ctl_refresh(n)) {
            return fail_in_sql(n, "counted");
        }
        if (!hand_over_idle(n, &handover)) {
            return fail_in_sql(n, w->close ? "disconnected" : "counted");
        }
        cut += follow_grace(&handover);
        if (!count_clients(n, w->close, &c)) {
            return fail_in_sql(n, "counted");
        }
        arrived_us = c.ever != before ? ls_clock_us() : arrived_us;
        quiet = !w->until_quiet || ls_clock_us() - arrived_us >= QUIET_US;
        writer = !w->last && ls_ctl_status_is(n, "lockstep_writer", "ON");
    } while ((writer || c.clients.connected > 0 || !quiet) && ls_wait_again(&wait));
    *left = c.clients;
    if (w->close && !writer && left->connected > 0 && !ls_ctl_interrupted() &&
        !close_idle(n, w->timeout_us, left)) {
        return fail_in_sql(n, "disconnected");
    }
    left->cut = cut;
    if (cut > 0) {
        ls_ctl_warn(
            "Some clients of the write port were always inside a transaction (%" PRId64
            "). The proxy closes their connections, which rolls back the open transaction of each",
            cut);
    }
    if (ls_ctl_interrupted()) {
        return ls_ctl_fail(LS_CTL_STOPPED, "Interrupted while %s is drained", n->name);
    }
    if (writer) {
        return ls_ctl_fail(LS_CTL_PROBLEM,
                           "%s is drained, but still the writer. Check that its server can see the "
                           "file, and that another node can commit",
                           n->name);
    }
    if (left->busy > 0 && handover.awaited > 0) {
        return ls_ctl_fail(LS_CTL_PROBLEM,
                           "%s is drained, but clients still run statements or have open "
                           "transactions (%" PRId64 "). The proxy now cuts those of its write "
                           "port. Next time, give them a longer time-out",
                           n->name, left->busy);
    }
    if (left->busy > 0) {
        return ls_ctl_fail(LS_CTL_PROBLEM,
                           "%s is drained, but clients still run statements or have open "
                           "transactions (%" PRId64 "). Wait longer, or check the load balancer",
                           n->name, left->busy);
    }
    if (left->connected > 0) {
        ls_ctl_warn("Idle client connections remain (%" PRId64 "). A restart closes them",
                    left->connected);
    }
    return LS_CTL_OK;
}

char *ls_ctl_session_account(const json_t *session)
{
    const char *host = ls_ctl_json_get(session, "Host"), *port = strrchr(host, ':');
    const int len = (int)(port != NULL ? (size_t)(port - host) : strlen(host));

    return ls_ctl_format("%s%s%.*s", ls_ctl_json_get(session, "User"), len > 0 ? "@" : "", len,
                         host);
}
