/* Finds the members through the first node, and works on all nodes in parallel. */
#include "plugin/ctl/frame/cluster.h"

#include "plugin/ctl/frame/login.h"
#include "plugin/ctl/frame/output.h"
#include "wsrep/base/text.h"
#include "wsrep/os/address.h"
#include "wsrep/os/thread.h"

#include <errmsg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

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
    struct job *jobs = ls_ctl_alloc(c->count * sizeof(*jobs));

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
    free(jobs);
}

void ls_ctl_cluster_each(struct ls_ctl_cluster *c, node_fn *fn, void *ctx)
{
    in_parallel(c, true, fn, ctx);
}

static void append(struct ls_ctl_cluster *c, struct ls_ctl_node *n)
{
    c->nodes = ls_ctl_grow(c->nodes, c->count + 1, sizeof(*c->nodes));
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

/* A server that cannot work out its address announces "AUTO", a wildcard or port 0. */
static void client_address(const struct ls_ctl_node *first, const char *announced, char *out,
                           size_t size)
{
    uint16_t port = (uint16_t)ls_ctl_json_number(first->variables, "port", ls_ctl_login_port());
    size_t length = strlen(announced);
    struct ls_address a;
    char *text;

    length -= length > 2 && strcmp(announced + length - 2, ":0") == 0 ? 2 : 0;
    text = ls_ctl_format("%.*s", (int)length, announced);
    if (ls_address_parse(text, port, &a, NULL) != LS_OK || ls_address_is_any(a.host) ||
        strcasecmp(a.host, "AUTO") == 0 || strchr(a.host, '/') != NULL ||
        !ls_address_format(a.host, a.port, out, size)) {
        out[0] = '\0';
    }
    free(text);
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

static size_t count_items(const char *list)
{
    size_t count = *list != '\0';

    for (; *list != '\0'; list++) {
        count += *list == ',';
    }
    return count;
}

/* The first node's place in its wsrep_incoming_addresses. Without quorum, wsrep_local_index counts
 * in a view of its own, while Lockstep still lists all members. */
static int64_t own_place(const struct ls_ctl_node *first, const json_t *members, size_t count)
{
    const char *own = ls_ctl_variable(first, "wsrep_node_incoming_address");
    const char *list = ls_ctl_status(first, "wsrep_incoming_addresses");
    int64_t by_address = -1, by_name = -1;

    if (ls_ctl_status_number(first, "wsrep_cluster_size", 0) == (int64_t)count) {
        return ls_ctl_status_number(first, "wsrep_local_index", -1);
    }
    for (size_t i = 0; i < count; i++) {
        const json_t *member = json_array_get(members, i);
        size_t size = strcspn(list, ",");

        if (json_is_true(json_object_get(member, "self"))) {
            return (int64_t)i;
        }
        if (size == strlen(own) && strncmp(list, own, size) == 0) {
            by_address = (int64_t)i;
        }
        if (strcmp(ls_ctl_json_get(member, "name"), first->name) == 0) {
            by_name = (int64_t)i;
        }
        list += size + (list[size] != '\0');
    }
    return by_address >= 0 ? by_address : by_name;
}

/* Makes the list follow the first node's members. lockstep_member_table has them in the same order,
 * and names those that do not answer. Without it, an arbitrator is known by its empty address. */
static void follow_members(struct ls_ctl_cluster *c)
{
    struct ls_ctl_node *first = c->nodes[0];
    const char *list = ls_ctl_status(first, "wsrep_incoming_addresses");
    json_t *members = ls_ctl_status_json(first, "lockstep_member_table");
    size_t count = count_items(list);
    struct ls_ctl_cluster old = *c;

    if (json_array_size(members) != count) {
        json_array_clear(members);
    }
    *c = (struct ls_ctl_cluster){0};
    append(c, first);
    first->member_index = (int)own_place(first, members, count);
    for (size_t i = 0; i < count; i++) {
        const json_t *member = json_array_get(members, i);
        char announced[sizeof(first->address)], address[sizeof(first->address)];
        size_t size = strcspn(list, ",");
        struct ls_ctl_node *n;

        snprintf(announced, sizeof(announced), "%.*s", (int)size, list);
        list += size + (list[size] != '\0');
        if ((int)i == first->member_index ||
            (member != NULL ? json_is_true(json_object_get(member, "no_data")) : size == 0)) {
            continue;
        }
        client_address(first, announced, address, sizeof(address));
        n = reuse(&old, address);
        n->member_index = (int)i;
        if (n->mysql == NULL && member != NULL) {
            ls_text_copy(n->name, sizeof(n->name), ls_ctl_json_get(member, "name"));
        } else if (n->name[0] == '\0') {
            snprintf(n->name, sizeof(n->name), "member %zu", i);
        }
        append(c, n);
    }
    old.nodes[0] = NULL;
    ls_ctl_cluster_close(&old);
    json_decref(members);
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
        bool foreign = discovered && n->mysql != NULL &&
                       (n->provider == LS_CTL_NO_PROVIDER ||
                        strcmp(ls_ctl_variable(n, "wsrep_cluster_name"), cluster) != 0);
        size_t twin = 0;

        while (twin < i && !same_server(c->nodes[twin], n)) {
            twin++;
        }
        if (twin == 0 && discovered && first->member_index < 0) {
            first->member_index = n->member_index; /* own_place() could not tell */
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

static void complete(struct ls_ctl_cluster *c)
{
    bool discover = ls_ctl_login.nodes.count == 0;

    if (discover && c->nodes[0]->mysql != NULL) {
        follow_members(c);
    }
    for (size_t i = 0; i < c->count; i++) {
        if (never_tried(c->nodes[i])) {
            in_parallel(c, false, connect_new, NULL);
            break;
        }
    }
    drop_impostors(c, discover);
}

struct ls_ctl_node *ls_ctl_first_node(void)
{
    return ls_ctl_node_new(ls_ctl_login.nodes.count > 0 ? ls_ctl_login.nodes.items[0] : NULL);
}

/* An error of a node that is known only by its address has that address already. */
static char *failure_line(const struct ls_ctl_node *n)
{
    bool named = strcmp(n->name, n->address) != 0 || strstr(n->error, n->address) == NULL;

    return ls_ctl_format("%s%s%s", named ? n->name : "", named ? ": " : "", n->error);
}

struct ls_ctl_node *ls_ctl_open_first(void)
{
    struct ls_ctl_node *n = ls_ctl_first_node();
    char *line;

    if (ls_ctl_connect(n)) {
        return n;
    }
    line = failure_line(n);
    ls_ctl_fail(LS_CTL_FAILED, "%s", line);
    free(line);
    ls_ctl_node_free(n);
    return NULL;
}

static size_t count_connected(const struct ls_ctl_cluster *c)
{
    size_t count = 0;

    for (size_t i = 0; i < c->count; i++) {
        count += c->nodes[i]->mysql != NULL;
    }
    return count;
}

bool ls_ctl_cluster_open(struct ls_ctl_cluster *c)
{
    *c = (struct ls_ctl_cluster){0};
    append(c, ls_ctl_first_node());
    for (size_t i = 1; i < ls_ctl_login.nodes.count; i++) {
        append(c, ls_ctl_node_new(ls_ctl_login.nodes.items[i]));
    }
    in_parallel(c, false, connect_new, NULL);
    complete(c);
    return count_connected(c) > 0;
}

void ls_ctl_cluster_refresh(struct ls_ctl_cluster *c)
{
    in_parallel(c, false, refresh_or_reconnect, NULL);
    complete(c);
}

size_t ls_ctl_cluster_warn(const struct ls_ctl_cluster *c)
{
    size_t connected = count_connected(c);

    for (size_t i = 0; i < c->count; i++) {
        char *line = failure_line(c->nodes[i]);

        if (connected == 0) {
            ls_ctl_fail(LS_CTL_FAILED, "%s", line);
        } else if (c->nodes[i]->mysql == NULL) {
            ls_ctl_warn("%s", line);
        }
        free(line);
    }
    return c->count - connected;
}

void ls_ctl_cluster_close(struct ls_ctl_cluster *c)
{
    for (size_t i = 0; i < c->count; i++) {
        ls_ctl_node_free(c->nodes[i]);
    }
    free(c->nodes);
    *c = (struct ls_ctl_cluster){0};
}
