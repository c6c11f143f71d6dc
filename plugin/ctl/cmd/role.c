/* lockstepctl role: makes members voters or replicas (rule 48). Promotions come first, so that an
 * interrupted exchange leaves a voter too many, and the same command finishes it. */
#include "gcomm/core/config.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/wait.h"

#include <mysqld_error.h>
#include <string.h>

#define CHANGE_US 15000000 /* the provider itself waits up to 8 s for the cluster */
#define POLL_US 100000

static struct ls_ctl_list voters, replicas;

/* NULL after printing why not. */
static json_t *find_member(const json_t *members, const char *word)
{
    json_t *member, *found = NULL;
    size_t i, count = 0;

    json_array_foreach(members, i, member)
    {
        if (!ls_ctl_member_is_arbitrator(member) &&
            (ls_ctl_json_is(member, "name", word) || ls_ctl_json_is(member, "uuid", word))) {
            found = member;
            count++;
        }
    }
    if (count != 1) {
        ls_ctl_fail(LS_CTL_USAGE,
                    count == 0 ? "No member with data is named '%s'. See 'lockstepctl status'"
                               : "Several members are named '%s'. Give a UUID",
                    word);
    }
    return count == 1 ? found : NULL;
}

/* Notes the role as "wanted" in each named member. */
static bool mark(json_t *members, const struct ls_ctl_list *names, const char *role)
{
    for (size_t i = 0; i < names->count; i++) {
        json_t *member = find_member(members, names->items[i]);

        if (member == NULL) {
            return false;
        }
        if (json_object_get(member, "wanted") != NULL) {
            ls_ctl_fail(LS_CTL_USAGE, "%s is named twice", names->items[i]);
            return false;
        }
        json_object_set_new(member, "wanted", json_string(role));
    }
    return true;
}

static bool is_to_be(const json_t *member, const char *role)
{
    return ls_ctl_json_is(member, "wanted", role);
}

static bool changes(const json_t *member)
{
    return is_to_be(member, ls_row_is_replica(member) ? "voter" : "replica");
}

static bool votes_afterwards(const json_t *member)
{
    return ls_row_is_replica(member) == changes(member);
}

static bool works(const json_t *member)
{
    return !ls_ctl_member_is(member, "stale") && ls_ctl_json_is(member, "state", "Synced");
}

static enum ls_ctl_exit check_plan(const json_t *members)
{
    size_t i, votes = 0, writers = 0;
    const json_t *m;

    json_array_foreach(members, i, m)
    {
        if (ls_row_is_replica(m) && changes(m) && !works(m)) {
            return ls_ctl_fail(LS_CTL_REFUSED,
                               "%s cannot become a voter until it is reachable and Synced",
                               ls_ctl_json_get(m, "name"));
        }
        votes += votes_afterwards(m);
        writers += votes_afterwards(m) && works(m) && !ls_ctl_member_is_arbitrator(m);
    }
    if (writers == 0) {
        return ls_ctl_fail(LS_CTL_REFUSED, "No voter with data would be left that is Synced. Name "
                                           "a replica with --voter as well");
    }
    if (votes < 3) {
        ls_ctl_warn("with %zu voter%s, the cluster does not survive the failure of a voter", votes,
                    votes == 1 ? "" : "s");
    }
    return LS_CTL_OK;
}

static struct ls_ctl_node *node_of(const struct ls_ctl_cluster *c, const json_t *member)
{
    for (size_t i = 0; i < c->count; i++) {
        if (c->nodes[i]->mysql != NULL &&
            ls_ctl_status_is(c->nodes[i], "wsrep_gcomm_uuid", ls_ctl_json_get(member, "uuid"))) {
            return c->nodes[i];
        }
    }
    return NULL;
}

/* A node takes or refuses writes only once it has seen the change itself. */
static void await_node(const struct ls_ctl_cluster *c, const json_t *member, const char *role)
{
    struct ls_ctl_node *n = node_of(c, member);
    struct ls_wait wait = ls_wait_begin(CHANGE_US, POLL_US);

    for (bool answers = n != NULL && ls_ctl_refresh(n); answers;
         answers = ls_wait_for_node(&wait, n)) {
        if (ls_ctl_status_is(n, "lockstep_role", role)) {
            return;
        }
    }
    ls_ctl_warn("%s has not confirmed its new role. Check lockstep_role there",
                ls_ctl_json_get(member, "name"));
}

static bool change_all(const struct ls_ctl_cluster *c, const json_t *members, const char *role,
                       json_t *changed)
{
    struct ls_ctl_node *n = c->nodes[0];
    const json_t *m;
    size_t i;

    json_array_foreach(members, i, m)
    {
        const char *name = ls_ctl_json_get(m, "name");

        if (!is_to_be(m, role) || !changes(m)) {
            continue;
        }
        LS_AUTO char *value = ls_ctl_format("%s:%s", ls_ctl_json_get(m, "uuid"), role);
        bool ok = ls_ctl_set_provider_option(n, "cluster.role", value);
        if (!ok && n->error_number == ER_WRONG_ARGUMENTS) {
            ls_ctl_fail(LS_CTL_FAILED,
                        "%s has not become a %s; the error log of %s says why. Repeat this command "
                        "when all nodes have caught up",
                        name, role, n->name);
        } else if (!ok) {
            ls_ctl_fail(LS_CTL_FAILED, "%s: %s", n->name, n->error);
        }
        if (!ok) {
            return false;
        }
        await_node(c, m, role);
        ls_ctl_say(LS_CTL_GOOD, "%s is a %s.", name, role);
        json_array_append_new(
            changed, json_pack("{s:o, s:s}", "name", ls_ctl_json_text(name), "role", role));
    }
    return true;
}

static enum ls_ctl_exit carry_out(const struct ls_ctl_cluster *c, const json_t *members,
                                  json_t *changed)
{
    enum ls_ctl_exit code = LS_CTL_OK;
    size_t i, count = 0;
    const json_t *m;

    json_array_foreach(members, i, m)
    {
        if (json_object_get(m, "wanted") != NULL) {
            ls_ctl_say(LS_CTL_PLAIN, changes(m) ? "%s is to become a %s." : "%s is already a %s.",
                       ls_ctl_json_get(m, "name"), ls_ctl_json_get(m, "wanted"));
            count += changes(m);
        }
    }
    if (count == 0 || (code = check_plan(members)) != LS_CTL_OK ||
        !ls_ctl_confirm(&code, "Change %s?", count == 1 ? "this role" : "these roles")) {
        return code;
    }
    c->nodes[0]->timeout_us += CHANGE_US;
    return change_all(c, members, "voter", changed) && change_all(c, members, "replica", changed)
               ? LS_CTL_OK
               : LS_CTL_FAILED;
}

static enum ls_ctl_exit change_roles(const struct ls_ctl_cluster *c)
{
    const struct ls_ctl_node *n = c->nodes[0];

    if (ls_ctl_status_number(n, "lockstep_format", 0) < LS_FORMAT_REPLICAS) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "Replicas need Lockstep with its status plugin, and cluster format %d. "
                           "See 'lockstepctl upgrade-format'",
                           LS_FORMAT_REPLICAS);
    }
    if (!ls_ctl_has_quorum(n)) {
        return ls_ctl_fail(LS_CTL_REFUSED, "%s has no quorum. See 'lockstepctl status'", n->name);
    }
    json_auto_t *members = ls_ctl_members(n), *changed = json_array();
    enum ls_ctl_exit code = mark(members, &voters, "voter") && mark(members, &replicas, "replica")
                                ? carry_out(c, members, changed)
                                : LS_CTL_USAGE;

    if (code == LS_CTL_OK) {
        ls_ctl_print_json(
            json_pack("{s:O, s:b}", "changed", changed, "dry_run", ls_ctl_common.dry_run));
    }
    return code;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct ls_ctl_cluster c;

    if (voters.count + replicas.count == 0) {
        return ls_ctl_fail(LS_CTL_USAGE, "Name a node with --voter or --replica");
    }
    ls_ctl_cluster_open(&c);
    enum ls_ctl_exit code =
        c.nodes[0]->mysql != NULL
            ? change_roles(&c)
            : ls_ctl_fail(LS_CTL_FAILED, "%s: %s", c.nodes[0]->name, c.nodes[0]->error);
    ls_ctl_cluster_close(&c);
    return code;
}

static const struct ls_ctl_option options[] = {
    {"voter", "NODE", "A replica that is to vote and take writes. May be repeated.",
     .list = &voters},
    {"replica", "NODE", "A voter that is to become a replica. May be repeated.", .list = &replicas},
    {0},
};

const struct ls_ctl_command ls_ctl_role_command = {
    .name = "role",
    .summary = "Make a replica a voter, or a voter a replica",
    .description =
        "Changes roles while the nodes run, without an SST. `NODE` is a member's name or UUID. "
        "With both options the nodes exchange their roles, and the replica gets its vote first. "
        "Repeat the command if it is interrupted.\n\n"
        "The cluster records the roles, so `node.role` need not be changed. A replica must be "
        "`Synced` and have caught up, and a `Synced` voter must remain. The command needs cluster "
        "format 5 and the `SUPER` privilege.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
