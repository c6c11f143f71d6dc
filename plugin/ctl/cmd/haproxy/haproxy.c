/* lockstepctl haproxy. */
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cmd/haproxy/config.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SQL_PORT 3306
#define UNSET (-1)
#define CHECKED_US 5000000 /* a proxy's check of a new server has passed or failed by then */

static int64_t write_port = 3306, read_port = 3307, stats_port = 8404, health_port = UNSET;
static const char *distribution;
static bool proxy_protocol, at_runtime;

static const struct ls_ctl_option options[] = {
    {"write-port", "PORT", "The proxy's port for writes. Default: 3306.", .number = &write_port},
    {"read-port", "PORT", "Its port for reads. Default: 3307.", .number = &read_port},
    {"stats-port", "PORT", "The port of its status page. Default: 8404.", .number = &stats_port},
    {"health-port", "PORT", "The nodes' health port. Default: what each reports, or else 9200.",
     .number = &health_port},
    {"distribution", "NAME",
     "Whose user, chroot and log the proxy keeps: `debian`, `rhel`, or `none` if it is not started "
     "as root, as in a container. Default: this machine's.",
     .text = &distribution},
    {"proxy-protocol", NULL,
     "Tell the nodes each client's address, for accounts that are bound to it. They need the "
     "proxies in `proxy_protocol_networks`.",
     .flag = &proxy_protocol},
    {"runtime", NULL,
     "Print commands for a running proxy's admin socket instead. They add nodes and correct "
     "addresses, and close no session. Pipe them there, because the command pauses while the proxy "
     "checks new nodes. Needs HAProxy 2.6.",
     .flag = &at_runtime},
    {0}};

struct servers {
    struct ls_haproxy_server *at;
    size_t count;
};

static void free_servers(struct servers *all)
{
    free(all->at);
}

static struct ls_haproxy_server *add_server(struct servers *all, int64_t reported_health_port)
{
    all->at = ls_resize_array(all->at, all->count + 1, sizeof(*all->at));
    all->at[all->count] = (struct ls_haproxy_server){
        .health_port = (uint16_t)(health_port != UNSET ? health_port : reported_health_port),
        .gets_proxy_header = proxy_protocol};
    return &all->at[all->count++];
}

static bool read_address(const char *text, uint16_t port, struct ls_address *out)
{
    return ls_address_parse(text, port, out, NULL) == LS_OK && ls_haproxy_is_word(out->host) &&
           !ls_address_is_any(out->host) && out->port != 0;
}

static enum ls_ctl_exit read_arguments(const struct ls_ctl_list *arguments, struct servers *all)
{
    for (size_t i = 0; i < arguments->count; i++) {
        const char *text = arguments->items[i], *equals = strchr(text, '=');
        struct ls_haproxy_server *s = add_server(all, LS_HAPROXY_HEALTH_PORT);

        if (equals != NULL) {
            snprintf(s->name, sizeof(s->name), "%.*s", (int)(equals - text), text);
        }
        if (equals == NULL || !ls_haproxy_is_word(s->name) ||
            !read_address(equals + 1, SQL_PORT, &s->sql)) {
            return ls_ctl_fail(LS_CTL_USAGE,
                               "'%s' is no node. Write NAME=HOST or NAME=HOST:PORT, with letters, "
                               "digits and . _ - in the name",
                               text);
        }
    }
    return LS_CTL_OK;
}

/* A node that is away announces no ports, so it gets those of the node that we have asked. */
static enum ls_ctl_exit add_member(const struct ls_ctl_node *n, const struct ls_ctl_member *m,
                                   struct servers *all)
{
    int64_t own = ls_ctl_json_number(n->variables, "lockstep_health_port", 0);
    uint16_t sql_port = (uint16_t)ls_ctl_json_number(n->variables, "port", SQL_PORT);
    int64_t usual = own > 0 && (m->missing || m->stale) ? own : LS_HAPROXY_HEALTH_PORT;
    struct ls_haproxy_server *s = add_server(all, ls_ctl_json_number(m->row, "health_port", usual));
    bool announced = read_address(m->address, sql_port, &s->sql);

    if (!announced && !read_address(m->group_address, sql_port, &s->sql)) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "The address of a node (%s) is not known. Set its "
                           "wsrep_node_incoming_address, or give each node as NAME=HOST",
                           m->name);
    }
    snprintf(s->name, sizeof(s->name), "%s", m->name[0] != '\0' ? m->name : s->sql.host);
    if (!announced) {
        s->sql.port = sql_port;
        ls_ctl_warn("%s %s, so it is listed with its replication address, %s, and port %u", s->name,
                    m->missing ? "is missing" : "announces no address for SQL", s->sql.host,
                    sql_port);
    }
    return LS_CTL_OK;
}

/* A server refuses every connection that begins with a header which it does not expect. */
static enum ls_ctl_exit check_networks(const struct ls_ctl_node *n)
{
    const bool expects = ls_ctl_variable(n, "proxy_protocol_networks")[0] != '\0';

    if (proxy_protocol && !expects) {
        return ls_ctl_fail(
            LS_CTL_REFUSED,
            "%s does not accept the PROXY protocol, and would refuse all clients of "
            "the proxy. First give each node the proxies' addresses, with SET GLOBAL "
            "proxy_protocol_networks and in its option file",
            n->name);
    }
    if (!proxy_protocol && expects) {
        ls_ctl_warn("%s has proxy_protocol_networks. If this proxy is to tell it the clients' "
                    "addresses, add --proxy-protocol",
                    n->name);
    }
    return LS_CTL_OK;
}

/* A node that has joined since the others got the setting lacks it. */
static enum ls_ctl_exit check_all_networks(void)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};

    (void)ls_ctl_cluster_open(&c); /* the nodes have the errors */
    LS_EACH_NODE (n, &c) {
        if (n->mysql != NULL) {
            LS_TRY(check_networks(n));
        } else {
            ls_ctl_warn("Check that %s has proxy_protocol_networks. It could not be asked: %s",
                        n->name, n->error);
        }
    }
    return LS_CTL_OK;
}

static enum ls_ctl_exit read_members(struct servers *all)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_open_first();

    if (n == NULL) {
        return LS_CTL_FAILED;
    }
    if (!ls_ctl_has_quorum(n)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "%s has no quorum, so it may not know all members. Ask another node, or "
                           "give each node as NAME=HOST",
                           n->name);
    }
    LS_TRY(proxy_protocol ? check_all_networks() : check_networks(n));
    LS_AUTO_MEMBERS members = ls_ctl_expected(n);

    LS_EACH_MEMBER (m, &members) {
        LS_TRY(m->arbitrator ? LS_CTL_OK : add_member(n, m, all));
    }
    return all->count > 0 ? LS_CTL_OK : ls_ctl_fail(LS_CTL_FAILED, "%s lists no members", n->name);
}

static bool is_port(int64_t number)
{
    return number > 0 && number <= UINT16_MAX;
}

static void say_lines(char *text)
{
    for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL && rest != NULL;) {
        ls_ctl_say(LS_CTL_PLAIN, "%s", line);
    }
}

static enum ls_ctl_exit say_commands(struct servers *all)
{
    for (size_t i = 0; i < all->count; i++) {
        if (!ls_address_is_numeric(all->at[i].sql.host)) {
            return ls_ctl_fail(LS_CTL_USAGE,
                               "A running proxy resolves no name, such as %s. Give each node as "
                               "NAME=ADDRESS, or reload the proxy",
                               all->at[i].sql.host);
        }
    }
    LS_AUTO char *first = ls_haproxy_commands(all->at, all->count, false);
    LS_AUTO char *second = ls_haproxy_commands(all->at, all->count, true);

    ls_ctl_print_json(json_pack("{s:[s, s]}", "commands", first, second));
    ls_ctl_say(LS_CTL_PLAIN, "prompt"); /* keeps the socket open */
    say_lines(first);
    (void)fflush(stdout);
    if (!ls_ctl_sleep(CHECKED_US)) {
        return ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. New nodes get no clients until you run "
                                           "this command again");
    }
    say_lines(second);
    ls_ctl_say(LS_CTL_PLAIN, "quit");
    return LS_CTL_OK;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO_BY(free_servers) struct servers all = {};

    if (!is_port(write_port) || !is_port(read_port) || !is_port(stats_port) ||
        (health_port != UNSET && !is_port(health_port))) {
        return ls_ctl_fail(LS_CTL_USAGE, "A port is a number from 1 to 65535");
    }
    if (write_port == read_port || write_port == stats_port || read_port == stats_port) {
        return ls_ctl_fail(LS_CTL_USAGE, "The proxy needs three different ports");
    }
    const char *confinement =
        ls_haproxy_confinement(distribution != NULL                    ? distribution
                               : ls_file_exists("/etc/redhat-release") ? "rhel"
                                                                       : "debian");
    if (confinement == NULL) {
        return ls_ctl_fail(LS_CTL_USAGE, "--distribution is debian, rhel or none");
    }
    LS_TRY(arguments->count > 0 ? read_arguments(arguments, &all) : read_members(&all));
    if (at_runtime) {
        return say_commands(&all);
    }
    struct ls_haproxy_ports ports = {(uint16_t)write_port, (uint16_t)read_port,
                                     (uint16_t)stats_port};
    LS_AUTO char *text = ls_haproxy_config(all.at, all.count, ports, confinement);

    ls_ctl_print_json(json_pack("{s:s}", "configuration", text));
    say_lines(text);
    return LS_CTL_OK;
}

const struct ls_ctl_command ls_ctl_haproxy_command = {
    .name = "haproxy",
    .arguments = "[NAME=HOST[:PORT]...]",
    .max_arguments = SIZE_MAX,
    .summary = "Print the HAProxy configuration for this cluster",
    .description =
        "This `haproxy.cfg` sends writes to the writer and reads to the other nodes. It lists "
        "every data node, also a missing one. Run it on any node, and again after `join`, `remove` "
        "or `move`.\n\n"
        "If the proxy reaches the nodes at other addresses than they announce, give those as "
        "arguments. The command then connects to none.\n\n"
        "It needs no privilege, and refuses without quorum, or if a node does not accept the PROXY "
        "protocol. The JSON has `configuration`, or the two parts of the `commands`.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
