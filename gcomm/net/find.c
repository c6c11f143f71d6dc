/* Which node an entry of the user's list leads to. */
#include "gcomm/net/internal.h"

#include <string.h>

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
