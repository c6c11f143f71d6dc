/* Checks of the nodes' state, quorum and software, and of the differences between them. */
#include "plugin/ctl/cmd/doctor/checks.h"

#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/fenced.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/problems/missing.h"
#include "wsrep/base/options.h"

#include "plugin/ctl/cluster/mismatches.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

static void check_state(struct ls_doctor *d)
{
    LS_EACH_NODE (n, d->cluster) {
        if (n->mysql == NULL) {
            ls_doctor_report(d, n, LS_DOCTOR_ERROR,
                             "Check that its server runs, and that it accepts this account from "
                             "this host.",
                             "Not checked: %s", n->error);
        } else if (n->provider == LS_CTL_NO_PROVIDER) {
            ls_doctor_report(d, n, LS_DOCTOR_ERROR,
                             "Set wsrep_on, wsrep_provider and wsrep_cluster_address, and restart.",
                             "The server has no wsrep provider, so it is in no cluster.");
        } else if (ls_ctl_status_is(n, "lockstep_other_component", "ON")) {
            ls_doctor_report(d, n, LS_DOCTOR_ERROR,
                             "Decide which side to keep, stop the other, and rebuild its nodes.",
                             "This cluster has a second primary component. The writes of one side "
                             "will be lost.");
        } else if (ls_ctl_is_fenced(n)) {
            struct ls_facts f = ls_ctl_facts(n);
            const char *owner = ls_facts_fenced_by(&f);
            ls_doctor_report(d, n, LS_DOCTOR_ERROR,
                             "Finish the migration, or call it off with `lockstepctl migrate "
                             "unfence`.",
                             "The node is fenced%s%s, and rejects all queries.",
                             owner[0] != '\0' ? " by " : "", owner);
        } else if (!ls_ctl_is_synced(n)) {
            bool primary = ls_ctl_status_is(n, "wsrep_cluster_status", "Primary");
            ls_doctor_report(d, n, primary ? LS_DOCTOR_WARNING : LS_DOCTOR_ERROR,
                             "Run `lockstepctl status`, and read the node's error log.",
                             "The node is not ready for clients: it is %s and %s.",
                             ls_ctl_status(n, "wsrep_cluster_status"),
                             ls_ctl_status(n, "wsrep_local_state_comment"));
        }
    }
}

/* check_state() reports a data node that does not answer, but connects to no arbitrator. */
static void check_arbitrators(struct ls_doctor *d, const struct ls_ctl_node *witness)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(witness);

    LS_EACH_MEMBER (m, &members) {
        if (m->arbitrator && json_is_false(json_object_get(m->row, "reachable"))) {
            ls_doctor_report(d, NULL, LS_DOCTOR_ERROR, "Check that it runs, and its network.",
                             "The arbitrator %s is unreachable.", m->name);
        }
    }
}

static void check_missing(struct ls_doctor *d)
{
    const struct ls_ctl_node *witness = ls_ctl_missing_witness(d->cluster);

    if (witness == NULL) {
        return;
    }
    struct ls_facts f = ls_ctl_facts(witness);
    LS_AUTO_MEMBERS missing =
        ls_ctl_members_take(json_array(), ls_ctl_missing_explained(d->cluster));

    ls_ctl_warn_of_unmatched(d->cluster);
    LS_EACH_MEMBER (m, &missing) {
        bool error = strcmp(ls_ctl_json_get(m->row, "level"), "error") == 0;

        ls_doctor_report(d, NULL, error ? LS_DOCTOR_ERROR : LS_DOCTOR_WARNING,
                         "Read its error log before you start it. It was not checked.",
                         "%s is missing: %s.", m->name, ls_ctl_json_get(m->row, "detail"));
    }
    if (!ls_facts_is_fenced(&f)) {
        check_arbitrators(d, witness);
    }
    if (ls_missing_limit(&f) != NULL) {
        ls_doctor_report(d, NULL, LS_DOCTOR_NOTE, "List every node there, and no other.",
                         LS_MISSING_BY_ADDRESS ", because %s.", ls_missing_limit(&f));
    }
}

static void check_quorum(struct ls_doctor *d)
{
    const struct ls_ctl_node *first = ls_doctor_first_synced(d);

    if (first == NULL) {
        return;
    }
    int64_t size = ls_ctl_status_number(first, "wsrep_cluster_size", 0);
    int64_t total = ls_ctl_status_number(first, "wsrep_cluster_weight", 0);
    LS_AUTO_MEMBERS members = ls_ctl_members_of(first);

    LS_EACH_MEMBER (m, &members) {
        size -= m->replica;
    }
    const char *fix = size < 3 ? "Run three members. One of them can be an arbitrator (garbd)."
                               : "Give each member less than half of the total pc.weight.";
    for (size_t i = 0; i < d->cluster->count && total > 0; i++) {
        const struct ls_ctl_node *n = d->cluster->nodes[i];
        if (ls_ctl_is_synced(n) && !ls_ctl_is_replica(n) &&
            2 * ls_doctor_option_number(n, "pc.weight", 1) >= (double)total) {
            ls_doctor_report(d, n, LS_DOCTOR_WARNING, fix,
                             "The cluster stops if this node crashes: the other members have no "
                             "quorum without it (%lld members, total weight %lld).",
                             (long long)size, (long long)total);
        }
    }
}

static void check_names(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    LS_EACH_NODE (other, d->cluster) {
        if (other != n && strcmp(other->name, n->name) == 0) {
            ls_doctor_report(d, n, LS_DOCTOR_WARNING, "Give each node its own wsrep_node_name.",
                             "Several nodes are named '%s'. Logs, metrics and wsrep_sst_donor "
                             "cannot tell them apart.",
                             n->name);
            return;
        }
    }
}

static void check_status_plugin(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    if (n->provider == LS_CTL_LOCKSTEP && !n->has_plugin) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING,
                         "Run INSTALL SONAME 'lockstep_status', or add "
                         "plugin-load-add=lockstep_status and restart.",
                         "The status plugin is not loaded. /writer fails, and sync time, server "
                         "features, the cluster format and certificates were not checked.");
    }
}

static void check_format(struct ls_doctor *d)
{
    const struct ls_ctl_node *n = ls_doctor_first_synced(d);

    if (n == NULL || ls_ctl_status(n, "lockstep_format_enables")[0] == '\0') {
        return;
    }
    const char *obstacle = ls_ctl_status(n, "lockstep_format_obstacle");
    LS_AUTO char *fix =
        ls_ctl_format("Run `lockstepctl upgrade-format` once you will not downgrade any "
                      "more.%s%s",
                      obstacle[0] != '\0' ? " It is not possible yet: " : "", obstacle);
    ls_doctor_report(
        d, NULL, LS_DOCTOR_NOTE, fix, "The cluster format is %s. Raising it enables: %s.",
        ls_ctl_status(n, "lockstep_format"), ls_ctl_status(n, "lockstep_format_enables"));
}

static void check_mismatches(struct ls_doctor *d)
{
    json_auto_t *all = ls_ctl_mismatches(d->cluster);

    LS_EACH_JSON (item, all) {
        LS_AUTO char *text = ls_ctl_mismatch_text(item);
        LS_AUTO char *fix = ls_ctl_mismatch_fix(item);

        ls_doctor_report(d, NULL, LS_DOCTOR_ERROR, fix, "%s", text);
    }
}

/* ---- differences ---- */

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

static bool same_value(const struct shared *s, const char *a, const char *b)
{
    int64_t a_us, b_us;

    return strcasecmp(a, b) == 0 || (s->source == OPTION && ls_option_parse_period_us(a, &a_us) &&
                                     ls_option_parse_period_us(b, &b_us) && a_us == b_us);
}

/* "1 on a, b; 0 on c". Frees each value when its node is named. Returns the number of groups. */
static size_t list_groups(const struct ls_doctor *d, const struct shared *s, char **values,
                          struct ls_ctl_buf *text)
{
    size_t groups = 0;

    for (size_t i = 0; i < d->cluster->count; i++) {
        if (values[i] == NULL) {
            continue;
        }
        LS_AUTO char *value = ls_ctl_format("%s", values[i]);
        ls_ctl_buf_add(text, "%s'%s' on ", groups++ > 0 ? "; " : "", value);
        for (size_t j = i; j < d->cluster->count; j++) {
            if (values[j] != NULL && same_value(s, value, values[j])) {
                LS_AUTO char *label = ls_doctor_label(d, d->cluster->nodes[j]);
                ls_ctl_buf_add(text, "%s%s", j > i ? ", " : "", label);
                free(values[j]);
                values[j] = NULL;
            }
        }
    }
    return groups;
}

static const char *fix_of(const struct shared *s)
{
    if (strstr(s->name, "version") != NULL) {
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
    /* Appliers keep the values that they began with. */
    return strcmp(s->effect, DDL_DIFFERS) == 0 ? "Use one value in the option files of all nodes, "
                                                 "and restart those that you change."
                                               : "Use one value on all nodes.";
}

static void check_differences(struct ls_doctor *d)
{
    LS_AUTO char **values = ls_alloc((d->cluster->count + 1) * sizeof(*values));

    for (const struct shared *s = shared; s < shared + sizeof(shared) / sizeof(shared[0]); s++) {
        LS_AUTO_BUF struct ls_ctl_buf text = {0};
        for (size_t i = 0; i < d->cluster->count; i++) {
            values[i] = shared_value(d->cluster->nodes[i], s);
        }
        if (list_groups(d, s, values, &text) > 1) {
            ls_doctor_report(d, NULL, s->severity, fix_of(s), "%s is %s. %s.", s->name, text.text,
                             s->effect);
        }
    }
}

const struct ls_doctor_check ls_doctor_nodes_checks[] = {
    {"node-state", .cluster = check_state},
    {"missing-nodes", .cluster = check_missing},
    {"quorum", .cluster = check_quorum},
    {"node-names", .node = check_names},
    {"status-plugin", .node = check_status_plugin},
    {"server-features", .node = ls_doctor_check_server},
    {"cluster-format", .cluster = check_format},
    {"ddl-mismatch", .cluster = check_mismatches},
    {"differences", .cluster = check_differences},
    {0},
};
