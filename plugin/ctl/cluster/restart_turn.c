/* See restart_turn.h. */
#include "plugin/ctl/cluster/restart_turn.h"

#include "gcomm/core/config.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/members.h"

#include <string.h>

#define REQUEST_US 10000000 /* the provider itself waits up to 5 s for the cluster */

static bool field_is(const json_t *row, const char *key, const char *value)
{
    return strcmp(ls_ctl_json_get(row, key), value) == 0;
}

static json_t *missing_of(const struct ls_ctl_node *n)
{
    struct ls_ctl_node *nodes[] = {(struct ls_ctl_node *)n};

    return ls_ctl_missing(&(struct ls_ctl_cluster){.nodes = nodes, .count = 1});
}

bool ls_restart_takes_turns(const struct ls_ctl_node *n)
{
    return ls_ctl_status_number(n, "lockstep_format", 0) >= LS_FORMAT_PLAN &&
           !ls_ctl_status_is(n, "lockstep_role", "replica");
}

enum ls_restart_turn ls_restart_turn(const struct ls_ctl_node *n, char **why)
{
    json_auto_t *rows = ls_ctl_members(n), *missing = missing_of(n);
    json_t *row;
    enum ls_restart_turn turn = LS_TURN_FREE;
    size_t i;

    json_array_extend(rows, missing);
    json_array_foreach(rows, i, row)
    {
        if (json_object_get(row, "turn") == NULL || turn != LS_TURN_FREE) {
            continue;
        }
        turn = !ls_ctl_member_is(row, "self")       ? LS_TURN_OTHERS
               : field_is(row, "turn", "restarted") ? LS_TURN_USED
                                                    : LS_TURN_OURS;
        if (turn == LS_TURN_OTHERS && why != NULL) {
            *why = ls_ctl_format("%s has the turn. If its 'lockstepctl restart' was interrupted, "
                                 "repeat it there",
                                 ls_ctl_json_get(row, "name"));
        }
    }
    return turn;
}

static bool request(struct ls_ctl_node *n, const char *what)
{
    int64_t timeout_us = n->timeout_us;

    n->timeout_us += REQUEST_US;
    bool ok = ls_ctl_set_provider_option(n, "cluster.turn", what);
    n->timeout_us = timeout_us;
    return ok && ls_ctl_refresh(n);
}

bool ls_restart_take_turn(struct ls_ctl_node *n)
{
    return request(n, "take");
}

bool ls_restart_end_turn(struct ls_ctl_node *n)
{
    return request(n, "end");
}

/* Galera's members have no state. */
static bool is_well(const json_t *m)
{
    return !ls_ctl_member_is(m, "stale") && !field_is(m, "role", "learner") &&
           (field_is(m, "state", "") || field_is(m, "state", "Synced"));
}

bool ls_restart_another_serves(const struct ls_ctl_node *n)
{
    json_auto_t *members = ls_ctl_members(n);
    json_t *m;
    bool found = false;
    size_t i;

    json_array_foreach(members, i, m)
    {
        found = found || (!ls_ctl_member_is(m, "self") && !ls_ctl_member_is_arbitrator(m) &&
                          !ls_row_is_replica(m) && !ls_ctl_member_is(m, "drained") && is_well(m));
    }
    return found;
}

/* A node that stops in order leaves the membership, so a healthy cluster keeps its quorum whatever
 * the weights. With another node out already, those that stay must be a quorum of all. */
static char *why_too_few(struct ls_ctl_node *n)
{
    json_auto_t *rows = ls_ctl_members(n), *missing = missing_of(n);
    json_t *row;
    size_t i, members = json_array_size(rows);
    int64_t total = 0, staying = 0;
    char *why = NULL;
    const json_t *out = NULL;

    json_array_extend(rows, missing);
    json_array_foreach(rows, i, row)
    {
        int64_t weight = ls_ctl_json_number(row, "weight", 1);
        bool votes = i < members && !ls_ctl_member_is(row, "stale") &&
                     (is_well(row) || field_is(row, "state", "Donor/Desynced"));

        if (ls_row_is_replica(row)) {
            continue;
        }
        total += weight;
        if (!ls_ctl_member_is(row, "self")) {
            staying += votes ? weight : 0;
            out = votes ? out : row;
        }
    }
    if (out != NULL && 2 * staying <= total) {
        why = ls_ctl_format("%s is %s, and the other nodes are no majority",
                            ls_ctl_json_get(out, "name"),
                            json_object_get(out, "state") == NULL ? "missing"
                            : ls_ctl_member_is(out, "stale")      ? "not answering"
                                                                  : "not Synced yet");
    }
    return why;
}

char *ls_restart_obstacle(struct ls_ctl_node *n)
{
    if (ls_ctl_status_is(n, "wsrep_local_state_comment", "Inconsistent")) {
        return NULL; /* it is no member, and a restart gives it an SST */
    }
    if (ls_ctl_has_left(n)) {
        return ls_ctl_format("it has left the cluster: %s",
                             ls_ctl_status(n, "lockstep_left_because"));
    }
    if (ls_ctl_status_is(n, "lockstep_role", "replica")) {
        return NULL;
    }
    if (!ls_ctl_has_quorum(n)) {
        return ls_ctl_format("%s has no quorum", n->name);
    }
    if (ls_ctl_status_is(n, "wsrep_local_state_comment", "Donor/Desynced")) {
        return ls_ctl_format("%s is a donor or desynced, as for an SST or a backup", n->name);
    }
    char *why = why_too_few(n);
    return why != NULL || ls_restart_another_serves(n)
               ? why
               : ls_ctl_format("no other node is Synced and in rotation");
}
