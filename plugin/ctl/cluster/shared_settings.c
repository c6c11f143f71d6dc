/* See shared_settings.h. */
#include "plugin/ctl/cluster/shared_settings.h"

#include "gcomm/options/option_table.h"
#include "plugin/settings/table.h"

#include <mysqld_error.h>

json_t *ls_ctl_shared_report(const struct ls_ctl_node *n)
{
    return ls_ctl_has_status(n) ? ls_ctl_status_json(n, "lockstep_settings") : NULL;
}

bool ls_ctl_shared_is_ignored(const struct ls_ctl_node *n)
{
    json_auto_t *report = ls_ctl_shared_report(n);

    return ls_ctl_json_true(report, "ignored");
}

char *ls_ctl_shared_obstacle(const struct ls_ctl_cluster *c)
{
    bool is_in_cluster = false;

    LS_EACH_NODE (n, c) {
        if (n->mysql != NULL && n->provider != LS_CTL_LOCKSTEP) {
            return ls_ctl_format("%s does not run Lockstep. Edit the option file of each node",
                                 n->name);
        }
        if (ls_ctl_shared_is_ignored(n)) {
            return ls_ctl_format("%s takes settings only from its option files (" LS_SHARED_VARIABLE
                                 "=no). Under the Helm chart, change the values file and run 'helm "
                                 "upgrade'",
                                 n->name);
        }
        is_in_cluster |= ls_ctl_has_status(n) && ls_ctl_status_number(n, "lockstep_format", 0) > 0;
    }
    if (!is_in_cluster) {
        return ls_ctl_format("no node shows the cluster format. Run the command on a node that has "
                             "quorum, or load the plugin lockstep_status");
    }
    return NULL;
}

json_t *ls_ctl_shared_rows(struct ls_ctl_node *n)
{
    json_t *rows = ls_ctl_rows(n, "%s", LS_SHARED_SELECT);

    return rows == NULL && n->error_number == ER_NO_SUCH_TABLE ? json_array() : rows;
}

bool ls_ctl_shared_has_followed(const struct ls_ctl_node *n, const json_t *rows)
{
    json_auto_t *report = ls_ctl_shared_report(n);
    int64_t stamp = 0;

    LS_EACH_JSON (row, rows) {
        stamp += ls_ctl_json_number(row, "stamp", 0);
    }
    return ls_ctl_json_number(report, "stamp", -1) == stamp;
}

/* Lockstep shows its own options only once they are set. */
char *ls_ctl_shared_value(const struct ls_ctl_node *n, const char *name)
{
    const struct ls_option_def *def = ls_provider_option_find(name);
    const char *value = json_string_value(json_object_get(n->variables, name));

    if (def != NULL) {
        char *shown = ls_ctl_provider_option(n, name);

        if (shown != NULL) {
            return shown;
        }
        value = n->provider == LS_CTL_LOCKSTEP ? def->initial : NULL;
    }
    return value != NULL ? ls_ctl_format("%s", value) : NULL;
}
