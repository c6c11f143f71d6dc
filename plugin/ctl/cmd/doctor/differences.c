/* Compares the nodes' settings and versions. */
#include "plugin/ctl/cmd/doctor/checks.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/options.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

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

void ls_doctor_check_differences(struct ls_doctor *d)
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
