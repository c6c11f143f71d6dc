/* Finds the members through the first node, and works on all nodes in parallel. */
#include "plugin/ctl/cluster/cluster.h"

#include "gcomm/options/cluster_url.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/address.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/process.h"
#include "wsrep/os/thread.h"

#include <errmsg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef void node_fn(struct ls_ctl_node *n, size_t index, void *ctx);

struct job {
    node_fn *fn;
    struct ls_ctl_node *node;
    size_t index;
    void *ctx;
    ls_thread thread;
    bool started;
};

static void *run_job(void *arg)
{
    struct job *j = arg;

    j->fn(j->node, j->index, j->ctx);
    return NULL;
}

static void in_parallel(struct ls_ctl_cluster *c, bool connected_only, node_fn *fn, void *ctx)
{
    LS_AUTO struct job *jobs = ls_alloc(c->count * sizeof(*jobs));

    for (size_t i = 0; i < c->count; i++) {
        if (connected_only && c->nodes[i]->mysql == NULL) {
            continue;
        }
        jobs[i] = (struct job){.fn = fn, .node = c->nodes[i], .index = i, .ctx = ctx};
        jobs[i].started = ls_thread_start(&jobs[i].thread, "ls-node", run_job, &jobs[i]);
        if (!jobs[i].started) {
            run_job(&jobs[i]);
        }
    }
    for (size_t i = 0; i < c->count; i++) {
        if (jobs[i].started) {
            ls_thread_join(jobs[i].thread);
        }
    }
}

void ls_ctl_cluster_each(struct ls_ctl_cluster *c, node_fn *fn, void *ctx)
{
    in_parallel(c, true, fn, ctx);
}

static void append(struct ls_ctl_cluster *c, struct ls_ctl_node *n)
{
    c->nodes = ls_resize_array(c->nodes, c->count + 1, sizeof(*c->nodes));
    c->nodes[c->count++] = n;
}

static bool never_tried(const struct ls_ctl_node *n)
{
    return n->mysql == NULL && n->error_number == 0;
}

static void connect_new(struct ls_ctl_node *n, size_t index, void *ctx)
{
    if (never_tried(n)) {
        ls_ctl_connect(n);
    }
}

static void refresh_or_reconnect(struct ls_ctl_node *n, size_t index, void *ctx)
{
    if (n->mysql != NULL) {
        if (!ls_ctl_refresh(n)) {
            ls_ctl_disconnect(n);
        }
    } else if (!ls_ctl_login_refused(n)) {
        ls_ctl_connect(n);
    }
}

/* Takes the node with this address out of the old list, or makes one. */
static struct ls_ctl_node *reuse(struct ls_ctl_cluster *old, const char *address)
{
    for (size_t i = 1; i < old->count; i++) {
        struct ls_ctl_node *n = old->nodes[i];

        if (n != NULL && strcmp(n->address, address) == 0) {
            old->nodes[i] = NULL;
            return n;
        }
    }
    return ls_ctl_node_new(address);
}

/* Makes the list follow the first node's members, which also name the nodes that do not answer. */
static void follow_members(struct ls_ctl_cluster *c)
{
    struct ls_ctl_node *first = c->nodes[0];
    LS_AUTO_MEMBERS members = ls_ctl_members_of(first);
    struct ls_ctl_cluster old = *c;

    if (members.count == 0 && first->mysql == NULL) {
        return;
    }
    c->nodes = NULL;
    c->count = 0;
    append(c, first);
    first->member_index = -1;
    for (size_t i = 0; i < members.count; i++) {
        const struct ls_ctl_member *m = &members.at[i];

        if (m->self) {
            first->member_index = (int)i;
            continue;
        }
        if (m->arbitrator || (c->without_replicas && m->replica)) {
            continue;
        }
        struct ls_ctl_node *n = reuse(&old, m->address);
        n->member_index = (int)i;
        if (n->mysql == NULL && m->name[0] != '\0') {
            ls_text_copy(n->name, sizeof(n->name), m->name);
        } else if (n->name[0] == '\0') {
            snprintf(n->name, sizeof(n->name), "member %zu", i);
        }
        append(c, n);
    }
    old.nodes[0] = NULL;
    ls_ctl_cluster_close(&old);
}

/* For a local server that names no members: the hosts of its wsrep_cluster_address, on the
 * assumption that they have its SQL port. */
static void add_configured(struct ls_ctl_cluster *c)
{
    LS_AUTO char *url = ls_ctl_server_setting("wsrep-cluster-address");
    LS_AUTO char *port = ls_ctl_server_setting("port");
    LS_AUTO struct ls_cluster_url *parsed = ls_alloc(sizeof(*parsed));
    long number = port != NULL ? strtol(port, NULL, 10) : 0;
    uint16_t sql_port = number > 0 && number <= UINT16_MAX ? (uint16_t)number : ls_ctl_login_port();
    bool valid = url != NULL && ls_cluster_url_parse(url, parsed, NULL) == LS_OK;

    for (size_t i = 0; valid && i < parsed->count; i++) {
        char address[sizeof(c->nodes[0]->address)];
        struct ls_address a;
        bool known = false;

        if (ls_address_parse(parsed->peers[i], 0, &a, NULL) != LS_OK ||
            !ls_address_format(a.host, sql_port, address, sizeof(address)) ||
            (ls_address_is_numeric(a.host) ? ls_listen_is_unused(a.host, sql_port)
                                           : ls_process_host_is(a.host))) {
            continue; /* the local server itself */
        }
        LS_EACH_NODE (n, c) {
            known = known || strcmp(n->address, address) == 0;
        }
        if (!known) {
            append(c, ls_ctl_node_new(address));
        }
    }
}

static bool same_server(const struct ls_ctl_node *a, const struct ls_ctl_node *b)
{
    const char *uuid = ls_ctl_status(a, "wsrep_gcomm_uuid");

    return a->mysql != NULL && b->mysql != NULL && uuid[strspn(uuid, "0-")] != '\0' &&
           ls_ctl_status_is(b, "wsrep_gcomm_uuid", uuid);
}

/* An announced address may be a load balancer's, or 127.0.0.1 on every node. One server must not
 * pass for two, nor a server of another cluster for a member. */
static void drop_impostors(struct ls_ctl_cluster *c, bool discovered)
{
    struct ls_ctl_node *first = c->nodes[0];
    const char *cluster = ls_ctl_variable(first, "wsrep_cluster_name");

    for (size_t i = 1; i < c->count; i++) {
        struct ls_ctl_node *n = c->nodes[i];
        bool foreign = discovered && n->mysql != NULL && cluster[0] != '\0' &&
                       (n->provider == LS_CTL_NO_PROVIDER ||
                        strcmp(ls_ctl_variable(n, "wsrep_cluster_name"), cluster) != 0);
        size_t twin = 0;

        while (twin < i && !same_server(c->nodes[twin], n)) {
            twin++;
        }
        if (twin == 0 && discovered && first->member_index < 0) {
            first->member_index = n->member_index; /* its status did not say */
            ls_ctl_node_free(n);
            memmove(&c->nodes[i], &c->nodes[i + 1], (--c->count - i) * sizeof(*c->nodes));
            i--;
        } else if (twin < i || foreign) {
            ls_ctl_disconnect(n);
            n->error_number = CR_UNKNOWN_HOST;
            snprintf(n->error, sizeof(n->error), "%.200s leads to %s%.200s. %s", n->address,
                     foreign ? "a server outside this cluster, " : "the same server as ",
                     foreign ? n->name : c->nodes[twin]->address,
                     discovered ? "Set wsrep_node_incoming_address to each node's own address, or "
                                  "name all nodes with --node"
                                : "Name each node once");
            ls_text_copy(n->name, sizeof(n->name), n->address);
        }
    }
}

/* For nodes that were named. */
static void drop_replicas(struct ls_ctl_cluster *c)
{
    for (size_t i = c->count; i-- > 1;) {
        if (c->nodes[i]->mysql != NULL && ls_ctl_is_replica(c->nodes[i])) {
            ls_ctl_node_free(c->nodes[i]);
            memmove(&c->nodes[i], &c->nodes[i + 1], (--c->count - i) * sizeof(*c->nodes));
        }
    }
}

static void complete(struct ls_ctl_cluster *c)
{
    struct ls_ctl_node *first = c->nodes[0];
    bool discover = !c->listed;

    if (discover && (first->mysql != NULL || (c->survey && first->without_sql))) {
        follow_members(c);
    }
    if (discover && c->survey && c->count == 1 && first->mysql == NULL &&
        ls_ctl_is_configured(first) && !ls_ctl_login_refused(first) &&
        (!first->without_sql || first->member_index < 0)) {
        add_configured(c);
    }
    LS_EACH_NODE (n, c) {
        if (never_tried(n)) {
            in_parallel(c, false, connect_new, NULL);
            break;
        }
    }
    drop_impostors(c, discover);
    if (c->without_replicas && !discover) {
        drop_replicas(c);
    }
}

struct ls_ctl_node *ls_ctl_first_node(void)
{
    return ls_ctl_node_new(ls_ctl_login.nodes.count > 0 ? ls_ctl_login.nodes.items[0] : NULL);
}

/* An error of a node that is known only by its address has that address already. */
char *ls_ctl_failure_line(const struct ls_ctl_node *n)
{
    bool named = strcmp(n->name, n->address) != 0 || strstr(n->error, n->address) == NULL;

    return ls_ctl_format("%s%s%s", named ? n->name : "", named ? ": " : "", n->error);
}

struct ls_ctl_node *ls_ctl_open_first(void)
{
    struct ls_ctl_node *n = ls_ctl_first_node();

    if (ls_ctl_connect(n)) {
        return n;
    }
    LS_AUTO char *line = ls_ctl_failure_line(n);
    (void)ls_ctl_fail(LS_CTL_FAILED, "%s", line);
    ls_ctl_node_free(n);
    return NULL;
}

static size_t count_connected(const struct ls_ctl_cluster *c)
{
    size_t count = 0;

    LS_EACH_NODE (n, c) {
        count += n->mysql != NULL;
    }
    return count;
}

static bool open_nodes(struct ls_ctl_cluster *c, const struct ls_ctl_list *listed)
{
    c->listed = listed->count > 0;
    append(c, ls_ctl_node_new(c->listed ? listed->items[0] : NULL));
    for (size_t i = 1; i < listed->count; i++) {
        append(c, ls_ctl_node_new(listed->items[i]));
    }
    if (ls_ctl_is_local(c->nodes[0])) { /* its data directory has the admin login */
        ls_ctl_connect(c->nodes[0]);
    }
    in_parallel(c, false, connect_new, NULL);
    complete(c);
    return count_connected(c) > 0;
}

bool ls_ctl_cluster_open(struct ls_ctl_cluster *c)
{
    *c = (struct ls_ctl_cluster){};
    return open_nodes(c, &ls_ctl_login.nodes);
}

bool ls_ctl_cluster_open_voters(struct ls_ctl_cluster *c)
{
    *c = (struct ls_ctl_cluster){.without_replicas = true};
    return open_nodes(c, &ls_ctl_login.nodes);
}

void ls_ctl_cluster_survey(struct ls_ctl_cluster *c)
{
    *c = (struct ls_ctl_cluster){.survey = true};
    open_nodes(c, &ls_ctl_login.nodes);

    /* A stopped local node has its name in the option files, or that of the host. */
    struct ls_ctl_node *first = c->nodes[0];
    if (c->count > 1 && !ls_ctl_has_status(first) && ls_ctl_is_configured(first)) {
        LS_AUTO char *name = ls_ctl_server_setting("wsrep-node-name");

        if (name != NULL && name[0] != '\0') {
            ls_text_copy(first->name, sizeof(first->name), name);
        } else {
            ls_host_name(first->name, sizeof(first->name));
        }
    }
}

void ls_ctl_cluster_open_at(struct ls_ctl_cluster *c, const struct ls_ctl_list *addresses)
{
    *c = (struct ls_ctl_cluster){};
    if (addresses->count > 0) {
        open_nodes(c, addresses);
    }
}

void ls_ctl_cluster_refresh(struct ls_ctl_cluster *c)
{
    in_parallel(c, false, refresh_or_reconnect, NULL);
    complete(c);
}

size_t ls_ctl_cluster_warn(const struct ls_ctl_cluster *c)
{
    size_t connected = count_connected(c);

    LS_EACH_NODE (n, c) {
        LS_AUTO char *line = ls_ctl_failure_line(n);

        if (connected == 0) {
            (void)ls_ctl_fail(LS_CTL_FAILED, "%s", line);
        } else if (n->mysql == NULL) {
            ls_ctl_warn("%s", line);
        }
    }
    return c->count - connected;
}

void ls_ctl_cluster_close(struct ls_ctl_cluster *c)
{
    LS_EACH_NODE (n, c) {
        ls_ctl_node_free(n);
    }
    free(c->nodes);
    *c = (struct ls_ctl_cluster){};
}
