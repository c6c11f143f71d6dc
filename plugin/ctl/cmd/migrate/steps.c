/* Builds the list of what to run on which node. */
#include "plugin/ctl/cmd/migrate/steps.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/migrate/endpoints.h"

#include <inttypes.h>

static void add_step(json_t *steps, const struct ls_ctl_cluster *c, size_t from, size_t to,
                     const char *command)
{
    json_t *nodes = json_array();

    for (size_t i = from; i < to; i++) {
        json_array_append_new(nodes, ls_ctl_json_text(c->nodes[i]->name));
    }
    json_array_append_new(steps, json_pack("{s:o, s:s}", "nodes", nodes, "command", command));
}

/* Those of the bootstrap node, or those of the other nodes. */
static void add_health_steps(json_t *steps, const struct ls_ctl_cluster *c, const json_t *endpoints,
                             bool of_first)
{
    LS_EACH_JSON (e, endpoints) {
        if (ls_ctl_json_is(e, "node", c->nodes[0]->name) == of_first) {
            json_array_append_new(steps,
                                  json_pack("{s:[s], s:s}", "nodes", ls_ctl_json_get(e, "node"),
                                            "command", ls_ctl_json_get(e, "command")));
        }
    }
}

static json_t *make_steps(const struct ls_ctl_cluster *c, enum ls_ctl_provider target,
                          const char *position, bool in_turn, const json_t *endpoints)
{
    json_t *steps = json_array();
    LS_AUTO_BUF struct ls_ctl_buf change = {};

    ls_ctl_buf_add(&change, "lockstepctl migrate switch --yes --to %s", ls_migrate_word(target));
    if (in_turn) {
        for (size_t i = c->count; i-- > 0;) {
            add_step(steps, c, i, i + 1, "systemctl stop mariadb");
        }
    } else {
        add_step(steps, c, 0, c->count, "systemctl stop mariadb");
        ls_ctl_buf_add(&change, " --position %s", position);
    }
    LS_AUTO char *first = ls_ctl_format("%s --bootstrap && galera_new_cluster", change.text);
    add_step(steps, c, 0, 1, first);
    add_health_steps(steps, c, endpoints, true);
    ls_ctl_buf_add(&change, " && systemctl start mariadb");
    if (c->count > 1) {
        add_step(steps, c, 1, c->count, change.text);
    }
    add_health_steps(steps, c, endpoints, false);
    return steps;
}

static void print_steps(const json_t *steps)
{
    for (size_t k = 0; k < json_array_size(steps); k++) {
        const json_t *step = json_array_get(steps, k), *nodes = json_object_get(step, "nodes");
        size_t count = json_array_size(nodes);

        ls_ctl_put(LS_CTL_BOLD, "%zu. On", k + 1);
        for (size_t i = 0; i < count; i++) {
            ls_ctl_put(LS_CTL_BOLD, "%s %s", i > 0 ? "," : "",
                       json_string_value(json_array_get(nodes, i)));
        }
        ls_ctl_say(LS_CTL_BOLD, "%s:", count > 1 ? ", at the same time" : "");
        ls_ctl_say(LS_CTL_PLAIN, "       %s", ls_ctl_json_get(step, "command"));
    }
}

json_t *ls_migrate_predict_steps(const struct ls_ctl_cluster *c, enum ls_ctl_provider target,
                                 bool in_turn)
{
    json_auto_t *endpoints = ls_migrate_endpoints(c, target);
    json_t *steps = make_steps(c, target, "UUID:SEQNO", in_turn, endpoints);

    ls_ctl_say(LS_CTL_PLAIN, "Do not run these yet. After the fence, the steps will be:");
    print_steps(steps);
    return steps;
}

void ls_migrate_print_steps(const struct ls_ctl_cluster *c, const struct ls_migrate_plan *plan,
                            bool in_turn)
{
    bool arbitrator = plan->members > (int64_t)c->count;
    LS_AUTO char *position =
        ls_ctl_format("%s:%" PRId64, LS_UUID_STR(&plan->position.uuid), plan->position.seqno);
    json_t *steps = make_steps(c, plan->target, position, in_turn, plan->endpoints);

    ls_ctl_say(LS_CTL_GOOD, "Writes are fenced, and every node is at %s.", position);
    if (in_turn && c->count > 1 && plan->target == LS_CTL_GALERA) {
        ls_ctl_say(LS_CTL_WARN, "The nodes are not isolated, so they stop at different seqnos, and "
                                "Galera sends an SST to all but the first.");
    }
    ls_ctl_say(LS_CTL_PLAIN,
               "Start `lockstepctl migrate verify` here, which waits for the cluster. "
               "Meanwhile run these steps as root%s:",
               arbitrator ? ", after `systemctl stop garb` on the arbitrator" : "");
    print_steps(steps);
    if (arbitrator) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "Then install %s's arbitrator in place of the old one, and start it.",
                   ls_migrate_name(plan->target));
    }
    ls_ctl_say(LS_CTL_PLAIN, "To call it off before step 1: lockstepctl migrate unfence");
    ls_ctl_print_json(json_pack("{s:s, s:s, s:b, s:o}", "to", ls_migrate_word(plan->target),
                                "position", position, "isolated", !in_turn, "steps", steps));
}
