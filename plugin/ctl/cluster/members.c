/* Builds the list of members from the best status variables that a node has. */
#include "plugin/ctl/cluster/members.h"

#include "plugin/ctl/cluster/login.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/address.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

bool ls_ctl_member_is_arbitrator(const json_t *member)
{
    return ls_ctl_json_is(member, "role", "arbitrator");
}

static json_t *from_rows(const struct ls_ctl_node *n)
{
    json_t *members = json_array();

    for (;;) {
        char name[48];
        json_t *row;

        snprintf(name, sizeof(name), "lockstep_member_row_%02zu", json_array_size(members));
        row = ls_ctl_status_json(n, name);
        if (!json_is_object(row)) {
            json_decref(row);
            return members;
        }
        json_array_append_new(members, row);
    }
}

/* An entry of lockstep_member_table. */
static void add_from_table(json_t *member, const json_t *entry, const struct ls_ctl_node *n)
{
    static const char *const states[] = {"Undefined", "Joining", "Donor/Desynced",
                                         "Joined",    "Synced",  "Error"};
    const char *name = ls_ctl_json_get(entry, "name");
    uint64_t state = (uint64_t)ls_ctl_json_number(entry, "state", 0);
    const char *role = ls_ctl_json_number(entry, "no_data", 0) != 0             ? "arbitrator"
                       : strcmp(name, ls_ctl_status(n, "lockstep_leader")) == 0 ? "leader"
                       : ls_ctl_json_number(entry, "votes", 1) != 0             ? "voter"
                                                                                : "learner";

    json_object_set_new(member, "name", ls_ctl_json_text(name));
    json_object_set_new(member, "role", json_string(role));
    json_object_set_new(member, "state", json_string(states[state < 6 ? state : 0]));
    json_object_set_new(member, "stale", json_boolean(!ls_ctl_has_quorum(n)));
    json_object_set(member, "lag", json_object_get(entry, "lag"));
}

/* Without quorum, wsrep_local_index counts in a view of its own, while Lockstep still lists all
 * members. */
static json_t *find_self(const struct ls_ctl_node *n, const json_t *members)
{
    const char *own = ls_ctl_variable(n, "wsrep_node_incoming_address");
    json_t *by_name = NULL;

    if (ls_ctl_status_number(n, "wsrep_cluster_size", 0) == (int64_t)json_array_size(members)) {
        return json_array_get(members, (size_t)ls_ctl_status_number(n, "wsrep_local_index", -1));
    }
    LS_EACH_JSON (member, members) {
        if (own[0] != '\0' && ls_ctl_json_is(member, "sql_address", own)) {
            return member;
        }
        by_name = ls_ctl_json_is(member, "name", n->name) ? member : by_name;
    }
    return by_name;
}

/* lockstep_member_table has the same order as wsrep_incoming_addresses. Without it, an arbitrator
 * is known by its empty address. */
static void add_from_addresses(json_t *members, const struct ls_ctl_node *n)
{
    LS_AUTO char *list = ls_ctl_format("%s", ls_ctl_status(n, "wsrep_incoming_addresses"));
    json_auto_t *table = ls_ctl_status_json(n, "lockstep_member_table");

    for (char *rest = list[0] != '\0' ? list : NULL, *item; (item = strsep(&rest, ",")) != NULL;) {
        json_array_append_new(members, json_pack("{s:o}", "sql_address", ls_ctl_json_text(item)));
    }
    LS_EACH_JSON (member, members) {
        if (json_array_size(table) == json_array_size(members)) {
            add_from_table(member, json_array_get(table, member_index), n);
        } else if (ls_ctl_json_get(member, "sql_address")[0] == '\0') {
            json_object_set_new(member, "role", json_string("arbitrator"));
        }
    }
    json_object_set_new(find_self(n, members), "self", json_true());
}

/* A server that cannot work out its address announces "AUTO", a wildcard or port 0. */
static json_t *client_address(const struct ls_ctl_node *n, const char *announced)
{
    uint16_t port = (uint16_t)ls_ctl_json_number(n->variables, "port", ls_ctl_login_port());
    size_t length = strlen(announced);
    char address[sizeof(n->address)], *text;
    struct ls_address a;

    length -= length > 2 && strcmp(announced + length - 2, ":0") == 0 ? 2 : 0;
    text = ls_ctl_format("%.*s", (int)length, announced);
    if (ls_address_parse(text, port, &a, NULL) != LS_OK || ls_address_is_any(a.host) ||
        strcasecmp(a.host, "AUTO") == 0 || strchr(a.host, '/') != NULL ||
        !ls_address_format(a.host, a.port, address, sizeof(address))) {
        address[0] = '\0';
    }
    free(text);
    return ls_ctl_json_text(address);
}

json_t *ls_ctl_members(const struct ls_ctl_node *n)
{
    json_t *members = from_rows(n), *member;
    size_t i;

    if (json_array_size(members) == 0) {
        add_from_addresses(members, n);
    }
    json_array_foreach(members, i, member)
    {
        json_object_set_new(member, "address",
                            client_address(n, ls_ctl_json_get(member, "sql_address")));
    }
    return members;
}

static struct ls_ctl_member parse(const json_t *row, bool missing)
{
    return (struct ls_ctl_member){
        .name = ls_ctl_json_get(row, "name"),
        .uuid = ls_ctl_json_get(row, "uuid"),
        .site = ls_ctl_json_get(row, "site"),
        .version = ls_ctl_json_get(row, "version"),
        .address = ls_ctl_json_get(row, "address"),
        .group_address = ls_ctl_json_get(row, "group_address"),
        .role = ls_ctl_json_is(row, "role", "leader")    ? LS_CTL_LEADER
                : ls_ctl_json_is(row, "role", "voter")   ? LS_CTL_VOTER
                : ls_ctl_json_is(row, "role", "learner") ? LS_CTL_LEARNER
                : ls_ctl_json_is(row, "role", "replica") ? LS_CTL_REPLICA
                                                         : LS_CTL_NO_ROLE,
        .state = ls_ctl_json_is(row, "state", "")                 ? LS_CTL_NOT_REPORTED
                 : ls_ctl_json_is(row, "state", "Synced")         ? LS_CTL_SYNCED
                 : ls_ctl_json_is(row, "state", "Donor/Desynced") ? LS_CTL_DONOR
                                                                  : LS_CTL_NOT_SYNCED,
        .weight = ls_ctl_json_number(row, "weight", 1),
        .missing = missing,
        .arbitrator = ls_ctl_member_is_arbitrator(row) || ls_ctl_json_true(row, "arbitrator"),
        .replica = ls_row_is_replica(row),
        .self = ls_ctl_json_true(row, "self"),
        .stays_replica = ls_ctl_json_true(row, "stays_replica"),
        .no_replica = ls_ctl_json_true(row, "no_replica"),
        .reachable = ls_ctl_json_true(row, "reachable"),
        .stale = ls_ctl_json_true(row, "stale"),
        .drained = ls_ctl_json_true(row, "drained"),
        .preferred_writer = ls_ctl_json_true(row, "preferred_writer"),
        .row = row,
    };
}

struct ls_ctl_members ls_ctl_members_take(json_t *rows, json_t *missing)
{
    size_t present = json_array_size(rows), count = present + json_array_size(missing);
    struct ls_ctl_members all = {ls_alloc((count + 1) * sizeof(*all.at)), count, rows};

    json_array_extend(rows, missing);
    json_decref(missing);
    for (size_t i = 0; i < count; i++) {
        all.at[i] = parse(json_array_get(rows, i), i >= present);
    }
    return all;
}

struct ls_ctl_members ls_ctl_members_of(const struct ls_ctl_node *n)
{
    return ls_ctl_members_take(ls_ctl_members(n), NULL);
}

void ls_ctl_members_free(struct ls_ctl_members *all)
{
    free(all->at);
    json_decref(all->rows);
    *all = (struct ls_ctl_members){};
}

const char *ls_ctl_writer_name(const struct ls_ctl_node *n)
{
    return ls_ctl_status(n, "lockstep_writer_name");
}

bool ls_ctl_is_replica(const struct ls_ctl_node *n)
{
    return ls_ctl_status_is(n, "lockstep_role", "replica");
}

bool ls_ctl_is_learner(const struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS all = ls_ctl_members_of(n);
    bool learner = false;

    LS_EACH_MEMBER (member, &all) {
        learner = learner || (member->self && member->role == LS_CTL_LEARNER);
    }
    return learner;
}
