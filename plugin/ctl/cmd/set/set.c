/* lockstepctl set: changes provider options on running nodes. MariaDB 10.11 takes them only in
 * wsrep_provider_options, and MariaDB 11 only in a typed variable each. */
#include "gcomm/options/mistakes.h"
#include "gcomm/options/option_table.h"
#include "gcomm/options/provider_options.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/facts.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

#define ACTION_US 10000000 /* an action may wait 5 s for the cluster */

static bool all;

static const struct ls_ctl_option options[] = {
    {"all", NULL,
     "On every data node that is a member. Nothing is changed unless all of them answer.",
     .flag = &all},
    {0}};

struct request {
    struct ls_option_pair *pairs;
    size_t count;
    bool has_setting; /* not only actions */
};

static enum ls_rc add_pair(struct request *r, const struct ls_options *known,
                           const struct ls_option_pair *pair, struct ls_error *err)
{
    const struct ls_option_def *def = ls_options_find(known, pair->name);

    if (def == NULL) {
        ls_option_describe_unknown(known, pair->name, err);
        return LS_E_INVAL;
    }
    if ((def->flags & LS_OPT_DYNAMIC) == 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "%s cannot be changed on a running node. Set it in "
                            "wsrep_provider_options in the option file, and restart the node",
                            def->name);
    }
    if (all && strcmp(def->name, "pc.bootstrap") == 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "pc.bootstrap is for one node. 'lockstepctl recover' chooses it");
    }
    r->has_setting = r->has_setting || (def->flags & LS_OPT_TRIGGER) == 0;
    r->pairs = ls_resize_array(r->pairs, r->count + 1, sizeof(*r->pairs));
    r->pairs[r->count++] = *pair;
    return ls_options_check(known, pair->name, pair->value, LS_OPT_RUN, err) == LS_OK ? LS_OK
                                                                                      : LS_E_INVAL;
}

static enum ls_ctl_exit parse(struct request *r, const struct ls_ctl_list *arguments)
{
    struct ls_options *known = ls_options_create(ls_provider_option_defs, ls_provider_option_count);
    struct ls_error err = {.text = "out of memory"};
    enum ls_rc rc = known != NULL ? LS_E_NOTFOUND : LS_E_NOMEM;
    struct ls_option_pair pair;

    for (size_t i = 0; i < arguments->count && rc == LS_E_NOTFOUND; i++) {
        const char *text = arguments->items[i];

        do {
            rc = ls_options_next_pair(&text, &pair, &err);
            rc = rc == LS_OK ? add_pair(r, known, &pair, &err) : rc;
        } while (rc == LS_OK);
    }
    ls_options_destroy(known);
    if (rc != LS_E_NOTFOUND) {
        return ls_ctl_fail(LS_CTL_USAGE, "Nothing was changed: %s", err.text);
    }
    /* A node would refuse these without a reason. Scripts expect the exit code of that. */
    for (size_t i = 0; i < r->count; i++) {
        if (ls_provider_options_check_value(r->pairs[i].name, r->pairs[i].value, &err) != LS_OK) {
            return ls_ctl_fail(LS_CTL_FAILED, "Nothing was changed: %s", err.text);
        }
    }
    return r->count > 0 ? LS_CTL_OK : ls_ctl_fail(LS_CTL_USAGE, "Give an option as NAME=VALUE");
}

/* The provider parses the value again. For free(). */
static char *escape(const char *value)
{
    struct ls_ctl_buf out = {0};

    ls_ctl_buf_add(&out, "%s", "");
    for (; *value != '\0'; value++) {
        ls_ctl_buf_add(&out, "%s%c", strchr(";=\\", *value) != NULL ? "\\" : "", *value);
    }
    return out.text;
}

static enum ls_ctl_exit set_on(struct ls_ctl_node *n, const struct request *r, json_t *changed)
{
    n->timeout_us += n->timeout_us > 0 ? ACTION_US : 0;
    for (size_t i = 0; i < r->count; i++) {
        const struct ls_option_pair *pair = &r->pairs[i];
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

static enum ls_ctl_exit set_on_each(struct ls_ctl_node **nodes, size_t count,
                                    const struct request *r)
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
    if (r->has_setting) {
        ls_ctl_say(LS_CTL_PLAIN, "A setting lasts until the node restarts. To keep it, add it to "
                                 "wsrep_provider_options in the option file.");
    }
    ls_ctl_print_json(json_pack("{s:o}", "changed", changed));
    return LS_CTL_OK;
}

static void warn_of_missing(const struct ls_ctl_cluster *c)
{
    json_auto_t *missing = ls_ctl_missing(c);

    LS_EACH_JSON (row, missing) {
        ls_ctl_warn("%s is missing from the cluster, and is not changed",
                    ls_ctl_json_get(row, "name"));
    }
}

static enum ls_ctl_exit set_everywhere(const struct request *r)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {0};
    enum ls_ctl_exit code;

    (void)ls_ctl_cluster_open(&c); /* the nodes have the errors */
    if (ls_ctl_cluster_warn(&c) > 0) {
        code = ls_ctl_fail(LS_CTL_FAILED, "Nothing was changed: not all nodes answer");
    } else if (!c.listed && !ls_ctl_has_quorum(c.nodes[0])) {
        code = ls_ctl_fail(LS_CTL_REFUSED,
                           "Nothing was changed: %s has no quorum, so it does not know all nodes. "
                           "Name them with --node",
                           c.nodes[0]->name);
    } else {
        warn_of_missing(&c);
        code = set_on_each(c.nodes, c.count, r);
    }
    return code;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct request r = {0};
    enum ls_ctl_exit code = parse(&r, arguments);

    if (code == LS_CTL_OK && all) {
        code = set_everywhere(&r);
    } else if (code == LS_CTL_OK) {
        LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_open_first();

        code = n != NULL ? set_on_each(&n, 1, &r) : LS_CTL_FAILED;
    }
    free(r.pairs);
    return code;
}

const struct ls_ctl_command ls_ctl_set_command = {
    .name = "set",
    .arguments = "NAME=VALUE...",
    .min_arguments = 1,
    .max_arguments = SIZE_MAX,
    .summary = "Change provider options on a running node",
    .description =
        "Takes names and values as in `wsrep_provider_options`, on every MariaDB series:\n\n"
        "    lockstepctl set --all log.retention=P3D log.disk_share=40\n\n"
        "It checks all of them first, then sets one after the other, and stops at the first that a "
        "node refuses. It changes no option file, so a setting lasts until the node restarts. It "
        "needs the `SUPER` privilege.\n\n"
        "The JSON has `changed`, with the `node`, `option` and `value` of each change.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
