/* See tls_trust.h. */
#include "plugin/ctl/host/tls_trust.h"

#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/host/arbitrator.h"
#include "plugin/records/arbitrator_keys.h"
#include "wsrep/base/alloc.h"

#include <stdio.h>
#include <string.h>

static json_t *key_row(const struct ls_ctl_node *n, unsigned number)
{
    char name[48];

    snprintf(name, sizeof(name), "lockstep_key_row_%02u", number);
    return ls_ctl_status_json(n, name);
}

static struct ls_key_id key_in(const char *text)
{
    struct ls_key_id key = {};

    (void)ls_key_id_parse(text, text != NULL ? strlen(text) : 0, &key);
    return key;
}

struct ls_key_id ls_tls_trust_key_of(const struct ls_ctl_node *n, const char *uuid)
{
    struct ls_key_id key = {};
    json_t *row;

    for (unsigned i = 0; (row = key_row(n, i)) != NULL; i++) {
        if (ls_ctl_json_is(row, "uuid", uuid)) {
            key = key_in(ls_ctl_json_get(row, "key"));
        }
        json_decref(row);
    }
    return key;
}

static void read_revoked(const struct ls_ctl_node *n, struct ls_key_list *out)
{
    json_t *row;

    for (unsigned i = 0; (row = key_row(n, i)) != NULL; i++) {
        LS_EACH_JSON (text, json_object_get(row, "revoked")) {
            struct ls_key_id key = key_in(json_string_value(text));

            ls_key_list_add(out, &key);
        }
        json_decref(row);
    }
}

void ls_tls_trust_read(const struct ls_ctl_node *n, struct ls_tls_trust *out)
{
    *out = (struct ls_tls_trust){.current = ls_ctl_has_status(n) && ls_ctl_has_quorum(n) &&
                                            ls_ctl_status_number(n, "lockstep_format", 0) > 0};
    if (!out->current) {
        return;
    }
    LS_AUTO_MEMBERS nodes = ls_ctl_expected(n);

    out->complete = true;
    LS_EACH_MEMBER (node, &nodes) {
        struct ls_key_id key = ls_tls_trust_key_of(n, node->uuid);

        out->missing += node->missing;
        out->unkeyed += ls_key_id_is_zero(&key);
        out->complete = out->complete && ls_key_id_is_ca(&key);
        if (ls_key_id_is_ca(&key)) {
            ls_key_list_add(&out->keys.trusted, &key);
        }
    }
    read_revoked(n, &out->keys.revoked);
}

void ls_tls_trust_read_arbitrator(struct ls_tls_trust *out)
{
    LS_AUTO struct ls_arbitrator_keys *a = ls_alloc(sizeof(*a));

    *out = (struct ls_tls_trust){.current = ls_local_arbitrator_keys(a) && a->member};
    if (out->current) {
        out->complete = a->with_ca == a->expected;
        out->missing = a->missing;
        out->unkeyed = a->expected - a->with_key;
        out->keys = a->keys;
    }
}

void ls_tls_trust_merge(struct ls_key_lines *lines, const struct ls_key_lines *more)
{
    uint32_t kept = 0;

    for (uint32_t i = 0; i < more->revoked.count; i++) {
        ls_key_list_add(&lines->revoked, &more->revoked.keys[i]);
    }
    for (uint32_t i = 0; i < more->trusted.count; i++) {
        ls_key_list_add(&lines->trusted, &more->trusted.keys[i]);
    }
    for (uint32_t i = 0; i < lines->trusted.count; i++) {
        if (!ls_key_list_has(&lines->revoked, &lines->trusted.keys[i])) {
            lines->trusted.keys[kept++] = lines->trusted.keys[i];
        }
    }
    lines->trusted.count = kept;
}
