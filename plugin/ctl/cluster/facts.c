/* Passes a node's variables to the rules of plugin/problems. */
#include "plugin/ctl/cluster/facts.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/fenced.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/problems/missing.h"
#include "wsrep/base/text.h"
#include "wsrep/os/address.h"

#include <stdlib.h>
#include <string.h>

static const char *get(const void *ctx, const char *name)
{
    const struct ls_ctl_node *n = ctx;

    if (n->provider == LS_CTL_NO_PROVIDER) {
        return NULL;
    }
    if (n->mysql == NULL && strcmp(name, "wsrep_ready") == 0) {
        return "ON"; /* only SQL shows it */
    }
    return ls_ctl_status(n, name)[0] != '\0' ? ls_ctl_status(n, name) : ls_ctl_variable(n, name);
}

struct ls_facts ls_ctl_facts(const struct ls_ctl_node *n)
{
    struct ls_facts f = {.get = get, .ctx = n, .node = n->name};
    struct ls_fence fence;

    if (ls_ctl_stored_fence(n, &fence)) {
        ls_text_copy(f.fenced_by, sizeof(f.fenced_by),
                     fence.owner[0] != '\0' ? fence.owner : "an unknown account");
    }
    return f;
}

const struct ls_ctl_node *ls_ctl_missing_witness(const struct ls_ctl_cluster *c)
{
    const struct ls_ctl_node *best = NULL;
    int best_rank = -1;

    LS_EACH_NODE (n, c) {
        int rank = 4 * ls_ctl_has_quorum(n) +
                   2 * (ls_ctl_status(n, "lockstep_expected_size")[0] != '\0') +
                   !ls_ctl_status_is(n, "lockstep_members_stale", "ON");

        if (ls_ctl_has_status(n) && n->provider != LS_CTL_NO_PROVIDER && rank > best_rank) {
            best = n;
            best_rank = rank;
        }
    }
    return best;
}

/* Galera's list has neither names nor replication addresses, but each node knows its own. */
static void add_own_address(json_t *member, const struct ls_ctl_node *n)
{
    LS_AUTO char *host = ls_ctl_provider_option(n, "base_host");
    LS_AUTO char *listen = ls_ctl_provider_option(n, "gmcast.listen_addr");
    const char *port = listen != NULL ? strrchr(listen, ':') : NULL;
    char address[sizeof(n->address)];
    struct ls_address a;

    if (member != NULL && json_object_get(member, "group_address") == NULL) {
        json_object_set_new(member, "name", ls_ctl_json_text(n->name));
        if (host != NULL && port != NULL && ls_address_parse(host, 0, &a, NULL) == LS_OK &&
            ls_address_format(a.host, (uint16_t)strtol(port + 1, NULL, 10), address,
                              sizeof(address))) {
            json_object_set_new(member, "group_address", ls_ctl_json_text(address));
        }
    }
}

static json_t *known_members(const struct ls_ctl_cluster *c, const struct ls_ctl_node *witness)
{
    json_t *members = ls_ctl_members(witness);

    LS_EACH_NODE (n, c) {
        if (n->mysql != NULL && ls_ctl_has_quorum(n)) {
            add_own_address(
                json_array_get(members, (size_t)ls_ctl_status_number(n, "wsrep_local_index", -1)),
                n);
        }
    }
    return members;
}

/* A witness that has restarted lacks the last report of a node that went missing before. */
static void add_known_disks(json_t *missing, const struct ls_ctl_node *n)
{
    struct ls_facts f = ls_ctl_facts(n);
    json_auto_t *known = ls_missing_limit(&f) == NULL ? ls_missing_nodes(&f, NULL) : NULL;

    LS_EACH_JSON (row, missing) {
        LS_EACH_JSON (other, known) {
            if (json_object_get(row, "disks") == NULL &&
                json_equal(json_object_get(row, "uuid"), json_object_get(other, "uuid"))) {
                json_object_set(row, "disks", json_object_get(other, "disks"));
            }
        }
    }
}

json_t *ls_ctl_missing(const struct ls_ctl_cluster *c)
{
    const struct ls_ctl_node *witness = ls_ctl_missing_witness(c);

    if (witness == NULL) {
        return json_array();
    }
    struct ls_facts f = ls_ctl_facts(witness);
    json_auto_t *members = known_members(c, witness);
    json_t *missing = ls_missing_nodes(&f, members);

    LS_EACH_NODE (n, c) {
        if (ls_ctl_has_quorum(n)) {
            add_known_disks(missing, n);
        }
    }
    return missing;
}

void ls_ctl_check_unmatched(struct ls_problems *p, const struct ls_ctl_cluster *c)
{
    const struct ls_ctl_node *witness = ls_ctl_missing_witness(c);

    if (witness != NULL) {
        struct ls_facts f = ls_ctl_facts(witness);
        json_auto_t *members = known_members(c, witness);

        ls_problems_of_unmatched(p, &f, members);
    }
}

void ls_ctl_warn_of_unmatched(const struct ls_ctl_cluster *c)
{
    struct ls_problems p = {};

    ls_ctl_check_unmatched(&p, c);
    if (!c->listed && p.list != NULL) {
        ls_ctl_warn("%s", ls_problems_field(json_array_get(p.list, 0), "text"));
    }
    json_decref(p.list);
}

json_t *ls_ctl_missing_explained(const struct ls_ctl_cluster *c)
{
    json_t *missing = ls_ctl_missing(c);

    if (json_array_size(missing) > 0) {
        struct ls_facts f = ls_ctl_facts(ls_ctl_missing_witness(c));
        struct ls_problems p = {};

        ls_problems_of_missing(&p, &f, missing);
        for (size_t i = 0; i < json_array_size(missing); i++) {
            json_t *row = json_array_get(missing, i), *problem = json_array_get(p.list, i);

            json_object_set(row, "level", json_object_get(problem, "level"));
            json_object_set(row, "detail", json_object_get(problem, "detail"));
        }
        json_decref(p.list);
    }
    return missing;
}

static void add_absent(json_t *absent, const char *name, char *problem)
{
    json_array_append_new(absent, json_pack("{s:o, s:o}", "name", ls_ctl_json_text(name), "problem",
                                            ls_ctl_json_text(problem)));
    free(problem);
}

json_t *ls_ctl_absent(const struct ls_ctl_cluster *c, bool with_arbitrators)
{
    const struct ls_ctl_node *witness = c->listed ? NULL : ls_ctl_missing_witness(c);
    json_t *absent = json_array();

    if (witness == NULL) {
        return absent;
    }
    json_auto_t *missing = ls_ctl_missing_explained(c);
    LS_EACH_JSON (row, missing) {
        if (with_arbitrators || !ls_ctl_json_true(row, "arbitrator")) {
            add_absent(absent, ls_ctl_json_get(row, "name"),
                       ls_ctl_format("is missing: %s", ls_ctl_json_get(row, "detail")));
        }
    }
    ls_ctl_warn_of_unmatched(c);
    /* Without quorum, Galera lists only the nodes that it still reaches. */
    if (witness->provider == LS_CTL_GALERA && !ls_ctl_has_quorum(witness)) {
        add_absent(absent, "other nodes",
                   ls_ctl_format("are unknown: %s has no quorum. Name all nodes with --node",
                                 witness->name));
    }
    return absent;
}

struct ls_ctl_members ls_ctl_expected(const struct ls_ctl_node *n)
{
    struct ls_facts f = ls_ctl_facts(n);
    json_t *rows = ls_ctl_members(n);

    return ls_ctl_members_take(rows, ls_missing_nodes(&f, rows));
}
