/* The rules for the members as one node sees them. */
#include "plugin/problems/members.h"

#include "plugin/problems/disks.h"
#include "plugin/problems/missing.h"
#include "plugin/problems/node.h"
#include "plugin/problems/server.h"
#include "plugin/problems/writer.h"

#include <stdio.h>
#include <string.h>

#define LAG_WRITE_SETS 8192 /* a node that far behind sends nothing (protocol, section 4) */

/* ---- a split write port ---- */

/* A proxy's write port that leads to more than one node. Reads the members' split_writes. */

static bool is(const json_t *row, const char *flag)
{
    return json_is_true(json_object_get(row, flag));
}

/* Adds a warning for each member on which a proxy's clients commit beside the writer. */
static void problems_of_split(struct ls_problems *p, const json_t *rows)
{
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);

        if (is(row, "split_writes") && !is(row, "stale")) {
            ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_SPLIT_WRITES,
                            ls_problems_field(row, "name"),
                            "takes writes through a proxy, but is not the writer");
            ls_problems_detail(
                p, "these clients can get error 1213 and stale reads. To move them, use "
                   "'lockstepctl drain --close' there, and then 'lockstepctl undrain'. Check that "
                   "every proxy reaches the writer, and has the file of 'lockstepctl haproxy'. "
                   "If a client on a proxy's machine writes to this node directly or through the "
                   "read port, send its writes to the write port");
        }
    }
}

/* ---- the list of members ---- */

static long long number_in(const json_t *row, const char *key)
{
    return json_integer_value(json_object_get(row, key));
}

/* The row has the node's own word, and its variables are checked too. */
static bool is_checked(const json_t *row)
{
    return is(row, "self") || json_object_get(row, "quorum") != NULL;
}

/* A node that restarts can be listed twice: as the member that it was, and as it is now. */
static bool is_present(const json_t *row)
{
    return !is(row, "stale") && !json_is_false(json_object_get(row, "member"));
}

static void check_state(struct ls_problems *p, const json_t *row)
{
    const char *name = ls_problems_field(row, "name"), *state = ls_problems_field(row, "state");
    bool checked = is_checked(row);

    if (json_is_false(json_object_get(row, "reachable"))) {
        ls_problems_add(p, ls_row_is_replica(row) ? LS_LEVEL_WARNING : LS_LEVEL_ERROR,
                        LS_PROBLEM_UNREACHABLE, name, "is unreachable");
        if (!checked && ls_disks_explain_absence(row)) {
            ls_disks_detail_absence(p, row);
        } else if (json_object_get(row, "silent_seconds") != NULL) {
            ls_problems_detail(p, "silent for %lld s", number_in(row, "silent_seconds"));
        }
    } else if (is(row, "stale") || state[0] == '\0') {
        return;
    } else if (is(row, "stalled") && !checked) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_MEMBER_NOT_SYNCED, name, "is stalled");
        ls_problems_detail(p, "'lockstepctl status' on that node names the cause");
    } else if (strcmp(state, "Synced") != 0 && !checked) {
        ls_problems_add(p, strcmp(state, "Error") == 0 ? LS_LEVEL_ERROR : LS_LEVEL_WARNING,
                        LS_PROBLEM_MEMBER_NOT_SYNCED, name, "is %s, not Synced", state);
        ls_problems_detail(p, "%s", ls_problems_field(json_object_get(row, "transfer"), "text"));
    } else if (ls_row_is_replica(row)) {
        double seconds = json_number_value(json_object_get(row, "lag_seconds"));

        if (!checked && seconds >= LS_LAG_LIMIT_S) {
            ls_problems_add_replica_lag(p, name, seconds);
        }
    } else if (strcmp(state, "Synced") == 0 && number_in(row, "lag") > LAG_WRITE_SETS) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_LAGGING, name, "lags behind");
        ls_problems_detail(p, "by %lld write-sets", number_in(row, "lag"));
    }
}

static void check_member(struct ls_problems *p, const struct ls_facts *f, const json_t *rows,
                         size_t place)
{
    const json_t *row = json_array_get(rows, place);
    const char *name = ls_problems_field(row, "name");
    bool explained = is(row, "self") && (ls_problems_has(p, LS_PROBLEM_DISABLED) ||
                                         ls_problems_has(p, LS_PROBLEM_REJECTS_QUERIES));

    check_state(p, row);
    if (is_present(row)) {
        ls_problems_of_member_server(p, f, row);
    }
    if (is(row, "drained") && !is(row, "stale") && !explained) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_DRAINED, name, "is drained");
        ls_problems_detail(p, "load balancers send it no traffic. Run 'lockstepctl undrain' there, "
                              "or reset its wsrep_reject_queries");
    }
    for (size_t i = 0; i < place && name[0] != '\0' && is_present(row); i++) {
        if (is_present(json_array_get(rows, i)) &&
            strcmp(name, ls_problems_field(json_array_get(rows, i), "name")) == 0) {
            ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_SAME_NAME, name,
                            "is the name of several nodes");
            ls_problems_detail(p, "give each its own wsrep_node_name");
        }
    }
}

struct voters {
    size_t working;
    size_t may_fail; /* at once, the heaviest first, before quorum is lost */
};

static bool votes(const json_t *row)
{
    return json_object_get(row, "weight") != NULL && ls_row_votes(row);
}

static struct voters count_voters(const json_t *rows)
{
    size_t of_weight[UINT8_MAX + 1] = {};
    long long total = 0, left = 0;
    struct voters v = {};
    const json_t *row;
    size_t i;

    json_array_foreach(rows, i, row)
    {
        uint8_t weight = votes(row) ? (uint8_t)number_in(row, "weight") : 0;

        total += weight;
        if (votes(row) && is(row, "reachable")) {
            left += weight;
            of_weight[weight]++;
            v.working++;
        }
    }
    if (total == 0) { /* each voter counts once */
        v.may_fail = v.working > 0 ? (v.working - 1) / 2 : 0;
    }
    for (int weight = UINT8_MAX; weight > 0; weight--) {
        for (i = 0; i < of_weight[weight]; i++) {
            left -= weight;
            v.may_fail += 2 * left > total;
        }
    }
    return v;
}

/* That node has disconnected for lack of space, so its list says nothing of the other nodes. */
static bool is_cut_off_by_disk(const struct ls_facts *f, const json_t *rows)
{
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);

        if (ls_disks_keep_out(row) &&
            (is(row, "self") || strcmp(ls_problems_field(row, "name"), f->node) == 0)) {
            return true;
        }
    }
    return false;
}

void ls_problems_of_members(struct ls_problems *p, const struct ls_facts *f, const json_t *rows)
{
    struct voters voters = count_voters(rows);

    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);

        if (is_checked(row) || is(row, "reachable")) {
            ls_problems_of_disks(p, row);
        }
    }
    if ((ls_facts_is_fenced(f) || is_cut_off_by_disk(f, rows) || ls_facts_is_stopping(f)) &&
        !ls_facts_has_quorum(f)) {
        return; /* it is isolated on purpose */
    }
    for (size_t i = 0; i < json_array_size(rows); i++) {
        check_member(p, f, rows, i);
    }
    if (!ls_facts_has_quorum(f)) {
        return;
    }
    ls_problems_of_proxies(p, rows);
    problems_of_split(p, rows);
    if (ls_facts_is_on(f, "lockstep_members_stale")) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_MEMBERS_STALE, f->node,
                        "does not know the state of every member");
        ls_problems_detail(p, "it is paused, or is catching up. Ask another node");
    } else if (voters.working > 0 && voters.may_fail == 0) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_SINGLE_FAILURE, NULL,
                        "One failure can stop the cluster");
        ls_problems_detail(p, "it has %zu working voter%s", voters.working,
                           voters.working == 1 ? "" : "s");
    }
}

void ls_problems_of_lost_quorum(struct ls_problems *p, const struct ls_facts *f, const json_t *rows)
{
    if (!ls_facts_has_quorum(f) && !ls_facts_is_fenced(f) && !is_cut_off_by_disk(f, rows) &&
        !ls_facts_is(f, "wsrep_cluster_status", "Disconnected") && !ls_facts_is_stopping(f) &&
        !ls_facts_is_on(f, "lockstep_superseded")) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_RECOVER, NULL,
                        "Start the missing nodes. If they are lost for good, see 'lockstepctl "
                        "recover --help'");
    }
}

json_t *ls_problems_all_well(const struct ls_facts *f, const json_t *rows)
{
    const char *limit = ls_missing_limit(f), *writer = ls_facts_text(f, "lockstep_writer_name");
    size_t may_fail = count_voters(rows).may_fail;
    const char *noun = "node";
    char failures[40];

    if (json_array_size(rows) == 0) {
        return json_pack("{s:o, s:s}", "title", json_sprintf("%s is synced", f->node), "detail",
                         "The state of the other nodes is not known");
    }
    for (size_t i = 0; i < json_array_size(rows); i++) {
        noun = ls_row_is_replica(json_array_get(rows, i)) ? "voter" : noun;
    }
    if (may_fail == 1) {
        snprintf(failures, sizeof(failures), "one %s fails", noun);
    } else {
        snprintf(failures, sizeof(failures), "%zu %ss fail", may_fail, noun);
    }
    return json_pack("{s:o, s:o}", "title",
                     json_sprintf("All %zu nodes are synced", json_array_size(rows)), "detail",
                     json_sprintf("%s%sThe cluster keeps quorum if any %s%s%s", writer,
                                  writer[0] != '\0' ? " is the writer. " : "", failures,
                                  limit != NULL ? ". " LS_MISSING_BY_ADDRESS ", because " : "",
                                  limit != NULL ? limit : ""));
}
