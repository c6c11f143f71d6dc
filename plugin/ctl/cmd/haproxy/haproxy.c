/* lockstepctl haproxy. */
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/members.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/address.h"
#include "wsrep/os/file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define SQL_PORT 3306
#define UNSET (-1)
/* A proxy's check of a new server has passed or failed by then. */
constexpr int64_t CHECKED_US = 5'000'000;

/* ---- the configuration ---- */

/* Fills in scripts/examples/haproxy-writer-follows.cfg, which is compiled into the program. */

#define HEALTH_PORT 9200

struct haproxy_server {
    char name[LS_HOST_SIZE];
    struct ls_address sql;
    uint16_t health_port;
    bool gets_proxy_header;
};

struct haproxy_ports {
    uint16_t writes, reads, stats;
};

#define WORD "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._:-"
#define SERVER "    server db"
#define DEFAULTS "    default-server"
#define PROXY_HEADER " send-proxy-v2"
#define SELF "abns@lockstep-"

static const char example_file[] = {
#embed "../../../../scripts/examples/haproxy-writer-follows.cfg" suffix(, 0)
};

/* As the example has them. */
static const char debian[] = "    # as in Debian's own file. These need a start as root\n"
                             "    user haproxy\n"
                             "    group haproxy\n"
                             "    chroot /var/lib/haproxy\n"
                             "    stats socket /run/haproxy/admin.sock mode 660 level admin\n"
                             "    log /dev/log local0 notice\n";
static const char rhel[] = "    # as in RHEL's own file. These need a start as root\n"
                           "    user haproxy\n"
                           "    group haproxy\n"
                           "    chroot /var/lib/haproxy\n"
                           "    stats socket /var/lib/haproxy/stats mode 600 level admin\n"
                           "    log 127.0.0.1 local2 notice\n";

/* Returns the lines of `global` that a distribution's own file has for the user, the chroot and the
 * log: that of "debian" or "rhel", or "" for "none". NULL: there is no such name. */
static const char *haproxy_confinement(const char *distribution)
{
    return strcasecmp(distribution, "debian") == 0 ? debian
           : strcasecmp(distribution, "rhel") == 0 ? rhel
           : strcasecmp(distribution, "none") == 0 ? ""
                                                   : NULL;
}

/* Whether the text can stand in the file as a server's name or host. */
static bool is_word(const char *text)
{
    return text[0] != '\0' && text[strspn(text, WORD)] == '\0';
}

static int compare(const void *one, const void *other)
{
    const struct haproxy_server *a = one, *b = other;
    int names = strverscmp(a->name, b->name), hosts = strcmp(a->sql.host, b->sql.host);

    return names != 0 ? names : hosts != 0 ? hosts : a->sql.port - b->sql.port;
}

static bool is_taken(const struct haproxy_server *servers, size_t place)
{
    for (size_t i = 0; i < place; i++) {
        if (strcmp(servers[i].name, servers[place].name) == 0) {
            return true;
        }
    }
    return servers[place].name[0] == '\0';
}

static void order(struct haproxy_server *servers, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        for (char *c = servers[i].name; *(c += strspn(c, WORD)) != '\0';) {
            *c = '_';
        }
    }
    qsort(servers, count, sizeof(*servers), compare);
    for (size_t i = 0; i < count; i++) {
        LS_AUTO char *name = ls_ctl_format("%s", servers[i].name);

        for (unsigned suffix = 2; is_taken(servers, i); suffix++) {
            snprintf(servers[i].name, sizeof(servers[i].name), "%.200s-%u", name, suffix);
        }
    }
}

static void add_servers(struct ls_ctl_buf *out, const struct haproxy_server *servers, size_t count)
{
    for (const struct haproxy_server *s = servers; s < servers + count; s++) {
        char address[LS_HOST_SIZE + 8];

        (void)ls_address_format(s->sql.host, s->sql.port, address, sizeof(address));
        ls_ctl_buf_add(out, "    server %s %s", s->name, address);
        if (s->health_port != HEALTH_PORT) {
            ls_ctl_buf_add(out, " port %u", s->health_port);
        }
        ls_ctl_buf_add(out, "%s\n", s->gets_proxy_header ? PROXY_HEADER : "");
    }
}

static void add_line(struct ls_ctl_buf *out, const char *line, struct haproxy_ports ports)
{
    const struct {
        const char *before, *usual;
        uint16_t port;
    } places[] = {{"bind :", "bind :3306", ports.writes},
                  {"bind :", "bind :3307", ports.reads},
                  {"bind :", "bind :8404", ports.stats},
                  {SELF, SELF "3306", ports.writes}};

    for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++) {
        const char *at = strstr(line, places[i].usual);

        if (at != NULL) {
            ls_ctl_buf_add(out, "%.*s%s%u%s\n", (int)(at - line), line, places[i].before,
                           places[i].port, at + strlen(places[i].usual));
            return;
        }
    }
    ls_ctl_buf_add(out, "%s\n", line);
}

/* Returns the file, for free(). The hosts must be words. It first makes the names distinct words,
 * and sorts the servers by them, so that all nodes print the same list of fallbacks. */
static char *haproxy_config(struct haproxy_server *servers, size_t count,
                            struct haproxy_ports ports, const char *confinement)
{
    const char *own = strstr(example_file, debian);

    LS_ASSERT(own != NULL);
    LS_AUTO char *example = ls_ctl_format("%.*s%s%s", (int)(own - example_file), example_file,
                                          confinement, own + strlen(debian));
    struct ls_ctl_buf out = {};
    bool in_list = false;

    order(servers, count);
    for (char *rest = example, *line; (line = strsep(&rest, "\n")) != NULL && rest != NULL;) {
        bool is_server = strncmp(line, SERVER, strlen(SERVER)) == 0;

        if (!is_server) {
            add_line(&out, line, ports);
        } else if (!in_list) {
            add_servers(&out, servers, count);
        }
        in_list = is_server;
    }
    return out.text;
}

/* HAProxy takes a new server for healthy until it has checked it, hence the weight 0. A server that
 * exists keeps its sessions. */
static void add_commands(struct ls_ctl_buf *out, const char *backend, const char *options,
                         const struct haproxy_server *s, bool second_part)
{
    LS_AUTO char *id = ls_ctl_format("%s/%s", backend, s->name);
    char address[LS_HOST_SIZE + 8];

    if (second_part) {
        ls_ctl_buf_add(out, "set weight %s 1\n", id);
        return;
    }
    (void)ls_address_format(s->sql.host, s->sql.port, address, sizeof(address));
    ls_ctl_buf_add(out, "add server %s %s%s port %u weight 0%s\n", id, address, options,
                   s->health_port, s->gets_proxy_header ? PROXY_HEADER : "");
    ls_ctl_buf_add(out, "set server %s addr %s port %u\n", id, s->sql.host, s->sql.port);
    ls_ctl_buf_add(out, "enable health %s; enable server %s\n", id, id);
}

/* Returns commands for the admin socket of a proxy that runs such a file, for free(). The first
 * part adds the servers that it lacks, without clients, and corrects the addresses of the others.
 * The second gives them clients, and must wait until they are checked. The hosts must be numeric.
 * An added server inherits no default-server, so it gets those of the file's sections. */
static char *haproxy_commands(struct haproxy_server *servers, size_t count, bool second_part)
{
    LS_AUTO char *example = ls_ctl_format("%s", example_file);
    const char *backend = NULL, *shared = "", *own = "";
    struct ls_ctl_buf out = {};

    order(servers, count);
    for (char *rest = example, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (line[0] >= 'a' && strchr(line, ' ') != NULL) {
            backend = strchr(line, ' ') + 1;
            own = "";
        } else if (strncmp(line, DEFAULTS, strlen(DEFAULTS)) == 0) {
            *(backend == NULL ? &shared : &own) = line + strlen(DEFAULTS);
        } else if (strncmp(line, SERVER "1 ", strlen(SERVER "1 ")) == 0) {
            LS_AUTO char *options = ls_ctl_format("%s%s", shared, own);

            for (size_t i = 0; i < count; i++) {
                add_commands(&out, backend, options, &servers[i], second_part);
            }
        }
    }
    return out.text;
}

/* ---- the command ---- */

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
     "The proxy's distribution, which decides its user, chroot and log: `debian` or `rhel`. Give "
     "`none` if the proxy is not started as root, as in a container. Default: this machine's.",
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
    struct haproxy_server *at;
    size_t count;
};

static void free_servers(struct servers *all)
{
    free(all->at);
}

static struct haproxy_server *add_server(struct servers *all, int64_t reported_health_port)
{
    all->at = ls_resize_array(all->at, all->count + 1, sizeof(*all->at));
    all->at[all->count] = (struct haproxy_server){
        .health_port = (uint16_t)(health_port != UNSET ? health_port : reported_health_port),
        .gets_proxy_header = proxy_protocol};
    return &all->at[all->count++];
}

static bool read_address(const char *text, uint16_t port, struct ls_address *out)
{
    return ls_address_parse(text, port, out, NULL) == LS_OK && is_word(out->host) &&
           !ls_address_is_any(out->host) && out->port != 0;
}

static enum ls_ctl_exit read_arguments(const struct ls_ctl_list *arguments, struct servers *all)
{
    for (size_t i = 0; i < arguments->count; i++) {
        const char *text = arguments->items[i], *equals = strchr(text, '=');
        struct haproxy_server *s = add_server(all, HEALTH_PORT);

        if (equals != NULL) {
            snprintf(s->name, sizeof(s->name), "%.*s", (int)(equals - text), text);
        }
        if (equals == NULL || !is_word(s->name) || !read_address(equals + 1, SQL_PORT, &s->sql)) {
            return ls_ctl_fail(LS_CTL_USAGE,
                               "'%s' is not a valid node. Write NAME=HOST or NAME=HOST:PORT, with "
                               "letters, digits and . _ - in the name",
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
    int64_t usual = own > 0 && (m->missing || m->stale) ? own : HEALTH_PORT;
    struct haproxy_server *s = add_server(all, ls_ctl_json_number(m->row, "health_port", usual));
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
    LS_AUTO char *first = haproxy_commands(all->at, all->count, false);
    LS_AUTO char *second = haproxy_commands(all->at, all->count, true);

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
        haproxy_confinement(distribution != NULL                    ? distribution
                            : ls_file_exists("/etc/redhat-release") ? "rhel"
                                                                    : "debian");
    if (confinement == NULL) {
        return ls_ctl_fail(LS_CTL_USAGE, "--distribution is debian, rhel or none");
    }
    LS_TRY(arguments->count > 0 ? read_arguments(arguments, &all) : read_members(&all));
    if (at_runtime) {
        return say_commands(&all);
    }
    struct haproxy_ports ports = {(uint16_t)write_port, (uint16_t)read_port, (uint16_t)stats_port};
    LS_AUTO char *text = haproxy_config(all.at, all.count, ports, confinement);

    ls_ctl_print_json(json_pack("{s:s}", "configuration", text));
    say_lines(text);
    return LS_CTL_OK;
}

const struct ls_ctl_command ls_ctl_haproxy_command = {
    .name = "haproxy",
    .arguments = "[NAME=HOST[:PORT]...]",
    .max_arguments = SIZE_MAX,
    .summary = "Print the HAProxy configuration for this cluster",
    .description = "The printed `haproxy.cfg` has one port that leads to the writer, and one for "
                   "reads on the other nodes. It lists every data node, even a missing one. Run "
                   "the command on any node, and run it again after `join`, `remove` or `move`:\n\n"
                   "    lockstepctl haproxy >haproxy.cfg\n\n"
                   "If the proxy reaches the nodes at other addresses than they announce, give "
                   "those as arguments. The command then connects to no node.\n\n"
                   "It needs no privilege. It refuses if the node has no quorum, or if you ask for "
                   "the PROXY protocol and a node does not accept that. The JSON has "
                   "`configuration`, or with `--runtime` the two parts of the `commands`.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
