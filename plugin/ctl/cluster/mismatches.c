/* Collects the mismatches from every node, because one that was away may lack some. */
#include "plugin/ctl/cluster/mismatches.h"

#include <inttypes.h>

static bool contains(const json_t *list, const json_t *wanted)
{
    LS_EACH_JSON (item, list) {
        if (json_equal(item, wanted)) {
            return true;
        }
    }
    return false;
}

static json_t *collect(const struct ls_ctl_cluster *c, const char *variable)
{
    json_t *all = json_array();

    LS_EACH_NODE (n, c) {
        json_auto_t *shown = ls_ctl_status_json(n, variable);

        LS_EACH_JSON (item, shown) {
            if (!contains(all, item)) {
                json_array_append(all, item);
            }
        }
    }
    return all;
}

json_t *ls_ctl_mismatches(const struct ls_ctl_cluster *c)
{
    return collect(c, "lockstep_ddl_mismatches");
}

json_t *ls_ctl_differences(const struct ls_ctl_cluster *c)
{
    return collect(c, "lockstep_ddl_differences");
}

bool ls_ctl_doubts_definitions(const struct ls_ctl_node *n)
{
    json_auto_t *mismatches = ls_ctl_status_json(n, "lockstep_ddl_mismatches");
    json_auto_t *differences = ls_ctl_status_json(n, "lockstep_ddl_differences");

    return json_array_size(mismatches) + json_array_size(differences) > 0;
}

char *ls_ctl_mismatch_text(const json_t *mismatch)
{
    return ls_ctl_format("DDL at seqno %" PRId64 " failed on %s with error %" PRId64
                         ", but not on every node. The nodes may differ.",
                         ls_ctl_json_number(mismatch, "seqno", 0),
                         ls_ctl_json_get(mismatch, "node"),
                         ls_ctl_json_number(mismatch, "error", 0));
}

char *ls_ctl_mismatch_fix(const json_t *mismatch)
{
    return ls_ctl_format(
        "Compare them with 'lockstepctl verify'. Once they are equal, run 'lockstepctl set "
        "ddl.dismiss=%" PRId64 "'",
        ls_ctl_json_number(mismatch, "seqno", 0));
}
