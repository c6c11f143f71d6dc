/* lockstepctl switchover: names the preferred writer, and waits until it is the writer (rule 54).
 */
#include "gcomm/core/config.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/clients.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/cmd/switchover/site.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

constexpr int64_t POLL_US = 50'000;
constexpr int64_t REQUEST_US = 10'000'000; /* the provider itself waits up to 5 s for the cluster */
constexpr int64_t REPORT_US = 3'000'000; /* members report once a second whether they are drained */
constexpr int64_t NEW_WRITER_US = 500'000; /* a new writer answers on /writer after half of this */

static bool any;
static const char *site;
static int64_t timeout_us = 30000000;

static const struct ls_ctl_option options[] = {
    {"any", NULL, "Let the cluster choose the writer again.", .flag = &any},
    {"site", "NAME", "Move the votes to this standby site.", .text = &site},
    {"timeout", "TIME", "How long the move may take. Default: 30 s.", .duration_us = &timeout_us},
    {0}};

/* Prefers the name in its exact case. NULL if there is none. */
static const struct ls_ctl_member *member_named(const struct ls_ctl_members *all, const char *name)
{
    const struct ls_ctl_member *found = NULL;

    LS_EACH_MEMBER (m, all) {
        if (found == NULL ? strcasecmp(m->name, name) == 0 : strcmp(m->name, name) == 0) {
            found = m;
        }
    }
    return found;
}

/* NULL if the member could be the writer now. */
static const char *why_unfit(const struct ls_ctl_member *m)
{
    return m->arbitrator               ? "is an arbitrator"
           : m->role == LS_CTL_REPLICA ? "is a replica"
           : m->stale                  ? "does not answer"
           : m->state != LS_CTL_SYNCED ? "is not Synced"
           : m->role == LS_CTL_LEARNER ? "does not vote yet"
           : m->weight < 1             ? "has pc.weight=0, so it never leads"
           : m->drained                ? "is drained. Run 'lockstepctl undrain' there"
                                       : NULL;
}

/* The node may have been undrained a moment ago. */
static void await_undrained(struct ls_ctl_node *n, const char *name, struct ls_ctl_members *all)
{
    struct ls_wait wait = ls_wait_begin(REPORT_US, POLL_US);
    const struct ls_ctl_member *m;

    do {
        ls_ctl_members_free(all);
        *all = ls_ctl_members_of(n);
        m = member_named(all, name);
    } while (m != NULL && m->drained && ls_wait_for_node(&wait, n));
}

static enum ls_ctl_exit check_target(const struct ls_ctl_members *all,
                                     const struct ls_ctl_member *target, const char *name)
{
    LS_EACH_MEMBER (m, all) {
        if (m != target && strcmp(m->name, target->name) == 0) {
            return ls_ctl_fail(LS_CTL_REFUSED,
                               "Several members are named %s. Give each its own wsrep_node_name",
                               name);
        }
    }
    return why_unfit(target) == NULL ? LS_CTL_OK
                                     : ls_ctl_fail(LS_CTL_REFUSED, "%s cannot be the writer: it %s",
                                                   name, why_unfit(target));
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
    return LS_CTL_OK;
}

static enum ls_ctl_exit prefer(struct ls_ctl_node *n, const char *uuid)
{
    return ls_ctl_set_provider_option(n, "cluster.writer", uuid)
               ? LS_CTL_OK
               : ls_ctl_fail(LS_CTL_FAILED, "%s: %s%s", n->name, n->error,
                             ls_ctl_provider_refused(n) ? ". Its error log says why" : "");
}

/* A node that takes no writes gives the role up again, so it must keep it for a while. */
static enum ls_ctl_exit await_writer(struct ls_ctl_node *n, const char *name)
{
    struct ls_wait wait = ls_wait_begin(timeout_us, POLL_US);
    int64_t since = 0;

    while (ls_wait_for_node(&wait, n)) {
        LS_AUTO_MEMBERS all = ls_ctl_members_of(n);
        const struct ls_ctl_member *m = member_named(&all, name);
        bool writes = m != NULL && strcmp(name, ls_ctl_writer_name(n)) == 0 && why_unfit(m) == NULL;
        bool preferred = m == NULL || m->preferred_writer;

        if (!preferred) {
            return ls_ctl_fail(LS_CTL_PROBLEM, "A later switchover has overruled this one");
        }
        since = !writes ? 0 : since != 0 ? since : ls_clock_us();
        if (writes && ls_clock_us() - since >= NEW_WRITER_US) {
            return LS_CTL_OK;
        }
        wait.limit_us = writes ? LS_WAIT_FOREVER : timeout_us;
    }
    if (wait.end == LS_E_INTERRUPTED) {
        return ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. %s stays the preferred writer", name);
    }
    if (wait.end == LS_E_CLOSED) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s is the preferred writer, but %s: %s", name, n->name,
                           n->error);
    }
    return ls_ctl_fail(
        LS_CTL_PROBLEM,
        "%s is the preferred writer, but has not taken over yet: it may be read-only, "
        "lag behind, or not be checked by the proxy. It takes over as soon as it can. "
        "'lockstepctl switchover --any' takes the preference back",
        name);
}

/* Returns the number of closed connections. A failure is no reason to fail, since the writer has
 * moved and a proxy closes them anyway. */
static int64_t hand_over_clients(struct ls_ctl_node *n, const struct ls_ctl_member *former)
{
    LS_AUTO_NODE struct ls_ctl_node *other = former->self ? NULL : ls_ctl_node_new(former->address);
    struct ls_ctl_node *on = other != NULL ? other : n;
    int64_t closed = 0, busy = 0;

    if ((other != NULL && !ls_ctl_connect(other)) || !ls_clients_hand_over(on, &closed, &busy)) {
        ls_ctl_warn("The proxy closes its connections to %s within seconds, also in a transaction, "
                    "because this command cannot: %s",
                    former->name, on->error);
    }
    if (busy > 0) {
        ls_ctl_warn("Of a proxy's connections to %s, %" PRId64 " stayed busy. The proxy lets DDL "
                    "and commits end, and then closes them, also in a transaction",
                    former->name, busy);
    }
    if (closed > 0) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "Closed %" PRId64 " connection%s of a proxy to %s, between "
                   "transactions.",
                   closed, closed == 1 ? "" : "s", former->name);
    }
    return closed;
}

static enum ls_ctl_exit switch_to(struct ls_ctl_node *n, const char *wanted)
{
    LS_AUTO_MEMBERS all = {};

    await_undrained(n, wanted, &all);
    const struct ls_ctl_member *target = member_named(&all, wanted);
    if (target == NULL) {
        return ls_ctl_fail(LS_CTL_REFUSED, "No member is named '%s'. See 'lockstepctl status'",
                           wanted);
    }
    enum ls_ctl_exit code = check_target(&all, target, wanted);
    const char *name = target->name;
    LS_AUTO char *old = ls_ctl_format("%s", ls_ctl_writer_name(n));
    const struct ls_ctl_member *former = member_named(&all, old);
    int64_t closed = 0;

    if (code == LS_CTL_OK && ls_ctl_common.dry_run) {
        ls_ctl_say(LS_CTL_PLAIN, "Would make %s the writer. Now %s is.", name, old);
    } else if (code == LS_CTL_OK) {
        code = prefer(n, target->uuid);
        code = code != LS_CTL_OK ? code : await_writer(n, name);
    }
    if (code == LS_CTL_OK && !ls_ctl_common.dry_run) {
        ls_ctl_say(LS_CTL_GOOD, "%s is the writer, and will be whenever it can serve.", name);
        if (former != NULL && former != target && ls_ctl_json_true(former->row, "proxy_checked")) {
            closed = hand_over_clients(n, former);
        }
    }
    if (code == LS_CTL_OK) {
        ls_ctl_print_json(json_pack("{s:o, s:o, s:I, s:b}", "writer", ls_ctl_json_text(name),
                                    "previous", ls_ctl_json_text(old), "closed", (json_int_t)closed,
                                    "dry_run", ls_ctl_common.dry_run));
    }
    return code;
}

static enum ls_ctl_exit prefer_none(struct ls_ctl_node *n)
{
    enum ls_ctl_exit code = ls_ctl_common.dry_run ? LS_CTL_OK : prefer(n, "any");

    if (code == LS_CTL_OK) {
        ls_ctl_say(LS_CTL_GOOD, "The cluster %s the writer. Now it is %s.",
                   ls_ctl_common.dry_run ? "would choose" : "chooses", ls_ctl_writer_name(n));
        ls_ctl_print_json(json_pack("{s:n, s:o, s:b}", "writer", "previous",
                                    ls_ctl_json_text(ls_ctl_writer_name(n)), "dry_run",
                                    ls_ctl_common.dry_run));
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
        "The writer is the node to which the load balancer sends all writes. Run the command on "
        "any node, with an account that has `SUPER`. It returns when NODE answers the health check "
        "`/writer`. From then on, NODE is the writer whenever it is running, `Synced`, not drained "
        "and not read-only. That lasts until the next switchover, or until you remove NODE.\n\n"
        "The command then closes the connections that reached the former writer through a proxy's "
        "write port, each between two transactions. Direct clients on the proxy's machine count as "
        "such connections. For this the account needs `PROCESS` and `CONNECTION ADMIN` on the "
        "former writer. The proxy cuts a transaction that is still open 5 s after the move. To "
        "give transactions more time, run `drain` on the writer instead.\n\n"
        "With `--site`, the replicas of that site become the voters, and the voters become "
        "replicas. No commit is lost. The command asks first, and refuses unless more than half of "
        "that site's nodes are `Synced` and less than a second behind. If it is interrupted, "
        "repeat it.\n\n"
        "The JSON has `site`, `writer`, `moved` and `dry_run`.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
