/* See endpoints.h. */
#include "plugin/ctl/cmd/migrate/endpoints.h"

#include "plugin/ctl/cluster/members.h"
#include "plugin/health/health.h"
#include "plugin/health/probe.h"
#include "wsrep/base/disabled.h"
#include "wsrep/os/address.h"

#include <stdlib.h>
#include <string.h>

/* The daemon's settings that the plugin has too, with the daemon's defaults as the server shows
 * them. */
static const struct setting {
    const char *name, *variable, *initial;
} settings[] = {
    {"port", "lockstep_health_port", "9200"},
    {"agent-port", "lockstep_health_agent_port", "9201"},
    {"listen", "lockstep_health_listen", ""},
    {"timeout", "lockstep_health_timeout", "1.000000"},
    {"available-when-donor", "lockstep_health_available_when_donor", "0"},
    {"available-when-read-only", "lockstep_health_available_when_read_only", "0"},
    {"disabled-file", "lockstep_health_disabled_file", LS_DISABLED_FILE},
    {"max-lag", "lockstep_health_max_lag", "0"},
    {0},
};

bool ls_migrate_is_health_setting(const char *name)
{
    const struct setting *s = settings;

    while (s->name != NULL && strcmp(s->name, name) != 0) {
        s++;
    }
    return s->name != NULL || strcmp(name, "writer-after") == 0;
}

static uint16_t plugin_port(const struct ls_ctl_node *n)
{
    return (uint16_t)ls_ctl_json_number(n->variables, "lockstep_health_port", 0);
}

/* Where the other nodes reach that port of the node, for free(); NULL if that is unknown. */
static char *address_of(const struct ls_ctl_node *n, uint16_t port)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    const char *host = ls_ctl_variable(n, "lockstep_health_listen");
    struct ls_address a;
    char text[sizeof(n->address)];

    LS_EACH_MEMBER (m, &members) {
        const char *own = m->group_address[0] != '\0' ? m->group_address : m->address;

        if (m->self && (host[0] == '\0' || ls_address_is_any(host)) &&
            ls_address_parse(own, 0, &a, NULL) == LS_OK) {
            host = a.host;
        }
    }
    return host[0] != '\0' && ls_address_format(host, port, text, sizeof(text))
               ? ls_ctl_format("%s", text)
               : NULL;
}

/* A daemon announces no port, so only one with the default account and port is found. */
static char *find_daemon(struct ls_ctl_node *n)
{
    LS_AUTO char *account = ls_ctl_value(
        n,
        "SELECT User FROM mysql.global_priv WHERE INSTR(User, '" LS_MIGRATE_HEALTH_USER "') = 1");
    LS_AUTO char *address = account != NULL ? address_of(n, LS_HEALTH_PORT) : NULL;
    json_auto_t *report = address != NULL ? ls_health_probe(address, NULL) : NULL;

    return address != NULL && ls_ctl_json_is(report, "node", n->name) ? ls_ctl_format("%s", address)
                                                                      : NULL;
}

static void add_setting(struct ls_ctl_buf *command, const char *name, const char *value)
{
    ls_ctl_buf_add(command, " %s=", name);
    ls_ctl_buf_shell(command, value);
}

static json_t *command_for(const struct ls_ctl_node *n, const char *before)
{
    LS_AUTO_BUF struct ls_ctl_buf command = {};

    ls_ctl_buf_add(&command, "lockstepctl migrate health --yes");
    for (const struct setting *s = settings; s->name != NULL && plugin_port(n) != 0; s++) {
        if (strcmp(ls_ctl_variable(n, s->variable), s->initial) != 0) {
            add_setting(&command, s->name, ls_ctl_variable(n, s->variable));
        }
    }
    add_setting(&command, "writer-after", before);
    ls_ctl_buf_add(&command, " && systemctl restart lockstep-health");
    return ls_ctl_json_text(command.text);
}

static void add_endpoint(json_t *all, struct ls_ctl_node *n, struct ls_ctl_buf *before)
{
    LS_AUTO char *address = plugin_port(n) != 0 ? address_of(n, plugin_port(n)) : find_daemon(n);

    if (address != NULL) {
        json_array_append_new(all,
                              json_pack("{s:o, s:o, s:o}", "node", ls_ctl_json_text(n->name),
                                        "address", ls_ctl_json_text(address), "command",
                                        command_for(n, before->size > 0 ? before->text : "none")));
        ls_ctl_buf_add(before, "%s%s", before->size > 0 ? "," : "", address);
    }
}

/* Replicas come last, because a load balancer may not have them among its writers. */
json_t *ls_migrate_endpoints(const struct ls_ctl_cluster *c, enum ls_ctl_provider target)
{
    json_t *all = json_array();
    LS_AUTO_BUF struct ls_ctl_buf before = {};

    for (int replicas = 0; replicas <= 1 && target == LS_CTL_GALERA; replicas++) {
        LS_EACH_NODE (n, c) {
            if (n->mysql != NULL && ls_ctl_is_replica(n) == (replicas == 1)) {
                add_endpoint(all, n, &before);
            }
        }
    }
    return all;
}

char *ls_migrate_endpoints_obstacle(const json_t *endpoints, const char **writer)
{
    *writer = NULL;
    LS_EACH_JSON (e, endpoints) {
        const char *node = ls_ctl_json_get(e, "node"), *address = ls_ctl_json_get(e, "address");
        struct ls_error err;
        json_auto_t *report = ls_health_probe(address, &err);

        if (report == NULL) {
            return ls_ctl_format("%s answers no health check at %s (%s). Open that port between "
                                 "the nodes, and run there: %s",
                                 node, address, err.text, ls_ctl_json_get(e, "command"));
        }
        if (!ls_ctl_json_true(report, "answers")) {
            return ls_ctl_format(
                "lockstep-health on %s reports: %s", node,
                ls_ctl_json_get(json_array_get(json_object_get(report, "problems"), 0), "text"));
        }
        if (ls_ctl_json_true(report, "writer") && *writer != NULL) {
            return ls_ctl_format(
                "both %s and %s answer /writer. Open the health port between the nodes", *writer,
                node);
        }
        *writer = ls_ctl_json_true(report, "writer") ? node : *writer;
    }
    return *writer != NULL || json_array_size(endpoints) == 0
               ? NULL
               : ls_ctl_format("no node answers /writer. Run the steps with `migrate health`, and "
                               "check that a node is neither drained nor read-only");
}
