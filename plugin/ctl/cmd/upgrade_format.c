/* lockstepctl upgrade-format: raises the cluster format, the last step of an upgrade. */
#include "gcomm/core/config.h"
#include "gcomm/core/engine_policy.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/check.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/privileges.h"
#include "plugin/ctl/schema/other_engines.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define RAISE_US 10000000 /* the provider itself waits up to 5 s for the cluster */

static bool fix_schema;
static const char *other_engines;

static const struct ls_ctl_option options[] = {
    {"fix-schema", NULL, "First convert those tables to InnoDB.", .flag = &fix_schema},
    {"other-engines", "VALUE",
     "First set `cluster.other_engines`. Only `keep` leaves those tables writable.",
     .text = &other_engines},
    {0}};

/* What is done before the raise, so that no application meets a refusal by surprise. */
struct engines_plan {
    json_t *tables;    /* to convert; may be NULL */
    const char *value; /* to set; may be NULL */
};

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

static void print_tables(const json_t *tables)
{
    struct ls_ctl_table *t = ls_ctl_table_new("TABLE|ENGINE");

    LS_EACH_JSON (table, tables) {
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", ls_ctl_json_get(table, "name"));
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", ls_ctl_json_get(table, "engine"));
    }
    ls_ctl_blank_line();
    ls_ctl_table_print(t);
    ls_ctl_blank_line();
}

static enum ls_ctl_exit plan_engines(struct ls_ctl_node *n, struct engines_plan *plan)
{
    enum ls_ctl_exit code = LS_CTL_OK;

    plan->value = other_engines;
    if (strstr(ls_ctl_status(n, "lockstep_format_enables"), LS_REFUSED_ENGINES_TEXT) == NULL &&
        other_engines == NULL && !fix_schema) {
        return LS_CTL_OK;
    }
    if (plan->value == NULL && ls_ctl_status_is(n, "lockstep_other_engines", "convert")) {
        plan->value = "convert"; /* cluster.transparent implies it only below the new format */
    }
    if (plan->value != NULL) {
        ls_ctl_say(LS_CTL_PLAIN, "cluster.other_engines will be %s.", plan->value);
    } else {
        ls_ctl_say(LS_CTL_PLAIN, "A new MyISAM, Aria or MEMORY table will be refused. If an "
                                 "application creates such tables, give --other-engines=convert.");
    }
    if (other_engines == NULL && !ls_ctl_has_privilege(n, "SELECT", NULL) &&
        !ls_ctl_has_privilege(n, "REFERENCES", NULL)) {
        return ls_ctl_fail(LS_CTL_FAILED, "This account cannot see all tables. Use the admin "
                                          "login, or give --other-engines");
    }
    json_auto_t *tables = ls_other_engines_find(n);
    if (tables == NULL) {
        return ls_ctl_fail(LS_CTL_FAILED, "Cannot list the tables of %s: %s", n->name, n->error);
    }
    if (json_array_size(tables) > 0) {
        print_tables(tables);
        if (fix_schema || (other_engines == NULL && ls_other_engines_ask(tables, &code))) {
            plan->tables = json_incref(tables);
        }
    }
    return code;
}

static enum ls_ctl_exit prepare_engines(struct ls_ctl_node *n, const json_t *tables,
                                        const char *value)
{
    const enum ls_ctl_exit code = ls_other_engines_convert(n, tables, "The format was not raised");

    if (code == LS_CTL_OK && value != NULL &&
        !ls_ctl_request(n, LS_OTHER_ENGINES_OPTION, value, RAISE_US)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s: cannot set %s: %s. The format was not raised",
                           n->name, LS_OTHER_ENGINES_OPTION, n->error);
    }
    return code;
}

/* Such a node would not start again. One that cannot be asked has the warning in its error log. */
static enum ls_ctl_exit check_log_keys(void)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};

    (void)ls_ctl_cluster_open(&c);
    LS_EACH_NODE (n, &c) {
        if (n->mysql != NULL && ls_doctor_lacks_log_key(n)) {
            return ls_ctl_fail(LS_CTL_REFUSED,
                               "%s can encrypt tables, but its write-set log has no key, and it "
                               "would not start in the new format. Set log.key_file or "
                               "log.encrypt=no there, also in its option file",
                               n->name);
        }
    }
    return LS_CTL_OK;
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
    LS_TRY(check_log_keys());
    ls_ctl_say(LS_CTL_PLAIN, "The cluster format is %s. Format %" PRId64 " enables %s.",
               ls_ctl_status(n, "lockstep_format"), format,
               ls_ctl_status(n, "lockstep_format_enables"));
    if (ls_ctl_status_is(n, "lockstep_transparent", "OFF")) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "It also turns cluster.transparent on, unless you have chosen 'no' or a server "
                   "lacks the patches. To keep it off, first run 'lockstepctl set "
                   "cluster.transparent=no' while the nodes run this release.");
    }
    struct engines_plan plan = {};
    code = plan_engines(n, &plan);
    json_auto_t *tables = plan.tables;
    if (code != LS_CTL_OK) {
        return code;
    }
    ls_ctl_say(LS_CTL_WARN, "This cannot be undone: an older release can no longer join, also on "
                            "nodes that are stopped now.");
    if (!ls_ctl_confirm(&code, "Raise the cluster format to %" PRId64 "?", format)) {
        return code;
    }
    code = prepare_engines(n, tables, plan.value);
    if (code != LS_CTL_OK) {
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
    if (ls_other_engines_check_option(other_engines) != LS_CTL_OK) {
        return LS_CTL_USAGE;
    }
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
    .description =
        "Takes the newest that the node supports, and refuses if a member is too old or not "
        "connected. A missing node gets a warning. It needs `SUPER`, and cannot be undone.\n\n"
        "From format 10 on, writes to tables outside InnoDB are refused. The command lists such "
        "tables and asks whether to convert them; with `--yes` it refuses unless one of the "
        "options answers that. A cluster that converts new tables goes on doing so.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
