/* MariaDB 10.11 takes provider options only in wsrep_provider_options, and MariaDB 11 only in a
 * typed variable each. */
#include "plugin/ctl/cmd/set/running.h"

#include "gcomm/options/option_table.h"
#include "plugin/ctl/cli/output.h"

#include <string.h>

#define ACTION_US 10000000 /* an action may wait 5 s for the cluster */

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

enum ls_ctl_exit ls_set_running_on(struct ls_ctl_node **nodes, size_t count,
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
