/* Reads and writes the state file of a migration, a JSON object. */
#include "plugin/ctl/cmd/migrate/plan.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/migrate/endpoints.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define STATE_NAME ".lockstep-migrate.json"
#define STATE_MAX (1 << 20)

const char *ls_migrate_to, *ls_migrate_state_path;

static enum ls_ctl_provider parse_provider(const char *word)
{
    return strcasecmp(word, "lockstep") == 0 ? LS_CTL_LOCKSTEP
           : strcasecmp(word, "galera") == 0 ? LS_CTL_GALERA
                                             : LS_CTL_NO_PROVIDER;
}

enum ls_ctl_provider ls_migrate_target(void)
{
    enum ls_ctl_provider target = parse_provider(ls_migrate_to != NULL ? ls_migrate_to : "");

    if (target == LS_CTL_NO_PROVIDER) {
        (void)ls_ctl_fail(LS_CTL_USAGE, "Give the direction as --to lockstep or --to galera");
    }
    return target;
}

const char *ls_migrate_name(enum ls_ctl_provider p)
{
    return p == LS_CTL_LOCKSTEP ? "Lockstep" : p == LS_CTL_GALERA ? "Galera" : "no provider";
}

const char *ls_migrate_word(enum ls_ctl_provider p)
{
    return p == LS_CTL_LOCKSTEP ? "lockstep" : "galera";
}

static const char *state_path(void)
{
    if (ls_migrate_state_path == NULL) {
        const char *home = getenv("HOME");

        ls_migrate_state_path = ls_ctl_format("%s/" STATE_NAME, home != NULL ? home : ".");
    }
    return ls_migrate_state_path;
}

static bool take_fields(const json_t *j, struct ls_migrate_plan *plan)
{
    json_t *addresses = json_object_get(j, "nodes");

    *plan = (struct ls_migrate_plan){
        .target = parse_provider(ls_ctl_json_get(j, "to")),
        .position.seqno = ls_ctl_json_number(j, "seqno", -1),
        .fenced_ms = ls_ctl_json_number(j, "fenced_ms", 0),
        .pause_ms = ls_ctl_json_number(j, "pause_ms", 0),
        .pause_is_bound = ls_ctl_json_true(j, "pause_is_bound"),
        .members = ls_ctl_json_number(j, "members", 0),
        .ends_backups = ls_ctl_json_true(j, "ends_backups"),
    };
    LS_EACH_JSON (item, addresses) {
        if (!json_is_string(item)) {
            return false;
        }
    }
    if (plan->target == LS_CTL_NO_PROVIDER || json_array_size(addresses) == 0 ||
        plan->fenced_ms <= 0 || !ls_uuid_parse(ls_ctl_json_get(j, "uuid"), &plan->position.uuid)) {
        return false;
    }
    plan->addresses = json_incref(addresses);
    plan->endpoints = json_incref(json_object_get(j, "endpoints"));
    plan->stamps = json_incref(json_object_get(j, "stamps"));
    return true;
}

enum ls_rc ls_migrate_plan_load(struct ls_migrate_plan *plan, struct ls_error *err)
{
    LS_AUTO char *text = NULL;
    size_t size;
    enum ls_rc rc = ls_file_read_small(state_path(), STATE_MAX, &text, &size, err);

    *plan = (struct ls_migrate_plan){};
    if (rc == LS_E_NOTFOUND) {
        return ls_error_set(err, rc,
                            "There is no state file %.300s. Run this where you ran `lockstepctl "
                            "migrate fence`, or name its file with --state",
                            state_path());
    }
    if (rc != LS_OK) {
        return rc;
    }
    json_auto_t *j = json_loadb(text, size, 0, NULL);
    bool valid = take_fields(j, plan);
    return valid ? LS_OK
                 : ls_error_set(err, LS_E_CORRUPT,
                                "%.300s is not the state file of a migration. Remove it, or name "
                                "another file with --state",
                                state_path());
}

enum ls_ctl_exit ls_migrate_plan_save(const struct ls_migrate_plan *plan)
{
    json_auto_t *j =
        json_pack("{s:s, s:s, s:I, s:I, s:I, s:b, s:I, s:O, s:O*, s:O*, s:b}", "to",
                  ls_migrate_word(plan->target), "uuid", LS_UUID_STR(&plan->position.uuid), "seqno",
                  (json_int_t)plan->position.seqno, "fenced_ms", (json_int_t)plan->fenced_ms,
                  "pause_ms", (json_int_t)plan->pause_ms, "pause_is_bound", plan->pause_is_bound,
                  "members", (json_int_t)plan->members, "nodes", plan->addresses, "stamps",
                  plan->stamps, "endpoints", plan->endpoints, "ends_backups", plan->ends_backups);
    LS_AUTO char *text = json_dumps(j, JSON_INDENT(2));
    struct ls_error err = {.text = "out of memory"};

    if (text == NULL || ls_file_replace(state_path(), text, strlen(text), &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "Cannot write the state file: %s. Name another with --state", err.text);
    }
    return LS_CTL_OK;
}

void ls_migrate_plan_remove(void)
{
    (void)ls_file_unlink(state_path(), NULL);
}

void ls_migrate_plan_free(struct ls_migrate_plan *plan)
{
    json_decref(plan->addresses);
    json_decref(plan->stamps);
    json_decref(plan->endpoints);
    plan->addresses = plan->stamps = plan->endpoints = NULL;
}

static int compare_names(const void *a, const void *b)
{
    return strcmp((*(struct ls_ctl_node *const *)a)->name, (*(struct ls_ctl_node *const *)b)->name);
}

bool ls_migrate_cluster_open(struct ls_ctl_cluster *c)
{
    bool opened = ls_ctl_cluster_open(c);

    if (c->count > 2) {
        qsort(c->nodes + 1, c->count - 1, sizeof(struct ls_ctl_node *), compare_names);
    }
    return opened;
}

void ls_migrate_plan_open(const struct ls_migrate_plan *plan, struct ls_ctl_cluster *c)
{
    c->count = json_array_size(plan->addresses);
    c->nodes = ls_alloc(c->count * sizeof(struct ls_ctl_node *));
    for (size_t i = 0; i < c->count; i++) {
        c->nodes[i] = ls_ctl_node_new(json_string_value(json_array_get(plan->addresses, i)));
    }
    ls_migrate_refresh(c);
}

void ls_migrate_refresh(struct ls_ctl_cluster *c)
{
    LS_EACH_NODE (n, c) {
        if (n->mysql == NULL || !ls_ctl_refresh(n)) {
            ls_ctl_connect(n);
        }
    }
}

struct ls_gtid ls_migrate_position(const struct ls_ctl_node *n)
{
    struct ls_gtid at = {.seqno = ls_ctl_status_number(n, "wsrep_last_committed", -1)};

    if (!ls_uuid_parse(ls_ctl_status(n, "wsrep_local_state_uuid"), &at.uuid)) {
        at.uuid = ls_uuid_zero;
    }
    return at;
}

/* InnoDB reports the change time of the .frm file. */
static void add_stamp(struct ls_migrate_stamps *s, struct ls_ctl_node *n, const char *schema,
                      const char *table)
{
    LS_AUTO char *text =
        ls_ctl_value(n,
                     "SELECT UNIX_TIMESTAMP(create_time) FROM information_schema.tables "
                     "WHERE table_schema = '%s' AND table_name = '%s' "
                     "AND engine = 'InnoDB'",
                     schema, table);
    int64_t stamp = text != NULL ? strtoll(text, NULL, 10) : 0;

    if (stamp > 0) {
        s->oldest = s->oldest == 0 || stamp < s->oldest ? stamp : s->oldest;
        s->newest = stamp > s->newest ? stamp : s->newest;
    }
}

/* No single table tells: mariadb-upgrade, which Debian runs after a start, alters the server's,
 * and clients alter their own. */
struct ls_migrate_stamps ls_migrate_stamps(struct ls_ctl_node *n)
{
    struct ls_migrate_stamps s = {};
    json_auto_t *tables =
        ls_ctl_rows(n, "SELECT table_schema AS s, table_name AS t "
                       "FROM information_schema.tables WHERE table_schema NOT IN "
                       "('mysql', 'sys', 'information_schema', 'performance_schema') "
                       "ORDER BY 1, 2 LIMIT 10");

    add_stamp(&s, n, "mysql", "innodb_table_stats");
    LS_EACH_JSON (table, tables) {
        add_stamp(&s, n, ls_ctl_json_get(table, "s"), ls_ctl_json_get(table, "t"));
    }
    return s;
}

/* ---- the operator's steps ---- */

/* Builds the list of what to run on which node. */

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
