/* lockstepctl set: changes a setting for all nodes and for good (store.h), or gives an action or a
 * provider option to running nodes. */
#include "gcomm/core/config.h"
#include "gcomm/options/option_table.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/shared_settings.h"
#include "plugin/ctl/cmd/set/report.h"
#include "plugin/ctl/cmd/set/request.h"
#include "plugin/ctl/cmd/set/store.h"
#include "plugin/ctl/host/service.h"
#include "plugin/settings/rules.h"
#include "wsrep/base/text.h"

#include <string.h>

#define OR_TEMPORARY ". To change it only until the node restarts, add --temporary"

/* ---- running nodes ---- */

/* Gives provider options and actions to running nodes, which forget them at their restart. MariaDB
 * 10.11 takes provider options only in wsrep_provider_options, and MariaDB 11 only in a typed
 * variable each. */

constexpr int64_t ACTION_US = 10'000'000; /* an action may wait 5 s for the cluster */

/* The provider parses the value again. For free(). */
static char *escape(const char *value)
{
    struct ls_ctl_buf out = {};

    ls_ctl_buf_add(&out, "%s", "");
    for (; *value != '\0'; value++) {
        ls_ctl_buf_add(&out, "%s%c", strchr(";=\\", *value) != NULL ? "\\" : "", *value);
    }
    return out.text;
}

static enum ls_ctl_exit set_on(struct ls_ctl_node *n, const struct ls_set_request *r,
                               json_t *changed)
{
    n->timeout_us += n->timeout_us > 0 ? ACTION_US : 0;
    for (size_t i = 0; i < r->count; i++) {
        const struct ls_set_pair *pair = &r->pairs[i];
        LS_AUTO char *value = escape(pair->value);
        bool ok = ls_ctl_set_provider_option(n, pair->name, value);
        bool by_provider = ls_ctl_provider_refused(n);

        if (!ok) {
            return ls_ctl_fail(LS_CTL_FAILED, "%s has not set %s: %s%s", n->name, pair->name,
                               n->error, by_provider ? ". Its error log says why" : "");
        }
        ls_ctl_say(LS_CTL_GOOD, "%s: %s = %s", n->name, pair->name, pair->value);
        json_array_append_new(changed, json_pack("{s:o, s:s, s:o}", "node",
                                                 ls_ctl_json_text(n->name), "option", pair->name,
                                                 "value", ls_ctl_json_text(pair->value)));
    }
    return LS_CTL_OK;
}

static bool has_setting(const struct ls_set_request *r)
{
    bool found = false;

    for (size_t i = 0; i < r->count; i++) {
        found = found || (ls_provider_option_find(r->pairs[i].name)->flags & LS_OPT_TRIGGER) == 0;
    }
    return found;
}

static enum ls_ctl_exit running_on(struct ls_ctl_node **nodes, size_t count,
                                   const struct ls_set_request *r)
{
    enum ls_ctl_exit code = LS_CTL_OK;

    for (size_t i = 0; i < count; i++) {
        if (nodes[i]->provider == LS_CTL_NO_PROVIDER) {
            return ls_ctl_fail(LS_CTL_FAILED, "%s has no wsrep provider", nodes[i]->name);
        }
    }
    json_t *changed = json_array();
    for (size_t i = 0; i < count && code == LS_CTL_OK; i++) {
        code = set_on(nodes[i], r, changed);
    }
    if (code != LS_CTL_OK) {
        json_decref(changed);
        return code;
    }
    if (has_setting(r)) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "This setting lasts until the node restarts. To keep it, add it to "
                   "wsrep_provider_options in the option file.");
    }
    ls_ctl_print_json(json_pack("{s:o}", "changed", changed));
    return LS_CTL_OK;
}

/* ---- the command ---- */

static bool all, temporary, list, reset, start_options;

static const struct ls_ctl_option options[] = {
    {"list", NULL, "Show the shared settings, and where one is not in force.", .flag = &list},
    {"reset", NULL, "Return the named settings to the values of each node's option files.",
     .flag = &reset},
    {"temporary", NULL, "Change provider options only on this node, until it restarts.",
     .flag = &temporary},
    {"all", NULL,
     "Apply a setting that is not shared to every data node, but only if all of them answer.",
     .flag = &all},
    {"start-options", NULL,
     "For a start script: print the shared settings, one server option a line. "
     "The argument may name the data directory.",
     .flag = &start_options},
    {0}};

static void warn_of_missing(const struct ls_ctl_cluster *c)
{
    json_auto_t *missing = ls_ctl_missing(c);

    LS_EACH_JSON (row, missing) {
        ls_ctl_warn("%s is missing from the cluster, and is not changed",
                    ls_ctl_json_get(row, "name"));
    }
}

static enum ls_ctl_exit set_everywhere(const struct ls_set_request *r, bool may_share)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};

    for (size_t i = 0; i < r->count; i++) {
        if (strcmp(r->pairs[i].name, "pc.bootstrap") == 0) {
            return ls_ctl_fail(LS_CTL_USAGE, "Nothing was changed: pc.bootstrap is for one node. "
                                             "'lockstepctl recover' chooses it");
        }
    }
    (void)ls_ctl_cluster_open(&c); /* the nodes have the errors */
    if (ls_ctl_cluster_warn(&c) > 0) {
        return ls_ctl_fail(LS_CTL_FAILED, "Nothing was changed: not all nodes answer");
    }
    if (!c.listed && !ls_ctl_has_quorum(c.nodes[0])) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "Nothing was changed: %s has no quorum, so it does not know all nodes. "
                           "Name them with --node",
                           c.nodes[0]->name);
    }
    LS_AUTO char *obstacle = ls_ctl_shared_obstacle(&c);
    if (may_share && !c.listed && obstacle == NULL) {
        return ls_set_store(&c, r);
    }
    warn_of_missing(&c);
    return running_on(c.nodes, c.count, r);
}

static enum ls_ctl_exit set_running(const struct ls_set_request *r, bool may_share)
{
    struct ls_error err;

    if (ls_set_request_check_running(r, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_USAGE, "Nothing was changed: %s", err.text);
    }
    if (all) {
        return set_everywhere(r, may_share);
    }
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_open_first();
    return n != NULL ? running_on(&n, 1, r) : LS_CTL_FAILED;
}

/* Only a server knows whether an unlisted name is a misspelt one. */
static enum ls_ctl_exit refuse(const char *name, const char *reason, const char *advice)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();
    const char *nearest = NULL, *known;
    json_t *value;

    if (ls_shared_is_option(name) ||
        ls_shared_kind_of(ls_shared_stored_name(name)) != LS_SHARED_UNLISTED ||
        !ls_ctl_connect(n) || json_object_get(n->variables, name) != NULL) {
        return ls_ctl_fail(LS_CTL_REFUSED, "Nothing was changed: %s%s", reason, advice);
    }
    json_object_foreach(n->variables, known, value)
    {
        nearest = ls_text_nearer(name, nearest, known);
    }
    return ls_ctl_fail(LS_CTL_USAGE, "Nothing was changed: %s has no variable %s%s%s", n->name,
                       name, nearest != NULL ? ". The nearest name is " : "",
                       nearest != NULL ? nearest : "");
}

static enum ls_ctl_exit open_cluster(struct ls_ctl_cluster *c)
{
    if (ls_ctl_cluster_open(c)) {
        return LS_CTL_OK;
    }
    (void)ls_ctl_cluster_warn(c);
    return LS_CTL_FAILED;
}

static enum ls_ctl_exit change(const struct ls_ctl_list *arguments)
{
    LS_AUTO_BY(ls_set_request_free) struct ls_set_request r = {};
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};
    const char *refused = "";
    struct ls_error err;

    LS_TRY(ls_set_request_parse(&r, arguments));
    const bool is_dynamic = ls_set_request_check_running(&r, &err) == LS_OK;
    const bool may_share = ls_set_request_check_shared(&r, &refused, &err) == LS_OK;
    if (temporary || ls_set_request_is_for_node(&r) || (all && is_dynamic)) {
        return set_running(&r, may_share && !temporary);
    }
    if (!may_share) {
        return refuse(refused, err.text, is_dynamic ? OR_TEMPORARY : "");
    }
    LS_TRY(open_cluster(&c));
    LS_AUTO char *obstacle = ls_ctl_shared_obstacle(&c);
    return obstacle != NULL ? ls_ctl_fail(LS_CTL_REFUSED, "Nothing was changed: %s%s", obstacle,
                                          is_dynamic ? OR_TEMPORARY : "")
                            : ls_set_store(&c, &r);
}

static enum ls_ctl_exit print_start_options(const char *datadir)
{
    LS_AUTO_BY(ls_argv_free) struct ls_argv words = {};
    json_t *printed = json_array();

    ls_start_settings_add(&words, datadir);
    for (size_t i = 0; i < words.count; i++) {
        ls_ctl_say(LS_CTL_PLAIN, "%s", words.items[i]);
        json_array_append_new(printed, ls_ctl_json_text(words.items[i]));
    }
    ls_ctl_print_json(json_pack("{s:o}", "options", printed));
    return LS_CTL_OK;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};
    const size_t count = arguments->count;

    if (list + reset + start_options + (all || temporary) > 1) {
        return ls_ctl_fail(LS_CTL_USAGE, "Give --list, --reset or --start-options alone");
    }
    if (list ? count > 0 : start_options ? count > 1 : count == 0) {
        return ls_ctl_fail(LS_CTL_USAGE, "Give NAME=VALUE..., --reset NAME..., or --list");
    }
    if (start_options) {
        return print_start_options(count > 0 ? arguments->items[0] : NULL);
    }
    if (!list && !reset) {
        return change(arguments);
    }
    LS_TRY(open_cluster(&c));
    return list ? ls_set_report_list(&c) : ls_set_reset(&c, arguments);
}

const struct ls_ctl_command ls_ctl_set_command = {
    .name = "set",
    .arguments = "[NAME=VALUE...]",
    .max_arguments = SIZE_MAX,
    .summary = "Change server variables and provider options on all nodes, for good",
    .description = "The command tries the values on one node, stores them in the cluster, and "
                   "waits until the nodes have them. Nodes that are down or join later get them "
                   "too. Such a shared setting overrides the option files. If it needs a restart, "
                   "it is listed as `pending` until then.\n\n"
                   "    lockstepctl set max_connections=500 log.retention=P3D\n"
                   "    lockstepctl set --list\n"
                   "    lockstepctl set --reset max_connections\n\n"
                   "The command refuses a setting that is not known to be safe on all nodes. Two "
                   "kinds of provider option are not shared: those that start an action, and those "
                   "that belong to one machine, such as `pc.weight`. They apply only to this node, "
                   "and only until it restarts.\n\n"
                   "The account needs `SUPER`. To share a setting, it also needs all privileges on "
                   "`mysql.lockstep_settings`. The command exits with 1 if a running node has not "
                   "taken a setting that needs no restart.\n\n"
                   "The JSON has `changed`, whose entries have `node`, `option`, `value`, and for "
                   "a shared setting `state`. With `--list` it has `settings`, and the "
                   "`overridden_lines` of this machine's option files.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
