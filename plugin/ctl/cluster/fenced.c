/* Reads a fence from a node's variables. */
#include "plugin/ctl/cluster/fenced.h"

#include "plugin/ctl/cluster/facts.h"

#include <string.h>

bool ls_ctl_stored_fence(const struct ls_ctl_node *n, struct ls_fence *out)
{
    LS_AUTO char *text = ls_ctl_provider_option(n, LS_FENCE_OPTION);

    return text != NULL && ls_fence_parse_request(text, out);
}

bool ls_ctl_rejects_queries(const struct ls_ctl_node *n)
{
    const char *reject = ls_ctl_variable(n, "wsrep_reject_queries");

    return reject[0] != '\0' && strcmp(reject, "NONE") != 0;
}

bool ls_ctl_is_fenced(const struct ls_ctl_node *n)
{
    struct ls_facts f = ls_ctl_facts(n);

    return ls_facts_is_fenced(&f);
}

bool ls_ctl_mark_fence(struct ls_ctl_node *n, bool fenced)
{
    if (fenced) {
        return ls_ctl_exec(n, "SET GLOBAL " LS_FENCE_VARIABLE " = CONCAT('%s', USER())",
                           LS_FENCE_PREFIX);
    }
    return strncmp(ls_ctl_variable(n, LS_FENCE_VARIABLE), LS_FENCE_PREFIX,
                   strlen(LS_FENCE_PREFIX)) != 0 ||
           ls_ctl_exec(n, "SET GLOBAL " LS_FENCE_VARIABLE " = ''");
}

void ls_ctl_refresh_fence(struct ls_ctl_node *n, size_t index, void *ctx)
{
    json_auto_t *rows = ls_ctl_rows(n, "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('read_only', "
                                       "'wsrep_reject_queries', 'wsrep_provider_options', "
                                       "'wsrep_cluster_address', '" LS_FENCE_VARIABLE "')");

    LS_EACH_JSON (row, rows) {
        json_object_set(n->variables, ls_ctl_json_get(row, "Variable_name"),
                        json_object_get(row, "Value"));
    }
}
