/* See restart_turn.h. */
#include "plugin/ctl/cluster/restart_turn.h"

#include "gcomm/core/config.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/members.h"

constexpr int64_t REQUEST_US = 10'000'000; /* the provider itself waits up to 5 s for the cluster */

static struct ls_ctl_members expected_by(const struct ls_ctl_node *n)
{
    struct ls_ctl_node *nodes[] = {(struct ls_ctl_node *)n};

    return ls_ctl_members_take(
        ls_ctl_members(n), ls_ctl_missing(&(struct ls_ctl_cluster){.nodes = nodes, .count = 1}));
}

bool ls_restart_takes_turns(const struct ls_ctl_node *n)
{
    return ls_ctl_status_number(n, "lockstep_format", 0) > 0 && !ls_ctl_is_replica(n);
}

enum ls_restart_turn ls_restart_turn(const struct ls_ctl_node *n, char **why)
{
    LS_AUTO_MEMBERS all = expected_by(n);
    enum ls_restart_turn turn = LS_TURN_FREE;

    LS_EACH_MEMBER (m, &all) {
        if (json_object_get(m->row, "turn") == NULL || turn != LS_TURN_FREE) {
            continue;
        }
        turn = !m->self                                      ? LS_TURN_OTHERS
               : ls_ctl_json_is(m->row, "turn", "restarted") ? LS_TURN_USED
                                                             : LS_TURN_OURS;
        if (turn == LS_TURN_OTHERS && why != NULL) {
            *why = ls_ctl_format("%s holds the cluster's restart lock. If its 'lockstepctl "
                                 "restart' was interrupted, repeat it there",
                                 m->name);
        }
    }
    return turn;
}

bool ls_restart_take_turn(struct ls_ctl_node *n)
{
    return ls_ctl_request(n, "cluster.turn", "take", REQUEST_US) && ls_ctl_refresh(n);
}

bool ls_restart_end_turn(struct ls_ctl_node *n)
{
    return ls_ctl_request(n, "cluster.turn", "end", REQUEST_US) && ls_ctl_refresh(n);
}

/* Galera's members have no state. */
static bool is_well(const struct ls_ctl_member *m)
{
    return !m->stale && m->role != LS_CTL_LEARNER &&
           (m->state == LS_CTL_NOT_REPORTED || m->state == LS_CTL_SYNCED);
}

bool ls_restart_another_serves(const struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    bool found = false;

    LS_EACH_MEMBER (m, &members) {
        found = found || (!m->self && !m->arbitrator && !m->replica && !m->drained && is_well(m));
    }
    return found;
}

/* A node that stops in order leaves the membership, so a healthy cluster keeps its quorum whatever
 * the weights. With another node out already, those that stay must be a quorum of all. */
static char *why_too_few(struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS all = expected_by(n);
    int64_t total = 0, staying = 0;
    char *why = NULL;
    const struct ls_ctl_member *out = NULL;

    LS_EACH_MEMBER (m, &all) {
        int64_t weight = m->weight;
        bool votes = !m->missing && !m->stale && (is_well(m) || m->state == LS_CTL_DONOR);

        if (m->replica) {
            continue;
        }
        total += weight;
        if (!m->self) {
            staying += votes ? weight : 0;
            out = votes ? out : m;
        }
    }
    if (out != NULL && 2 * staying <= total) {
        why = ls_ctl_format("%s is %s, and the other nodes are no majority", out->name,
                            out->missing ? "missing"
                            : out->stale ? "not answering"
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
    if (ls_ctl_is_replica(n)) {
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
