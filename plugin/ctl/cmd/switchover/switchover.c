/* lockstepctl switchover: names the preferred writer, and waits until it leads (rule 54). */
#include "gcomm/core/config.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/cmd/switchover/site.h"
#include "wsrep/os/clock.h"

#include <mysqld_error.h>
#include <string.h>
#include <strings.h>

#define POLL_US 50000
#define REQUEST_US 10000000 /* the provider itself waits up to 5 s for the cluster */
#define REPORT_US 3000000   /* members report once a second whether they are drained */
#define CLAIM_US 500000     /* a new leader answers on /writer after half of this */

static bool any;
static const char *site;
static int64_t timeout_us = 30000000;

static const struct ls_ctl_option options[] = {
    {"any", NULL, "In place of `NODE`: let the cluster choose the writer again.", .flag = &any},
    {"site", "NAME", "In place of `NODE`: move the votes to this standby site.", .text = &site},
    {"timeout", "TIME", "How long to wait for the writer to move. Default: 30 s.",
     .duration_us = &timeout_us},
    {0}};

static bool field_is(const json_t *member, const char *key, const char *value)
{
    return strcmp(ls_ctl_json_get(member, key), value) == 0;
}

/* For json_decref(); NULL if no member has this value. */
static json_t *member_with(const struct ls_ctl_node *n, const char *key, const char *value)
{
    json_auto_t *members = ls_ctl_members(n);
    json_t *m, *found = NULL;
    size_t i;

    json_array_foreach(members, i, m)
    {
        found = strcasecmp(ls_ctl_json_get(m, key), value) == 0 &&
                        (found == NULL || field_is(m, key, value))
                    ? m
                    : found;
    }
    json_incref(found);
    return found;
}

static size_t count_namesakes(const struct ls_ctl_node *n, const json_t *target)
{
    json_auto_t *members = ls_ctl_members(n);
    json_t *m;
    size_t i, count = 0;

    json_array_foreach(members, i, m)
    {
        count += field_is(m, "name", ls_ctl_json_get(target, "name"));
    }
    return count;
}

/* NULL if the member could be the writer now. */
static const char *why_unfit(const json_t *m)
{
    return ls_ctl_member_is_arbitrator(m)           ? "is an arbitrator"
           : field_is(m, "role", "replica")         ? "is a replica"
           : ls_ctl_member_is(m, "stale")           ? "does not answer"
           : !field_is(m, "state", "Synced")        ? "is not Synced"
           : field_is(m, "role", "learner")         ? "does not vote yet"
           : ls_ctl_json_number(m, "weight", 1) < 1 ? "has pc.weight=0, so it never leads"
           : ls_ctl_member_is(m, "drained")         ? "is drained. Run 'lockstepctl undrain' there"
                                                    : NULL;
}

/* NULL after printing why not. The node may have been undrained a moment ago. */
static json_t *find_target(struct ls_ctl_node *n, const char *name, enum ls_ctl_exit *code)
{
    struct ls_wait wait = ls_wait_begin(REPORT_US, POLL_US);
    json_t *m = NULL;

    do {
        json_decref(m);
        m = member_with(n, "name", name);
    } while (ls_ctl_member_is(m, "drained") && ls_wait_for_node(&wait, n));
    if (m == NULL) {
        *code =
            ls_ctl_fail(LS_CTL_REFUSED, "No member is named '%s'. See 'lockstepctl status'", name);
    } else if (count_namesakes(n, m) > 1) {
        *code =
            ls_ctl_fail(LS_CTL_REFUSED,
                        "Several members are named %s. Give each its own wsrep_node_name", name);
    } else if (why_unfit(m) != NULL) {
        *code = ls_ctl_fail(LS_CTL_REFUSED, "%s cannot be the writer: it %s", name, why_unfit(m));
    } else {
        return m;
    }
    json_decref(m);
    return NULL;
}

static enum ls_ctl_exit check_node(const struct ls_ctl_node *n)
{
    if (n->provider != LS_CTL_LOCKSTEP || ls_ctl_status(n, "lockstep_version")[0] == '\0') {
        return ls_ctl_fail(LS_CTL_FAILED, "%s does not run Lockstep with its status plugin",
                           n->name);
    }
    if (!ls_ctl_has_quorum(n)) {
        return ls_ctl_fail(LS_CTL_REFUSED, "%s has no quorum. See 'lockstepctl status'", n->name);
    }
    if (ls_ctl_status_number(n, "lockstep_format", 0) < LS_FORMAT_PLAN) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "A switchover needs cluster format %d. Upgrade all nodes, and run "
                           "'lockstepctl upgrade-format'",
                           LS_FORMAT_PLAN);
    }
    return LS_CTL_OK;
}

static enum ls_ctl_exit prefer(struct ls_ctl_node *n, const char *uuid)
{
    return ls_ctl_set_provider_option(n, "cluster.writer", uuid)
               ? LS_CTL_OK
               : ls_ctl_fail(LS_CTL_FAILED, "%s: %s%s", n->name, n->error,
                             n->error_number == ER_WRONG_ARGUMENTS ||
                                     n->error_number == ER_WRONG_VALUE_FOR_VAR
                                 ? ". Its error log says why"
                                 : "");
}

/* A node that takes no writes transfers leadership again, so it must lead for a while. */
static enum ls_ctl_exit await_writer(struct ls_ctl_node *n, const char *name)
{
    struct ls_wait wait = ls_wait_begin(timeout_us, POLL_US);
    int64_t since = 0;

    while (ls_wait_for_node(&wait, n)) {
        json_auto_t *m = member_with(n, "name", name);
        bool leads = field_is(m, "role", "leader") && why_unfit(m) == NULL;
        bool preferred = m == NULL || ls_ctl_member_is(m, "preferred_writer");

        if (!preferred) {
            return ls_ctl_fail(LS_CTL_PROBLEM, "A later switchover has overruled this one");
        }
        since = !leads ? 0 : since != 0 ? since : ls_clock_us();
        if (leads && ls_clock_us() - since >= CLAIM_US) {
            return LS_CTL_OK;
        }
        wait.limit_us = leads ? LS_WAIT_FOREVER : timeout_us;
    }
    if (wait.end == LS_E_INTERRUPTED) {
        return ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. %s stays the preferred writer", name);
    }
    if (wait.end == LS_E_CLOSED) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s is the preferred writer, but %s: %s", name, n->name,
                           n->error);
    }
    return ls_ctl_fail(LS_CTL_PROBLEM,
                       "%s is the preferred writer, but does not lead yet: it may be read-only or "
                       "lag behind. It takes over as soon as it can. 'lockstepctl switchover "
                       "--any' takes the preference back",
                       name);
}

static enum ls_ctl_exit switch_to(struct ls_ctl_node *n, const char *wanted)
{
    enum ls_ctl_exit code = LS_CTL_OK;
    json_auto_t *target = find_target(n, wanted, &code);
    const char *name = ls_ctl_json_get(target, "name");
    LS_AUTO char *old = ls_ctl_format("%s", ls_ctl_status(n, "lockstep_leader"));

    if (target != NULL && ls_ctl_common.dry_run) {
        ls_ctl_say(LS_CTL_PLAIN, "Would make %s the writer. Now %s is.", name, old);
    } else if (target != NULL) {
        code = prefer(n, ls_ctl_json_get(target, "uuid"));
        code = code != LS_CTL_OK ? code : await_writer(n, name);
    }
    if (code == LS_CTL_OK && !ls_ctl_common.dry_run) {
        ls_ctl_say(LS_CTL_GOOD, "%s is the writer, and will be whenever it can serve.", name);
        if (strcmp(old, name) != 0) {
            ls_ctl_say(LS_CTL_PLAIN, "Sessions that are open on %s go on there until they end.",
                       old);
        }
    }
    if (code == LS_CTL_OK) {
        ls_ctl_print_json(json_pack("{s:o, s:o, s:b}", "writer", ls_ctl_json_text(name), "previous",
                                    ls_ctl_json_text(old), "dry_run", ls_ctl_common.dry_run));
    }
    return code;
}

static enum ls_ctl_exit prefer_none(struct ls_ctl_node *n)
{
    enum ls_ctl_exit code = ls_ctl_common.dry_run ? LS_CTL_OK : prefer(n, "any");

    if (code == LS_CTL_OK) {
        ls_ctl_say(LS_CTL_GOOD, "The cluster %s the writer. Now it is %s.",
                   ls_ctl_common.dry_run ? "would choose" : "chooses",
                   ls_ctl_status(n, "lockstep_leader"));
        ls_ctl_print_json(json_pack("{s:n, s:o, s:b}", "writer", "previous",
                                    ls_ctl_json_text(ls_ctl_status(n, "lockstep_leader")),
                                    "dry_run", ls_ctl_common.dry_run));
    }
    return code;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    if (arguments->count + any + (site != NULL) != 1) {
        return ls_ctl_fail(LS_CTL_USAGE, "Give either the name of a node, --any or --site");
    }
    if (site != NULL) {
        return ls_ctl_switch_site(site, timeout_us);
    }
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_open_first();
    enum ls_ctl_exit code = n != NULL ? check_node(n) : LS_CTL_FAILED;

    if (code == LS_CTL_OK) {
        n->timeout_us += REQUEST_US;
        code = any ? prefer_none(n) : switch_to(n, arguments->items[0]);
    }
    return code;
}

const struct ls_ctl_command ls_ctl_switchover_command = {
    .name = "switchover",
    .arguments = "[NODE]",
    .max_arguments = 1,
    .summary = "Make a node the writer, or another site the primary one",
    .description =
        "Moves `/writer` to the node of this name, and returns when that has happened. Run it on "
        "any node. The cluster remembers the name: another node is the writer only while this one "
        "is away, drained, read-only or not `Synced`. That lasts until the next switchover, or "
        "until the node is removed.\n\n"
        "With `--site`, the replicas of that site become the voters, and the voters become "
        "replicas. It shows the roles, "
        "and asks. No commit is lost, and an interrupted switchover is finished by repeating it. "
        "It refuses unless more than half of that "
        "site is `Synced` and less than a second behind. The JSON has `site`, `writer`, `moved` "
        "and `dry_run`.\n\n"
        "Only `--site` asks. The command needs cluster format 5 and the `SUPER` privilege. The "
        "exit code is 1 "
        "if the writer has not moved in time.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
