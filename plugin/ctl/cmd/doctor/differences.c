/* Compares the nodes' versions and settings: all but those that belong to a machine. */
#include "plugin/ctl/cmd/doctor/checks.h"

#include "gcomm/options/option_table.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/shared_settings.h"
#include "plugin/settings/rules.h"
#include "plugin/settings/table.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

#define CHOSEN "chosen_variables" /* in a node's status: for each name, whether it is no text */

enum source { VARIABLE, STATUS, OPTION };

#define DDL_DIFFERS "The same DDL can have another result on each node"
#define FAILOVER_DIFFERS "Clients see other behaviour after a failover"
#define TIMING_DIFFERS "The nodes react to a fault at different times"

static const struct shared {
    enum source source;
    enum ls_doctor_severity severity;
    const char *name;
    const char *unset; /* the value of an option that Lockstep shows only once it is set, or the one
                          that a server without the variable acts on */
    const char *effect;
} shared[] = {
    {STATUS, LS_DOCTOR_ERROR, "wsrep_cluster_state_uuid", NULL, "These are separate clusters"},
    {VARIABLE, LS_DOCTOR_ERROR, "lower_case_table_names", NULL, DDL_DIFFERS},
    {OPTION, LS_DOCTOR_ERROR, "gcs.vote_policy", NULL,
     "The nodes can disagree about which of them is inconsistent"},
    {VARIABLE, LS_DOCTOR_WARNING, "character_set_server", NULL, DDL_DIFFERS},
    {VARIABLE, LS_DOCTOR_WARNING, "collation_server", NULL, DDL_DIFFERS},
    {VARIABLE, LS_DOCTOR_WARNING, "character_set_collations", "", DDL_DIFFERS},
    {VARIABLE, LS_DOCTOR_WARNING, "div_precision_increment", NULL, DDL_DIFFERS},
    {VARIABLE, LS_DOCTOR_WARNING, "old_mode", NULL, DDL_DIFFERS},
    {VARIABLE, LS_DOCTOR_WARNING, "innodb_strict_mode", NULL, DDL_DIFFERS},
    {VARIABLE, LS_DOCTOR_WARNING, "innodb_default_row_format", NULL, DDL_DIFFERS},
    {VARIABLE, LS_DOCTOR_WARNING, "explicit_defaults_for_timestamp", NULL, DDL_DIFFERS},
    {VARIABLE, LS_DOCTOR_WARNING, "innodb_page_size", NULL, "A physical SST fails"},
    {VARIABLE, LS_DOCTOR_WARNING, "wsrep_mode", NULL, "The nodes replicate different things"},
    {VARIABLE, LS_DOCTOR_WARNING, "wsrep_gtid_mode", NULL,
     "A commit has another GTID on each node"},
    {VARIABLE, LS_DOCTOR_WARNING, "wsrep_gtid_domain_id", NULL,
     "A commit has another GTID on each node"},
    {VARIABLE, LS_DOCTOR_WARNING, "wsrep_ignore_apply_errors", NULL,
     "One error makes only some nodes leave"},
    {VARIABLE, LS_DOCTOR_WARNING, "sql_mode", NULL, FAILOVER_DIFFERS},
    {VARIABLE, LS_DOCTOR_WARNING, "time_zone", NULL, FAILOVER_DIFFERS},
    {VARIABLE, LS_DOCTOR_WARNING, "tx_isolation", NULL, FAILOVER_DIFFERS},
    {VARIABLE, LS_DOCTOR_WARNING, "innodb_snapshot_isolation", NULL, FAILOVER_DIFFERS},
    {VARIABLE, LS_DOCTOR_WARNING, "proxy_protocol_networks", NULL,
     "A node refuses all clients of a proxy that uses the PROXY protocol and is not in its list"},
    {OPTION, LS_DOCTOR_WARNING, "log.sync", "majority",
     "A commit may be on fewer disks than a quorum when it returns"},
    {OPTION, LS_DOCTOR_WARNING, "cluster.managed", "yes",
     "A cluster manager may bootstrap a node that lacks acknowledged commits"},
    {OPTION, LS_DOCTOR_WARNING, "evs.suspect_timeout", NULL, TIMING_DIFFERS},
    {OPTION, LS_DOCTOR_NOTE, "evs.inactive_timeout", NULL, TIMING_DIFFERS},
    {OPTION, LS_DOCTOR_NOTE, "fc.time_limit", "PT5S", TIMING_DIFFERS},
    {OPTION, LS_DOCTOR_NOTE, "ack.level", "majority",
     "What a commit waits for depends on its node and on the leader"},
    {VARIABLE, LS_DOCTOR_NOTE, "max_allowed_packet", NULL, FAILOVER_DIFFERS},
    {VARIABLE, LS_DOCTOR_NOTE, "wsrep_sync_wait", NULL, FAILOVER_DIFFERS},
    {VARIABLE, LS_DOCTOR_NOTE, "wsrep_sst_method", NULL, "Each donor must support every method"},
    {VARIABLE, LS_DOCTOR_NOTE, "version", NULL, "That is meant for a rolling upgrade only"},
    {STATUS, LS_DOCTOR_NOTE, "wsrep_provider_version", NULL,
     "That is meant for a rolling upgrade only"},
};

/* A node without patches has a binary log, and these with it. */
static const char *const of_mode[] = {"innodb_flush_log_at_trx_commit",
                                      "log_slave_updates",
                                      "sync_binlog",
                                      "encrypt_binlog",
                                      "expire_logs_days",
                                      "binlog_expire_logs_seconds",
                                      "max_binlog_size",
                                      "wsrep_retry_autocommit",
                                      NULL};

struct comparison {
    struct ls_doctor *d;
    bool can_share;
    json_t *stored; /* the rows of the shared settings */
    char **values;  /* of one name, for each node; NULL where it has none */
};

/* ---- values ---- */

/* NULL: unknown. cluster.managed has been on by default since lockstep_single_sync exists. */
static const char *option_default(const struct ls_ctl_node *n, const struct shared *s)
{
    if (n->provider != LS_CTL_LOCKSTEP) {
        return NULL;
    }
    if (strcmp(s->name, "cluster.managed") == 0 &&
        json_object_get(n->status, "lockstep_single_sync") == NULL) {
        return n->has_plugin ? "no" : NULL;
    }
    return s->unset;
}

/* For free(); NULL if the node has no such value. */
static char *shared_value(const struct ls_ctl_node *n, const struct shared *s)
{
    if (!ls_doctor_examines(n)) {
        return NULL;
    }
    if (s->source == OPTION) {
        char *value = ls_ctl_provider_option(n, s->name);
        const char *unset = value == NULL ? option_default(n, s) : NULL;
        return unset != NULL ? ls_ctl_format("%s", unset) : value;
    }
    const char *value =
        json_string_value(json_object_get(s->source == STATUS ? n->status : n->variables, s->name));
    value = value != NULL ? value : s->unset;
    if (value == NULL ||
        (s->source == STATUS && !ls_ctl_status_is(n, "wsrep_cluster_status", "Primary"))) {
        return NULL;
    }
    size_t size = strlen(value);
    bool binlog_suffix =
        strcmp(s->name, "version") == 0 && size > 4 && strcmp(value + size - 4, "-log") == 0;
    return ls_ctl_format("%.*s", (int)(binlog_suffix ? size - 4 : size), value);
}

/* "1 on a, b; 0 on c". Returns the number of groups. */
static size_t list_groups(const struct comparison *c, const char *name, bool shows_values,
                          struct ls_ctl_buf *text)
{
    const size_t count = c->d->cluster->count;
    LS_AUTO bool *is_named = ls_alloc_array(count, sizeof(*is_named));
    size_t groups = 0;

    for (size_t i = 0; i < count; i++) {
        if (c->values[i] == NULL || is_named[i]) {
            continue;
        }
        ls_ctl_buf_add(text, "%s", groups++ > 0 ? "; " : "");
        if (shows_values) {
            ls_ctl_buf_add(text, "'%s' on ", c->values[i]);
        } else {
            ls_ctl_buf_add(text, "%s on ", groups > 1 ? "another" : "one text");
        }
        for (size_t j = i; j < count; j++) {
            if (c->values[j] != NULL && ls_shared_is_same(name, c->values[i], c->values[j])) {
                LS_AUTO char *label = ls_doctor_label(c->d, c->d->cluster->nodes[j]);

                ls_ctl_buf_add(text, "%s%s", j > i ? ", " : "", label);
                is_named[j] = true;
            }
        }
    }
    return groups;
}

/* Returns what follows "flag=" in a list such as "a=on,b=off", or NULL. size includes the "=". */
static const char *find_flag(const char *list, const char *flag, size_t size)
{
    while (*list != '\0' && strncmp(list, flag, size) != 0) {
        list += strcspn(list, ",");
        list += *list == ',';
    }
    return *list != '\0' ? list + size : NULL;
}

/* Leaves of such lists the flags that differ. One that only some series have does not. */
static void keep_differing_flags(struct comparison *c)
{
    const size_t count = c->d->cluster->count;
    LS_AUTO struct ls_ctl_buf *kept = ls_alloc_array(count, sizeof(*kept));

    for (size_t i = 0; i < count; i++) {
        for (const char *at = c->values[i]; at != NULL && *at != '\0'; at += *at == ',') {
            const size_t size = strcspn(at, ","), name = strcspn(at, "=,") + 1;
            bool differs = false, all_have = name <= size;

            for (size_t j = 0; j < count && all_have; j++) {
                const char *other =
                    c->values[j] != NULL ? find_flag(c->values[j], at, name) : at + name;

                all_have = other != NULL;
                differs = differs || (all_have && strncmp(other, at + name, size - name) != 0);
            }
            if (differs && all_have) {
                ls_ctl_buf_add(&kept[i], "%s%.*s", kept[i].size > 0 ? "," : "", (int)size, at);
            }
            at += size;
        }
    }
    for (size_t i = 0; i < count; i++) {
        free(c->values[i]);
        c->values[i] = kept[i].text;
    }
}

/* ---- advice ---- */

static const char *stored_value(const struct comparison *c, const char *name)
{
    LS_EACH_JSON (row, c->stored) {
        if (ls_ctl_json_is(row, "name", name)) {
            return ls_ctl_json_get(row, "value");
        }
    }
    return NULL;
}

/* The cluster's value, else the one that clients of the writer have, else any that can be shared.
 * For free(); NULL if `set` takes none. */
static char *set_command(const struct comparison *c, const char *name)
{
    const char *stored_name = ls_shared_stored_name(name), *value = stored_value(c, stored_name);
    struct ls_ctl_buf command = {};
    struct ls_error err;

    if (value != NULL && ls_shared_check(stored_name, value, &err) == LS_OK) {
        name = stored_name;
    } else {
        value = NULL;
        LS_EACH_NODE (n, c->d->cluster) {
            const char *own = c->values[n_index];

            if (own != NULL && ls_shared_check(stored_name, own, &err) == LS_OK &&
                (value == NULL || ls_ctl_status_is(n, "lockstep_writer", "ON"))) {
                value = own;
            }
        }
    }
    if (c->can_share && value != NULL) {
        ls_ctl_buf_add(&command, "lockstepctl set %s=%s", name, value);
    }
    return command.text;
}

static const char *fix_by_hand(const struct comparison *c, const struct shared *s)
{
    if (strcmp(s->name, "version") == 0 || strcmp(s->name, "wsrep_provider_version") == 0) {
        return "Finish the upgrade.";
    }
    if (strcmp(s->name, "cluster.managed") == 0) {
        return "Use cluster.managed=yes on all nodes, which is the default.";
    }
    if (s->source == STATUS) {
        return "Check --node, and each node's wsrep_cluster_address.";
    }
    if (strcmp(s->name, "character_set_collations") == 0) {
        return "Set character_set_collations='' in the option file of each node of MariaDB 11, and "
               "restart it. `lockstepctl verify` finds the tables that differ already.";
    }
    if (strcmp(s->name, "lower_case_table_names") == 0 ||
        strcmp(s->name, "innodb_page_size") == 0) {
        return "Use one value on all nodes. The data files depend on it, so rebuild each node that "
               "you change, from an empty data directory.";
    }
    LS_EACH_NODE (n, c->d->cluster) {
        if (ls_ctl_shared_is_ignored(n)) {
            return "Use one value in the chart's values file or the option files, and restart the "
                   "nodes that differ from it.";
        }
    }
    /* Appliers keep the values that they began with. */
    return strcmp(s->effect, DDL_DIFFERS) == 0
               ? "Use one value in the option files of all nodes, "
                 "and restart those that you change."
               : "Use one value on all nodes, in their option files too.";
}

/* ---- the comparison ---- */

/* report_waiting() names it. */
static bool is_waiting(const struct ls_doctor *d, const char *name)
{
    bool found = false;

    LS_EACH_NODE (n, d->cluster) {
        json_auto_t *report = ls_ctl_shared_report(n);
        const json_t *waiting = json_object_get(report, "waiting");

        found = found || json_object_get(waiting, ls_shared_stored_name(name)) != NULL;
    }
    return found;
}

static void report_waiting(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    json_auto_t *report = ls_ctl_shared_report(n);
    const char *name;
    json_t *state;

    json_object_foreach(json_object_get(report, "waiting"), name, state)
    {
        const char *reason = json_is_string(state) ? json_string_value(state) : "";
        LS_AUTO char *fix =
            ls_ctl_format("Set another value, or run `lockstepctl set --reset %s`.", name);

        if (strcmp(reason, LS_SHARED_PENDING) == 0) {
            ls_doctor_report(d, n, LS_DOCTOR_NOTE, LS_CTL_SHARED_RESTART ".",
                             "The change of %s is pending until the node restarts.", name);
        } else {
            ls_doctor_report(d, n, LS_DOCTOR_WARNING, fix,
                             "The node lacks the cluster's setting %s: %s.", name, reason);
        }
    }
}

static void report_overridden_lines(struct ls_doctor *d, const json_t *stored)
{
    const struct ls_ctl_node *n = ls_ctl_node_of_files(d->cluster);
    json_auto_t *lines = n != NULL ? ls_ctl_overridden_lines(stored) : NULL;

    LS_EACH_JSON (line, lines) {
        const char *name = ls_ctl_json_get(line, "name");
        LS_AUTO char *fix = ls_ctl_format(
            "Remove it from that file. To use the option files, run `lockstepctl set --reset %s`.",
            name);

        ls_doctor_report(d, n, LS_DOCTOR_NOTE, fix,
                         "The cluster's %s overrides %s in line %d of %s.", name,
                         ls_ctl_json_get(line, "text"), (int)ls_ctl_json_number(line, "line", 0),
                         ls_ctl_json_get(line, "path"));
    }
}

static void compare(struct comparison *c, const struct shared *s, bool shows_values)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    LS_EACH_NODE (n, c->d->cluster) {
        c->values[n_index] = shared_value(n, s);
    }
    if (strcmp(s->name, "optimizer_switch") == 0) {
        keep_differing_flags(c);
    }
    if (list_groups(c, s->name, shows_values, &text) > 1 && !is_waiting(c->d, s->name)) {
        LS_AUTO char *command = s->source != STATUS ? set_command(c, s->name) : NULL;
        LS_AUTO char *fix =
            command != NULL ? ls_ctl_format("Run `%s`, or the same with another value.", command)
                            : ls_ctl_format("%s", fix_by_hand(c, s));

        ls_doctor_report(c->d, NULL, s->severity, fix, "%s is %s. %s.", s->name, text.text,
                         s->effect);
    }
    for (size_t i = 0; i < c->d->cluster->count; i++) {
        free(c->values[i]);
    }
}

static bool has_row(const char *name)
{
    bool found = false;

    for (size_t i = 0; i < sizeof(shared) / sizeof(shared[0]); i++) {
        found = found || strcmp(shared[i].name, name) == 0 ||
                strcmp(shared[i].name, ls_shared_stored_name(name)) == 0;
    }
    return found;
}

static bool has_one_mode(const struct ls_doctor *d)
{
    const struct ls_ctl_node *first = NULL;
    bool is_one = true;

    LS_EACH_NODE (n, d->cluster) {
        if (ls_doctor_examines(n)) {
            first = first != NULL ? first : n;
            is_one =
                is_one &&
                strcmp(ls_ctl_variable(n, "log_bin"), ls_ctl_variable(first, "log_bin")) == 0 &&
                ls_ctl_status_is(n, "lockstep_server_mode", "unpatched") ==
                    ls_ctl_status_is(first, "lockstep_server_mode", "unpatched");
        }
    }
    return is_one;
}

static bool is_compared(const struct comparison *c, const char *name)
{
    bool depends_on_mode = false;

    for (const char *const *other = of_mode; *other != NULL; other++) {
        depends_on_mode = depends_on_mode || strcmp(*other, name) == 0;
    }
    return !has_row(name) &&
           (stored_value(c, name) != NULL ||
            (!ls_shared_may_differ(name) && (!depends_on_mode || has_one_mode(c->d))));
}

/* A text may hold a password, and is not shown unless it can be shared. */
static void compare_unlisted(struct comparison *c, enum source source, const char *name,
                             bool is_typed)
{
    const bool is_shareable = ls_shared_is_allowed(ls_shared_stored_name(name));

    if (is_compared(c, name)) {
        const struct shared s = {source, is_shareable ? LS_DOCTOR_WARNING : LS_DOCTOR_NOTE, name,
                                 source == OPTION ? ls_provider_option_find(name)->initial : NULL,
                                 FAILOVER_DIFFERS};
        compare(c, &s, is_typed || is_shareable);
    }
}

/* Defaults differ between releases, and some follow the machine or another variable. So a variable
 * counts only if an option or a statement has set it on some node. */
static json_t *chosen_variables(const struct ls_doctor *d)
{
    json_t *names = json_object(), *is_typed;
    const char *name;

    LS_EACH_NODE (n, d->cluster) {
        json_object_foreach(json_object_get(n->status, CHOSEN), name, is_typed)
        {
            json_object_set(names, name, is_typed);
        }
    }
    return names;
}

void ls_doctor_read_chosen_variables(struct ls_ctl_node *n)
{
    json_auto_t *rows =
        ls_ctl_rows(n, "SELECT LOWER(variable_name) AS name, variable_type AS type FROM "
                       "information_schema.system_variables WHERE global_value_origin NOT IN "
                       "('COMPILE-TIME', 'AUTO') ORDER BY 1");
    json_t *names = json_object();

    LS_EACH_JSON (row, rows) {
        json_object_set_new(names, ls_ctl_json_get(row, "name"),
                            json_boolean(!ls_ctl_json_is(row, "type", "VARCHAR")));
    }
    json_object_set_new(n->status, CHOSEN, names);
}

void ls_doctor_check_differences(struct ls_doctor *d)
{
    LS_AUTO char **values = ls_alloc_array(d->cluster->count + 1, sizeof(*values));
    LS_AUTO char *obstacle = ls_ctl_shared_obstacle(d->cluster);
    struct ls_ctl_node *source = obstacle == NULL ? ls_doctor_first_synced(d) : NULL;
    json_auto_t *stored = source != NULL ? ls_ctl_shared_rows(source) : NULL;
    json_auto_t *chosen = chosen_variables(d);
    struct comparison c = {d, obstacle == NULL, stored, values};
    const char *name;
    json_t *is_typed;

    for (size_t i = 0; i < sizeof(shared) / sizeof(shared[0]); i++) {
        compare(&c, &shared[i], true);
    }
    json_object_foreach(chosen, name, is_typed)
    {
        compare_unlisted(&c, VARIABLE, name, json_is_true(is_typed));
    }
    for (size_t i = 0; i < ls_provider_option_count; i++) {
        const struct ls_option_def *def = &ls_provider_option_defs[i];

        if ((def->flags & (LS_OPT_TRIGGER | LS_OPT_UNUSED)) == 0 &&
            ls_shared_kind_of(def->name) != LS_SHARED_UNLISTED) {
            compare_unlisted(&c, OPTION, def->name, true);
        }
    }
    LS_EACH_NODE (n, d->cluster) {
        report_waiting(d, n);
    }
    report_overridden_lines(d, stored);
}
