/* Reads the variables on the writer and on a node's clients, and the members' proxy_checked. */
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

void ls_problems_of_full_server(struct ls_problems *p, const char *node, bool is_writer)
{
    ls_problems_add(p, is_writer ? LS_LEVEL_ERROR : LS_LEVEL_WARNING,
                    LS_PROBLEM_REFUSES_CONNECTIONS, node, "refuses new connections");
    ls_problems_detail(p, "it has reached max_connections, so clients get error 1040. Close "
                          "idle connections, or raise max_connections: run 'lockstepctl set' on a "
                          "node that is not full");
}

void ls_problems_of_connections(struct ls_problems *p, const struct ls_facts *f)
{
    const char *host = ls_facts_text(f, "lockstep_refused_host");
    const bool is_writer = ls_facts_is(f, "lockstep_writer_name", f->node);

    if (ls_facts_is_on(f, "lockstep_refused_full")) {
        ls_problems_of_full_server(p, f->node, is_writer);
    }
    if (host[0] != '\0') {
        ls_problems_add(p, is_writer ? LS_LEVEL_ERROR : LS_LEVEL_WARNING,
                        LS_PROBLEM_REFUSES_CONNECTIONS, f->node, "refuses connections from %s",
                        host);
        ls_problems_detail(p,
                           "that host is blocked after connections that did not log in "
                           "(max_connect_errors), so its clients get error 1129. Run FLUSH HOSTS "
                           "on that node. 'lockstepctl doctor' says how to prevent it");
    }
}

void ls_problems_of_moves(struct ls_problems *p, const struct ls_facts *f)
{
    long long moves = ls_facts_number(f, "lockstep_writer_frequent_moves", 0);

    if (moves > 0 && !ls_problems_has(p, LS_PROBLEM_WRITER_MOVES)) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_WRITER_MOVES, NULL,
                        "The writer has moved %lld times in 5 minutes", moves);
        ls_problems_detail(p,
                           "each move costs the application its connections. The last time, %s. "
                           "The error log has the other reasons. This warning ends by itself, or "
                           "when 'lockstepctl switchover' chooses another writer",
                           ls_facts_text(f, "lockstep_writer_reason"));
    }
}

/* If no member is checked, the cluster has no such proxy, which is no problem. */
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
