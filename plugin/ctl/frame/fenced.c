/* Reads a fence from a node's variables. */
#include "plugin/ctl/frame/fenced.h"

#include <stdlib.h>
#include <string.h>

bool ls_ctl_stored_fence(const struct ls_ctl_node *n, struct ls_fence *out)
{
    char *text = ls_ctl_provider_option(n, LS_FENCE_OPTION);
    bool found = text != NULL && ls_fence_parse_request(text, out);

    free(text);
    return found;
}

bool ls_ctl_rejects_queries(const struct ls_ctl_node *n)
{
    const char *reject = ls_ctl_variable(n, "wsrep_reject_queries");

    return reject[0] != '\0' && strcmp(reject, "NONE") != 0;
}

bool ls_ctl_is_fenced(const struct ls_ctl_node *n)
{
    struct ls_fence fence;

    return ls_ctl_stored_fence(n, &fence) ||
           (ls_ctl_rejects_queries(n) && (n->provider == LS_CTL_GALERA || !ls_ctl_has_quorum(n)));
}
