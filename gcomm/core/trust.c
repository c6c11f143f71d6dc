/* See trust.h. */
#include "gcomm/core/trust.h"

#include "gcomm/core/expected.h"

#include <string.h>

#define NODE_AT 10 /* RFC 4122 calls the last six bytes of a UUID its node */
constexpr size_t NODE_SIZE = 6;

bool ls_trust_is_empty(const struct ls_trust *t)
{
    return t->count == 0 && t->removed_count == 0;
}

static void put_list(const struct ls_node_key *list, uint32_t count, struct ls_writer *w)
{
    ls_put_u32(w, count);
    for (uint32_t i = 0; i < count; i++) {
        ls_put_bytes(w, list[i].id.b, sizeof(list[i].id.b));
        ls_put_bytes(w, list[i].key.b, sizeof(list[i].key.b));
    }
}

static bool get_list(struct ls_reader *r, struct ls_node_key *list, uint32_t max, uint32_t *out)
{
    uint32_t count = ls_get_u32(r);

    *out = count <= max ? count : 0;
    for (uint32_t i = 0; i < *out; i++) {
        ls_get_bytes(r, list[i].id.b, sizeof(list[i].id.b));
        ls_get_bytes(r, list[i].key.b, sizeof(list[i].key.b));
    }
    return !r->failed && count <= max;
}

void ls_trust_encode(const struct ls_trust *t, struct ls_writer *w)
{
    put_list(t->nodes, t->count, w);
    put_list(t->removed, t->removed_count, w);
}

bool ls_trust_decode(struct ls_reader *r, struct ls_trust *out)
{
    return get_list(r, out->nodes, LS_MAX_MEMBERS, &out->count) &&
           get_list(r, out->removed, LS_MAX_REMOVED, &out->removed_count) &&
           !ls_trust_is_empty(out);
}

/* ---- questions ---- */

struct ls_key_id ls_trust_key_of(const struct ls_trust *t, const struct ls_uuid *id)
{
    for (uint32_t i = 0; i < t->count; i++) {
        if (ls_uuid_equal(&t->nodes[i].id, id)) {
            return t->nodes[i].key;
        }
    }
    return (struct ls_key_id){};
}

static bool has_key(const struct ls_node_key *list, uint32_t count, const struct ls_key_id *key)
{
    for (uint32_t i = 0; i < count; i++) {
        if (ls_key_id_same(&list[i].key, key)) {
            return true;
        }
    }
    return false;
}

bool ls_trust_is_in_use(const struct ls_trust *t, const struct ls_key_id *key)
{
    return has_key(t->nodes, t->count, key);
}

bool ls_trust_is_revoked(const struct ls_trust *t, const struct ls_key_id *key)
{
    return has_key(t->removed, t->removed_count, key);
}

static bool is_same_node(const struct ls_uuid *a, const struct ls_uuid *b)
{
    bool has_node = memcmp(a->b + NODE_AT, ls_uuid_zero.b, NODE_SIZE) != 0;

    return has_node ? memcmp(a->b + NODE_AT, b->b + NODE_AT, NODE_SIZE) == 0
                    : ls_uuid_equal(a, b) && !ls_uuid_is_zero(a);
}

static bool is_expected(const struct ls_config *c, const struct ls_uuid *id)
{
    return ls_config_find(c, id) != NULL || ls_expected_find(c, id) != NULL;
}

bool ls_trust_is_removed(const struct ls_config *c, const struct ls_uuid *id)
{
    for (uint32_t i = 0; i < c->trust.removed_count; i++) {
        if (is_same_node(&c->trust.removed[i].id, id)) {
            return !is_expected(c, id);
        }
    }
    return false;
}

void ls_trust_inherit(struct ls_uuid *id, const struct ls_uuid *former)
{
    if (!ls_uuid_is_zero(former)) {
        memcpy(id->b + NODE_AT, former->b + NODE_AT, NODE_SIZE);
    }
}

/* ---- changes ---- */

static void drop(struct ls_node_key *list, uint32_t *count, uint32_t at)
{
    --*count;
    memmove(&list[at], &list[at + 1], (*count - at) * sizeof(list[0]));
    memset(&list[*count], 0, sizeof(list[0]));
}

void ls_trust_set_key(struct ls_trust *t, const struct ls_uuid *id, const struct ls_key_id *key)
{
    for (uint32_t i = t->count; i-- > 0;) {
        if (ls_uuid_equal(&t->nodes[i].id, id)) {
            drop(t->nodes, &t->count, i);
        }
    }
    if (!ls_key_id_is_zero(key) && t->count < LS_MAX_MEMBERS) {
        t->nodes[t->count++] = (struct ls_node_key){*id, *key};
    }
}

void ls_trust_prune(struct ls_config *c)
{
    for (uint32_t i = c->trust.count; i-- > 0;) {
        if (!is_expected(c, &c->trust.nodes[i].id)) {
            drop(c->trust.nodes, &c->trust.count, i);
        }
    }
}

/* The entry that a full list gives up: the oldest without a key, or else the oldest. */
static uint32_t find_dispensable(const struct ls_trust *t)
{
    for (uint32_t i = 0; i < t->removed_count; i++) {
        if (ls_key_id_is_zero(&t->removed[i].key)) {
            return i;
        }
    }
    return 0;
}

/* A key alone displaces no other key: the nodes whose files revoke that one would add it again. */
bool ls_trust_can_remove(const struct ls_config *c, const struct ls_node_key *node)
{
    const struct ls_trust *t = &c->trust;

    if (ls_uuid_is_zero(&node->id)) {
        return !ls_key_id_is_zero(&node->key) && !ls_trust_is_in_use(t, &node->key) &&
               !ls_trust_is_revoked(t, &node->key) &&
               (t->removed_count < LS_MAX_REMOVED ||
                ls_key_id_is_zero(&t->removed[find_dispensable(t)].key));
    }
    for (uint32_t i = 0; i < c->count; i++) {
        if (is_same_node(&c->members[i].id, &node->id)) {
            return false;
        }
    }
    return !ls_trust_is_removed(c, &node->id);
}

void ls_trust_remove(struct ls_config *c, const struct ls_node_key *node)
{
    struct ls_trust *t = &c->trust;
    struct ls_key_id key = ls_trust_key_of(t, &node->id);

    if (!ls_trust_can_remove(c, node)) {
        return;
    }
    key = ls_key_id_is_zero(&key) ? node->key : key;
    ls_expected_forget(c, &node->id);
    ls_trust_prune(c);
    if (t->removed_count == LS_MAX_REMOVED) {
        drop(t->removed, &t->removed_count, find_dispensable(t));
    }
    if (ls_trust_is_in_use(t, &key)) {
        memset(&key, 0, sizeof(key));
    }
    t->removed[t->removed_count++] = (struct ls_node_key){node->id, key};
}

/* ---- the decision ---- */

/* A node that a removed one has invited has that CA in its chain, but its own key comes first. */
enum ls_trust_verdict ls_trust_judge(const struct ls_config *c, const struct ls_key_lines *file,
                                     const struct ls_uuid *id, const struct ls_key_id *chain,
                                     size_t count)
{
    if (ls_trust_is_removed(c, id)) {
        return LS_TRUST_REMOVED;
    }
    for (size_t i = 0; i < count && !ls_trust_is_in_use(&c->trust, &chain[i]); i++) {
        if (ls_trust_is_revoked(&c->trust, &chain[i]) ||
            ls_key_list_has(&file->revoked, &chain[i])) {
            return LS_TRUST_REVOKED;
        }
        if (ls_key_list_has(&file->trusted, &chain[i])) {
            break;
        }
    }
    return LS_TRUST_ADMITTED;
}

const char *ls_trust_refusal(enum ls_trust_verdict verdict)
{
    return verdict == LS_TRUST_REMOVED
               ? "this node was removed from the cluster. To add it again, run a new invitation on "
                 "it; or else delete its grastate.dat, and with TLS give it a new key"
               : "the cluster has revoked this node's certificate or its CA. To add the node "
                 "again, run a new invitation on it, or give it a new key and certificate";
}
