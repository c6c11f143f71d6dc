/* lockstepctl role: makes members voters or replicas (rule 48). Promotions come first, so that an
 * interrupted exchange leaves a voter too many, and the same command finishes it. */
#include "gcomm/core/config.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/wait.h"

#include <string.h>

constexpr int64_t CHANGE_US = 15'000'000; /* the provider itself waits up to 8 s for the cluster */
constexpr int64_t POLL_US = 100'000;

static struct ls_ctl_list voters, replicas;

/* How often the list names this member. */
static size_t times_named(const struct ls_ctl_list *names, const struct ls_ctl_member *m)
{
    size_t count = 0;

    for (size_t i = 0; i < names->count && !m->arbitrator; i++) {
        count += strcmp(m->name, names->items[i]) == 0 || strcmp(m->uuid, names->items[i]) == 0;
    }
    return count;
}

static enum ls_ctl_exit check_names(const struct ls_ctl_members *members,
                                    const struct ls_ctl_list *names)
{
    for (size_t i = 0; i < names->count; i++) {
        size_t count = 0, times = 0;

        LS_EACH_MEMBER (m, members) {
            if (times_named(&(struct ls_ctl_list){&names->items[i], 1}, m) > 0) {
                count++;
                times = times_named(&voters, m) + times_named(&replicas, m);
            }
        }
        if (count != 1 || times > 1) {
            return ls_ctl_fail(LS_CTL_USAGE,
                               count == 0
                                   ? "No member with data is named '%s'. See 'lockstepctl status'"
                               : count > 1 ? "Several members are named '%s'. Give a UUID"
                                           : "%s is named twice",
                               names->items[i]);
        }
    }
    return LS_CTL_OK;
}

/* The role that the options give it; "" if they do not name it. */
static const char *wanted(const struct ls_ctl_member *m)
{
    return times_named(&voters, m) > 0 ? "voter" : times_named(&replicas, m) > 0 ? "replica" : "";
}

static bool changes(const struct ls_ctl_member *member)
{
    return times_named(member->replica ? &voters : &replicas, member) > 0;
}

static bool votes_afterwards(const struct ls_ctl_member *member)
{
    return member->replica == changes(member);
}

static bool works(const struct ls_ctl_member *member)
{
    return !member->stale && member->state == LS_CTL_SYNCED;
}

static enum ls_ctl_exit check_plan(const struct ls_ctl_members *members)
{
    size_t votes = 0, writers = 0;

    LS_EACH_MEMBER (m, members) {
        if (m->replica && changes(m) && !works(m)) {
            return ls_ctl_fail(LS_CTL_REFUSED,
                               "%s cannot become a voter until it is reachable and Synced",
                               m->name);
        }
        votes += votes_afterwards(m);
        writers += votes_afterwards(m) && works(m) && !m->arbitrator;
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

static struct ls_ctl_node *node_of(const struct ls_ctl_cluster *c,
                                   const struct ls_ctl_member *member)
{
    LS_EACH_NODE (n, c) {
        if (n->mysql != NULL && ls_ctl_status_is(n, "wsrep_gcomm_uuid", member->uuid)) {
            return n;
        }
    }
    return NULL;
}

/* A node takes or refuses writes only once it has seen the change itself. */
static void await_node(const struct ls_ctl_cluster *c, const struct ls_ctl_member *member,
                       const char *role)
{
    struct ls_ctl_node *n = node_of(c, member);
    struct ls_wait wait = ls_wait_begin(CHANGE_US, POLL_US);

    for (bool answers = n != NULL && ls_ctl_refresh(n); answers;
         answers = ls_wait_for_node(&wait, n)) {
        if (ls_ctl_status_is(n, "lockstep_role", role)) {
            return;
        }
    }
    ls_ctl_warn("%s has not confirmed its new role. Check lockstep_role there", member->name);
}

static bool change_all(const struct ls_ctl_cluster *c, const struct ls_ctl_members *members,
                       const char *role, json_t *changed)
{
    struct ls_ctl_node *n = c->nodes[0];

    LS_EACH_MEMBER (m, members) {
        const char *name = m->name;

        if (strcmp(wanted(m), role) != 0 || !changes(m)) {
            continue;
        }
        LS_AUTO char *value = ls_ctl_format("%s:%s", m->uuid, role);
        bool ok = ls_ctl_set_provider_option(n, "cluster.role", value);
        if (!ok && ls_ctl_provider_refused(n)) {
            (void)ls_ctl_fail(
                LS_CTL_FAILED,
                "%s has not become a %s; the error log of %s says why. Repeat this command "
                "when all nodes have caught up",
                name, role, n->name);
        } else if (!ok) {
            (void)ls_ctl_fail(LS_CTL_FAILED, "%s: %s", n->name, n->error);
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

static enum ls_ctl_exit carry_out(const struct ls_ctl_cluster *c,
                                  const struct ls_ctl_members *members, json_t *changed)
{
    enum ls_ctl_exit code = LS_CTL_OK;
    size_t count = 0;

    LS_EACH_MEMBER (m, members) {
        if (wanted(m)[0] != '\0') {
            ls_ctl_say(LS_CTL_PLAIN, changes(m) ? "%s is to become a %s." : "%s is already a %s.",
                       m->name, wanted(m));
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

    if (ls_ctl_status_number(n, "lockstep_format", 0) == 0) {
        return ls_ctl_fail(LS_CTL_REFUSED, "Replicas need Lockstep with its status plugin");
    }
    if (!ls_ctl_has_quorum(n)) {
        return ls_ctl_fail(LS_CTL_REFUSED, "%s has no quorum. See 'lockstepctl status'", n->name);
    }
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    json_auto_t *changed = json_array();
    enum ls_ctl_exit code = check_names(&members, &voters);

    code = code != LS_CTL_OK ? code : check_names(&members, &replicas);
    code = code != LS_CTL_OK ? code : carry_out(c, &members, changed);
    if (code == LS_CTL_OK) {
        ls_ctl_print_json(
            json_pack("{s:O, s:b}", "changed", changed, "dry_run", ls_ctl_common.dry_run));
    }
    return code;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};

    if (voters.count + replicas.count == 0) {
        return ls_ctl_fail(LS_CTL_USAGE, "Name a node with --voter or --replica");
    }
    ls_ctl_cluster_open(&c);
    return c.nodes[0]->mysql != NULL
               ? change_roles(&c)
               : ls_ctl_fail(LS_CTL_FAILED, "%s: %s", c.nodes[0]->name, c.nodes[0]->error);
}

static const struct ls_ctl_option options[] = {
    {"voter", "NODE", "A replica to promote.", .list = &voters},
    {"replica", "NODE", "A voter to demote.", .list = &replicas},
    {0},
};

const struct ls_ctl_command ls_ctl_role_command = {
    .name = "role",
    .summary = "Make a replica a voter, or a voter a replica",
    .description =
        "This needs no restart and no SST. `NODE` is a member's name or UUID. If you give both "
        "options, the nodes exchange their roles, and the replica gets its vote first:\n\n"
        "    lockstepctl role --voter db4 --replica db3\n\n"
        "The cluster records the new roles, so you need not change `node.role` in the option "
        "files. A replica can become a voter only if it is `Synced` and has caught up. At least "
        "one `Synced` voter must remain. The account needs `SUPER`. If the command is interrupted, "
        "repeat it.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
