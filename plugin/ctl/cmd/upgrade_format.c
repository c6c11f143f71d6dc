/* lockstepctl upgrade-format: raises the cluster format, the last step of an upgrade. */
#include "gcomm/core/config.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/members.h"

#include <inttypes.h>
#include <stdio.h>

constexpr int64_t RAISE_US = 10'000'000; /* the provider itself waits up to 5 s for the cluster */

static void print_members(const struct ls_ctl_node *n)
{
    struct ls_ctl_table *t = ls_ctl_table_new("NODE|VERSION|>SUPPORTS");
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);

    LS_EACH_MEMBER (m, &members) {
        const char *version = m->version;
        int64_t supported = ls_ctl_json_number(m->row, "format_supported", 0);

        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", m->name);
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", version[0] != '\0' ? version : "-");
        if (supported > 0) {
            ls_ctl_cell(t, LS_CTL_PLAIN, "%" PRId64, supported);
        } else {
            ls_ctl_cell(t, LS_CTL_WARN, "-");
        }
    }
    ls_ctl_table_print(t);
    ls_ctl_blank_line();
}

static enum ls_ctl_exit check_node(const struct ls_ctl_node *n)
{
    if (n->provider != LS_CTL_LOCKSTEP) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s does not run Lockstep", n->name);
    }
    if (ls_ctl_status(n, "lockstep_version")[0] == '\0') {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "%s has no status plugin. Run INSTALL SONAME 'lockstep_status'",
                           n->name);
    }
    int64_t supported = ls_ctl_status_number(n, "lockstep_format_supported", 0);
    if (supported < LS_RECORD_FORMAT) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "%s cannot raise the format: its release supports only format %" PRId64
                           ", and the newest is %d. Upgrade and restart every node first",
                           n->name, supported, LS_RECORD_FORMAT);
    }
    if (!ls_ctl_has_quorum(n)) {
        return ls_ctl_fail(LS_CTL_REFUSED, "%s has no quorum. See 'lockstepctl status'", n->name);
    }
    return LS_CTL_OK;
}

/* Adds their names to `unchecked`. They are no obstacle: an entry of wsrep_cluster_address may
 * belong to a node that is gone for good. */
static void warn_of_absent(struct ls_ctl_node *n, json_t *unchecked)
{
    json_auto_t *absent = ls_ctl_absent(&(struct ls_ctl_cluster){.nodes = &n, .count = 1}, true);

    LS_EACH_JSON (node, absent) {
        ls_ctl_warn("%s is missing, so its release is not checked. Once the format is raised, it "
                    "must be upgraded to join",
                    ls_ctl_json_get(node, "name"));
        json_array_append(unchecked, json_object_get(node, "name"));
    }
}

static enum ls_ctl_exit raise_to(struct ls_ctl_node *n, int64_t format, json_t *unchecked)
{
    const char *obstacle = ls_ctl_status(n, "lockstep_format_obstacle");
    enum ls_ctl_exit code;
    char value[24];

    print_members(n);
    warn_of_absent(n, unchecked);
    if (obstacle[0] != '\0') {
        return ls_ctl_fail(
            LS_CTL_REFUSED,
            "The format cannot be raised: %s. Every member, arbitrators too, must be "
            "connected and run a release that supports it",
            obstacle);
    }
    ls_ctl_say(LS_CTL_PLAIN, "The cluster format is %s. Format %" PRId64 " enables %s.",
               ls_ctl_status(n, "lockstep_format"), format,
               ls_ctl_status(n, "lockstep_format_enables"));
    ls_ctl_say(LS_CTL_WARN, "This cannot be undone: an older release can no longer join, also on "
                            "nodes that are stopped now.");
    if (!ls_ctl_confirm(&code, "Raise the cluster format to %" PRId64 "?", format)) {
        return code;
    }
    snprintf(value, sizeof(value), "%" PRId64, format);
    n->timeout_us += RAISE_US;
    if (!ls_ctl_set_provider_option(n, "cluster.raise_format", value) || !ls_ctl_refresh(n)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s: %s%s", n->name, n->error,
                           ls_ctl_provider_refused(n) ? ". Its error log says why" : "");
    }
    if (ls_ctl_status_number(n, "lockstep_format", 0) < format) {
        return ls_ctl_fail(LS_CTL_FAILED, "The format is still %s. See the error log of %s",
                           ls_ctl_status(n, "lockstep_format"), n->name);
    }
    ls_ctl_say(LS_CTL_GOOD, "The cluster format is %" PRId64 ".", format);
    return LS_CTL_OK;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_open_first();
    enum ls_ctl_exit code = n != NULL ? check_node(n) : LS_CTL_FAILED;
    json_auto_t *unchecked = json_array();

    if (code == LS_CTL_OK) {
        int64_t before = ls_ctl_status_number(n, "lockstep_format", 0);
        int64_t newest = ls_ctl_status_number(n, "lockstep_format_supported", 0);

        if (before < newest) {
            code = raise_to(n, newest, unchecked);
        } else {
            ls_ctl_say(LS_CTL_GOOD, "The cluster format is already %" PRId64 ", the newest.",
                       before);
        }
        if (code == LS_CTL_OK) {
            int64_t now = ls_ctl_status_number(n, "lockstep_format", 0);

            ls_ctl_print_json(json_pack("{s:I, s:I, s:b, s:O}", "format", (json_int_t)now,
                                        "supported", (json_int_t)newest, "raised", now > before,
                                        "unchecked", unchecked));
        }
    }
    return code;
}

const struct ls_ctl_command ls_ctl_upgrade_format_command = {
    .name = "upgrade-format",
    .summary = "Raise the cluster format after an upgrade",
    .description = "Run it on any node, when all nodes and arbitrators are upgraded. The cluster "
                   "then uses the newest format that this node supports. You cannot undo that, and "
                   "the former release can no longer join.\n\n"
                   "The command refuses if a member's release is too old, or if a member is not "
                   "connected. It warns about a missing node. The account needs `SUPER`.",
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
