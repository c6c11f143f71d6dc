/* Ranks survivors by their logs, and works out what a recovery from one of them loses. */
#include "plugin/ctl/cluster/survivors.h"

#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/problems/list.h"
#include "plugin/problems/missing.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

static json_t *with_place(json_t *survivor, const struct ls_ctl_node *n)
{
    const char *lag = ls_ctl_status(n, "lockstep_replica_lag_seconds");

    json_object_set_new(survivor, "site", ls_ctl_json_text(ls_ctl_status(n, "lockstep_site")));
    json_object_set_new(survivor, "replica", json_boolean(ls_ctl_is_replica(n)));
    json_object_set_new(survivor, "superseded",
                        json_boolean(ls_ctl_status_is(n, "lockstep_superseded", "ON")));
    json_object_set_new(survivor, "switching",
                        json_boolean(ls_ctl_status(n, "lockstep_switching_to")[0] != '\0'));
    LS_EACH_JSON (m, json_object_get(survivor, "members")) {
        if (ls_ctl_json_true(m, "self") && ls_ctl_json_true(m, "stays_replica")) {
            json_object_set_new(survivor, "stays_replica", json_true());
        }
    }
    json_object_set_new(survivor, "left", json_boolean(ls_ctl_has_left(n)));
    /* The node measured its lag after it was asked, so this errs on the early side. A superseded
     * node knows nothing of the other site's commits. */
    if (lag[0] != '\0' && !ls_ctl_json_true(survivor, "superseded")) {
        double until_s = floor((double)n->asked_ms / 1000 - strtod(lag, NULL));

        json_object_set_new(survivor, "complete_until", json_integer((json_int_t)until_s));
    }
    return survivor;
}

static void add_tiebreaker(json_t *survivor, const struct ls_ctl_node *n)
{
    const struct ls_facts facts = ls_ctl_facts(n);
    json_auto_t *missing = ls_missing_nodes(&facts, json_object_get(survivor, "members"));

    LS_EACH_JSON (m, missing) {
        if (ls_ctl_json_true(m, "tiebreaker")) {
            json_object_set(survivor, "tiebreaker", json_object_get(m, "uuid"));
        }
    }
}

json_t *ls_ctl_survivor_of(const struct ls_ctl_node *n)
{
    json_t *log = ls_ctl_status_json(n, "lockstep_log_position"), *problems = json_array();
    int64_t committed = ls_ctl_status_number(n, "wsrep_last_committed", -1);
    bool by_log = json_is_object(log) && ls_ctl_json_number(log, "seqno", -1) >= committed;
    const char *uuid = ls_ctl_status(n, "wsrep_local_state_uuid");

    if (ls_ctl_status_is(n, "wsrep_local_state_comment", "Inconsistent") || committed < 0) {
        json_array_append_new(problems, json_string("it is inconsistent, or has no position"));
    }
    json_t *survivor = json_pack(
        "{s:o, s:o, s:b, s:b, s:o, s:I, s:b, s:b, s:b, s:o, s:o?, s:o}", "node",
        ls_ctl_json_text(n->name), "member", ls_ctl_json_text(ls_ctl_status(n, "wsrep_gcomm_uuid")),
        "running", true, "sql", true, "cluster_uuid",
        ls_ctl_json_text(uuid[strspn(uuid, "0-")] != '\0' ? uuid : ls_ctl_json_get(log, "uuid")),
        "seqno", (json_int_t)(by_log ? ls_ctl_json_number(log, "seqno", -1) : committed), "by_log",
        by_log, "usable", json_array_size(problems) == 0, "can_vote",
        json_array_size(problems) == 0, "problems", problems, "log", log, "members",
        ls_ctl_members(n));
    json_object_set_new(survivor, "may_differ",
                        json_boolean(ls_ctl_status_is(n, "lockstep_may_differ", "ON")));
    add_tiebreaker(survivor, n);
    return with_place(survivor, n);
}

static const json_t *find_member(const json_t *survivors, const char *uuid)
{
    LS_EACH_JSON (s, survivors) {
        if (uuid[strspn(uuid, "0-")] != '\0' && ls_ctl_json_is(s, "member", uuid)) {
            return s;
        }
    }
    return NULL;
}

void ls_ctl_survivors_add(json_t *survivors, json_t *survivor)
{
    if (find_member(survivors, ls_ctl_json_get(survivor, "member")) == NULL) {
        json_array_append(survivors, survivor);
    }
    json_decref(survivor);
}

bool ls_ctl_same_cluster(const json_t *a, const json_t *b)
{
    return strcmp(ls_ctl_json_get(a, "cluster_uuid"), ls_ctl_json_get(b, "cluster_uuid")) == 0;
}

static int compare_field(const json_t *a, const json_t *b, const char *key)
{
    int64_t x = ls_ctl_json_number(a, key, -1), y = ls_ctl_json_number(b, key, -1);

    return (x > y) - (x < y);
}

int ls_ctl_survivor_compare(const json_t *a, const json_t *b)
{
    static const char *const keys[] = {"epoch", "term", "index"};
    int order = 0;

    if (!ls_ctl_json_true(a, "by_log") || !ls_ctl_json_true(b, "by_log")) {
        return compare_field(a, b, "seqno");
    }
    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]) && order == 0; i++) {
        order = compare_field(json_object_get(a, "log"), json_object_get(b, "log"), keys[i]);
    }
    return order;
}

/* Entries of an earlier term that a later leader did not take over were never acknowledged. Those
 * of an earlier epoch may have been. */
static json_t *loss_of(const json_t *s, const json_t *source)
{
    int64_t own = ls_ctl_json_number(source, "seqno", -1),
            other = ls_ctl_json_number(s, "seqno", -1);
    bool same_epoch =
        compare_field(json_object_get(s, "log"), json_object_get(source, "log"), "epoch") == 0;

    if (other <= own || (same_epoch && ls_ctl_survivor_compare(s, source) <= 0)) {
        return NULL;
    }
    return json_pack("{s:o, s:I, s:I}", "node", ls_ctl_json_text(ls_ctl_json_get(s, "node")),
                     "first_seqno", (json_int_t)own + 1, "last_seqno", (json_int_t)other);
}

static json_t *name_of(const json_t *member)
{
    const char *name = ls_ctl_json_get(member, "name");

    return ls_ctl_json_text(name[0] != '\0' ? name : ls_ctl_json_get(member, "address"));
}

/* A node counts as reachable for some seconds after it has fallen silent. A replica that takes over
 * leaves the voters behind in either case. */
static bool is_left_behind(const json_t *member, const json_t *source)
{
    return !ls_ctl_json_true(member, "self") &&
           (!ls_ctl_json_true(member, "reachable") ||
            (ls_ctl_json_true(source, "replica") && ls_row_votes(member)));
}

/* As in gcomm/core/config.c: if all weights are zero, each voter counts as one, and the tiebreaker
 * decides a tie. `newest` is the survivor whose members count. */
static void add_membership(json_t *o, const json_t *survivors, const json_t *source,
                           const json_t *newest)
{
    const json_t *members = json_object_get(newest, "members");
    const json_t *tiebreaker = find_member(survivors, ls_ctl_json_get(newest, "tiebreaker"));
    int64_t weight[2] = {}, voters[2] = {}; /* of the absent and of the present */
    json_t *missing = json_array(), *arbitrators = json_array();

    LS_EACH_JSON (m, members) {
        const json_t *s = find_member(survivors, ls_ctl_json_get(m, "uuid"));
        bool present = ls_ctl_json_true(s, "can_vote");

        /* Only a running node knows whether it reaches an arbitrator. */
        if (ls_ctl_member_is_arbitrator(m) && !json_is_false(json_object_get(m, "reachable")) &&
            json_object_get(m, "uuid") != NULL) {
            json_array_append_new(arbitrators, name_of(m));
        } else if (s == NULL && is_left_behind(m, source)) {
            json_array_append_new(missing, name_of(m));
        }
        if (ls_row_votes(m) && !ls_ctl_json_true(m, "replica")) {
            weight[present] += ls_ctl_json_number(m, "weight", 1) & 0xff;
            voters[present]++;
        }
    }
    json_object_set_new(o, "missing", missing);
    json_object_set_new(o, "arbitrators", arbitrators);
    const int64_t *votes = weight[0] + weight[1] > 0 ? weight : voters;
    json_object_set_new(
        o, "quorum",
        json_boolean(votes[1] + (votes[1] > 0 && ls_ctl_json_true(tiebreaker, "can_vote")) >
                     votes[0]));
}

bool ls_ctl_takes_over(const json_t *source)
{
    return ls_ctl_json_true(source, "replica") || ls_ctl_json_true(source, "superseded") ||
           ls_ctl_json_true(source, "switching");
}

bool ls_ctl_survivor_stands_for(const json_t *s, const json_t *first)
{
    if (!ls_ctl_takes_over(first)) {
        return !ls_ctl_json_true(s, "replica");
    }
    return json_equal(json_object_get(s, "site"), json_object_get(first, "site")) &&
           (!ls_ctl_json_true(s, "stays_replica") || ls_ctl_json_true(first, "stays_replica"));
}

/* A running source fetches the log of a running node that is not to lead, or else refuses. */
static bool is_fetched(const json_t *s, const json_t *source)
{
    return ls_ctl_json_true(s, "sql") && ls_ctl_json_true(source, "sql") &&
           ls_ctl_json_true(s, "by_log") && ls_ctl_json_true(s, "usable") &&
           !ls_ctl_survivor_stands_for(s, source);
}

json_t *ls_ctl_survivors_assess(const json_t *survivors, const json_t *source)
{
    const json_t *best = source, *newest = source, *fetched = source;
    json_t *lost = json_array(), *o = json_pack("{s:o}", "lost", lost), *loss;

    LS_EACH_JSON (s, survivors) {
        if (s == source || !ls_ctl_same_cluster(s, source)) {
            continue;
        }
        if (is_fetched(s, source)) {
            fetched = ls_ctl_survivor_compare(s, fetched) > 0 ? s : fetched;
            continue;
        }
        if (ls_ctl_json_true(s, "usable") &&
            (!ls_ctl_json_true(best, "usable") || ls_ctl_survivor_compare(s, best) > 0)) {
            best = s;
        }
        if (json_array_size(json_object_get(s, "members")) > 0 &&
            ls_ctl_survivor_compare(s, newest) > 0) {
            newest = s;
        }
        if ((loss = loss_of(s, source)) != NULL) {
            json_array_append_new(lost, loss);
        }
    }
    json_object_set(o, "seqno", json_object_get(fetched, "seqno"));
    if (best != source) {
        json_object_set_new(o, "better", ls_ctl_json_text(ls_ctl_json_get(best, "node")));
    }
    add_membership(o, survivors, source, newest);
    /* In the middle of a switchover, a quorum of one site is none. */
    if (ls_ctl_json_true(newest, "switching") &&
        json_array_size(json_object_get(o, "missing")) > 0) {
        json_object_set_new(o, "quorum", json_false());
    }
    return o;
}
