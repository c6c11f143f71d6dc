/* Reads lockstep_commit_wait and the members' proxy_checked. */
#include "plugin/problems/writer.h"

#include <string.h>

void ls_problems_of_commits(struct ls_problems *p, const struct ls_facts *f)
{
    const char *wait = ls_facts_text(f, "lockstep_commit_wait");
    const char *blocker = ls_facts_text(f, "lockstep_commit_blocker");

    if (!ls_facts_is_on(f, "lockstep_commits_stalled")) {
        return;
    }
    ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_COMMITS_STALLED, f->node, "cannot commit");
    if (blocker[0] != '\0') {
        ls_problems_detail(p, "%s. Wait for that connection, or run KILL %s on that node", wait,
                           blocker);
    } else {
        ls_problems_detail(p, "%s. Check its SHOW PROCESSLIST and its disks", wait);
    }
}

/* Without any check, the cluster is used in another way. */
void ls_problems_of_proxies(struct ls_problems *p, const json_t *rows)
{
    bool any = false;

    for (size_t i = 0; i < json_array_size(rows); i++) {
        any |= json_is_true(json_object_get(json_array_get(rows, i), "proxy_checked"));
    }
    for (size_t i = 0; any && i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);

        if (json_is_false(json_object_get(row, "proxy_checked")) &&
            strcmp(ls_problems_field(row, "state"), "Synced") == 0) {
            ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_NO_PROXY_CHECK,
                            ls_problems_field(row, "name"), "is not checked by any proxy");
            ls_problems_detail(
                p,
                "a proxy checks other nodes, so this one is passed over as the writer. Add it to "
                "the proxy, or check that the proxy reaches its health port");
        }
    }
}
