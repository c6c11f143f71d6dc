/* See clients.h. */
#include "plugin/ctl/cluster/clients.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <string.h>

#define POLL_US 200000   /* InnoDB refreshes INNODB_TRX only after 100 ms without a reader */
#define QUIET_US 2500000 /* HAProxy checks every 2 s by default */
#define CLOSE_US 5000000 /* the least time that a transaction gets to end */
#define LEAVE_US 1500000 /* for a client that connects for one request, and would not retry */
#define GRACE_US 5000000 /* after which a proxy closes a former writer's connections itself */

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
    *c = (struct count){{connected, ls_ctl_json_number(row, "busy", 0)},
                        ls_ctl_json_number(row, "ever", 0),
                        connected};
    return rows != NULL;
}

/* A pool reconnects when it finds an idle connection closed, and no transaction is rolled back. */
static bool close_one(struct ls_ctl_node *n, int64_t id)
{
    return ls_ctl_exec(n, "KILL CONNECTION %" PRId64, id) || n->error_number == ER_NO_SUCH_THREAD;
}

/* PROCESSLIST has "host:port", and the host is a name if the server has resolved it. `known`
 * remembers the answer for each host. */
static bool is_from(const json_t *proxies, const char *client, json_t *known)
{
    const char *colon = strrchr(client, ':');
    LS_AUTO char *host = ls_ctl_format("%.*s", colon != NULL ? (int)(colon - client) : 0, client);

    if (json_object_get(known, host) == NULL) {
        bool found = false;

        LS_EACH_JSON (proxy, proxies) {
            found = found ||
                    (json_is_string(proxy) && ls_host_has_address(host, json_string_value(proxy)));
        }
        json_object_set_new(known, host, json_boolean(found));
    }
    return json_is_true(json_object_get(known, host));
}

/* The connections that a proxy opened while the node was the writer. */
struct handover {
    int64_t moved_us; /* when the node was first seen without the role; 0: not yet */
    int64_t open, closed;
    json_t *hosts; /* see is_from() */
};

static void end_handover(struct handover *h)
{
    json_decref(h->hosts);
}

/* Closes those that are idle, from LEAVE_US after the move, and counts the rest. */
static bool hand_over_idle(struct ls_ctl_node *n, struct handover *h)
{
    json_auto_t *port = ls_ctl_status_json(n, "lockstep_writer_connections");
    int64_t until = ls_ctl_json_number(port, "until", -1);

    h->open = 0;
    if (until < 0) {
        h->moved_us = 0;
        return true;
    }
    h->moved_us = h->moved_us != 0 ? h->moved_us : ls_clock_us();
    bool is_due = ls_clock_us() - h->moved_us >= LEAVE_US;
    json_auto_t *rows =
        ls_ctl_rows(n,
                    "SELECT p.ID AS id, p.HOST AS host, " IS_BUSY " AS busy, " CLIENTS
                    " AND p.ID > %" PRId64 " AND p.ID <= %" PRId64,
                    false, ls_ctl_json_number(port, "after", until), until);

    LS_EACH_JSON (row, rows) {
        if (!is_from(json_object_get(port, "proxies"), ls_ctl_json_get(row, "host"), h->hosts)) {
            continue;
        }
        if (!is_due || ls_ctl_json_number(row, "busy", 1) != 0) {
            h->open++;
        } else if (close_one(n, ls_ctl_json_number(row, "id", 0))) {
            h->closed++;
        } else {
            return false;
        }
    }
    return rows != NULL;
}

bool ls_clients_hand_over(struct ls_ctl_node *n, int64_t *closed)
{
    struct ls_wait wait = ls_wait_begin(GRACE_US, POLL_US);
    LS_AUTO_BY(end_handover) struct handover h = {.hosts = json_object()};
    bool ok;

    do {
        ok = ls_ctl_refresh(n) && hand_over_idle(n, &h);
    } while (ok && h.open > 0 && ls_wait_again(&wait));
    *closed += h.closed;
    return ok;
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
        *left = (struct ls_clients){0};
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
    struct count c = {0};
    LS_AUTO_BY(end_handover) struct handover handover = {.hosts = json_object()};
    bool writer, quiet;

    do {
        int64_t before = c.ever;

        if (!ls_ctl_refresh(n)) {
            return fail_in_sql(n, "counted");
        }
        if (w->close && !hand_over_idle(n, &handover)) {
            return fail_in_sql(n, "disconnected");
        }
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
    if (ls_ctl_interrupted()) {
        return ls_ctl_fail(LS_CTL_STOPPED, "Interrupted while %s is drained", n->name);
    }
    if (writer) {
        return ls_ctl_fail(LS_CTL_PROBLEM,
                           "%s is drained, but still the writer. Check that its server can see the "
                           "file, and that another node can commit",
                           n->name);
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
