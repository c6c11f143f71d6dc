/* Checks of the tables, sequences and events, on one Synced node: DDL is the same on all, or
 * `verify` reports it. */
#include "plugin/ctl/schema/checks.h"

#include "gcomm/core/engine_policy.h"
#include "plugin/ctl/cluster/privileges.h"
#include "plugin/ctl/cluster/scheduled_events.h"
#include "plugin/ctl/schema/names.h"
#include "plugin/sql/misread.h"

#include <stdlib.h>
#include <string.h>

#define NAMES_SHOWN 10
constexpr int64_t TIMEOUT_US = 60'000'000;
#define INCREMENT " increment by "

#define NAME LS_TABLE_NAME " AS name"
#define TABLES "SELECT " NAME " FROM information_schema.TABLES WHERE " LS_USER_DATABASES
#define BASE_TABLES TABLES " AND TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED')"

/* Before `init`, a server without a provider. */
static bool is_standalone(const struct ls_doctor *d)
{
    return d->target != LS_CTL_NO_PROVIDER && d->cluster->nodes[0]->mysql != NULL &&
           d->cluster->nodes[0]->provider == LS_CTL_NO_PROVIDER;
}

static struct ls_ctl_node *witness(const struct ls_doctor *d)
{
    return is_standalone(d) ? d->cluster->nodes[0] : ls_doctor_first_synced(d);
}

static enum ls_ctl_provider provider_of(const struct ls_doctor *d, const struct ls_ctl_node *n)
{
    return d->target != LS_CTL_NO_PROVIDER ? d->target : n->provider;
}

/* The names that the query gives, for json_decref(). NULL: there is no node, or the failure has
 * been reported. */
static json_t *find_tables(struct ls_doctor *d, const char *query, const char *kind,
                           const char *what)
{
    struct ls_ctl_node *n = witness(d);

    if (n == NULL) {
        return NULL;
    }
    n->timeout_us = d->timeout_us;
    json_auto_t *rows = ls_ctl_rows(n, "%s ORDER BY name", query);
    n->timeout_us = ls_ctl_common.timeout_us;
    if (rows == NULL) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING,
                         d->target == LS_CTL_NO_PROVIDER
                             ? "With very many tables, raise --timeout."
                             : "Run `lockstepctl doctor` in the cluster, and raise --timeout.",
                         "%ss %s were not looked for: %s", kind, what, n->error);
        return NULL;
    }
    json_t *names = json_array();
    LS_EACH_JSON (row, rows) {
        json_array_append(names, json_object_get(row, "name"));
    }
    return names;
}

json_t *ls_doctor_report_names(struct ls_doctor *d, json_t *names, enum ls_doctor_severity severity,
                               const char *fix, const char *kind, const char *what,
                               const char *effect)
{
    const size_t count = json_array_size(names);
    LS_AUTO_BUF struct ls_ctl_buf shown = {};
    json_t *finding = NULL;

    for (size_t i = 0; i < count && i < NAMES_SHOWN; i++) {
        ls_ctl_buf_add(&shown, "%s%s", i > 0 ? ", " : "",
                       json_string_value(json_array_get(names, i)));
    }
    if (count > NAMES_SHOWN) {
        ls_ctl_buf_add(&shown, " and %zu more (see --json)", count - NAMES_SHOWN);
    }
    if (count > 0) {
        finding = ls_doctor_report(d, NULL, severity, fix, "%s%s %s: %s. %s", kind,
                                   count == 1 ? "" : "s", what, shown.text, effect);
        json_object_set(finding, "tables", names);
    }
    json_decref(names);
    return finding;
}

static json_t *report_tables(struct ls_doctor *d, const char *query,
                             enum ls_doctor_severity severity, const char *fix, const char *what,
                             const char *effect)
{
    return ls_doctor_report_names(d, find_tables(d, query, "Table", what), severity, fix, "Table",
                                  what, effect);
}

/* Gives a finding, which may be NULL, the statement "ALTER kind name change" for each of its names.
 */
static void offer(json_t *finding, const char *kind, const char *change)
{
    const json_t *names = json_object_get(finding, "tables");
    json_t *sql = json_array();

    LS_EACH_JSON (name, names) {
        LS_AUTO char *text = ls_ctl_format("ALTER %s %s %s", kind, json_string_value(name), change);
        json_array_append_new(sql, ls_ctl_json_text(text));
    }
    json_object_set_new(finding, "sql", sql);
}

static void check_privileges(struct ls_doctor *d)
{
    struct ls_ctl_node *n = witness(d);

    if (n == NULL) {
        ls_doctor_report(d, NULL, LS_DOCTOR_WARNING, "Run doctor again when one is.",
                         "The tables were not checked, because no node is Synced.");
    } else if (!ls_ctl_has_privilege(n, "SELECT", NULL) &&
               !ls_ctl_has_privilege(n, "REFERENCES", NULL)) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING,
                         "Grant it REFERENCES ON *.*, which shows definitions and no rows.",
                         "Only the tables that this account can see were checked.");
    }
}

/* COLUMN_KEY is also PRI for a unique index on NOT NULL columns, which serves as well. On a single
 * server, the tables that are yet to be converted count too. */
static void check_primary_keys(struct ls_doctor *d)
{
    LS_AUTO char *query = ls_ctl_format(
        "%s AND ENGINE IN ('InnoDB'%s) EXCEPT SELECT %s", BASE_TABLES,
        is_standalone(d) ? ", 'MyISAM', 'Aria', 'MEMORY', 'CSV', 'ARCHIVE', 'MRG_MyISAM'" : "",
        NAME " FROM information_schema.COLUMNS WHERE " LS_USER_DATABASES " AND COLUMN_KEY = 'PRI'");

    report_tables(d, query, LS_DOCTOR_WARNING,
                  is_standalone(d)
                      ? "Make existing columns the key. Or add one that applications do not see, "
                        "once the table is in InnoDB: ALTER TABLE ... ADD row_id BIGINT UNSIGNED "
                        "INVISIBLE AUTO_INCREMENT PRIMARY KEY."
                      : "Make existing columns the key, or run the statements that `lockstepctl "
                        "doctor --key-sql DB.TABLE` prints. With Galera, never just add an "
                        "AUTO_INCREMENT column: each node would number the rows in its own order.",
                  "without a primary key",
                  "Appliers can have to scan such a table, which can stall the cluster.");
}

static bool refuses_writes(const struct ls_doctor *d, const struct ls_ctl_node *n)
{
    return n != NULL && d->target == LS_CTL_NO_PROVIDER &&
           ls_ctl_status_number(n, "lockstep_format", 0) > 0 &&
           !ls_ctl_status_is(n, "lockstep_other_engines", "keep");
}

static void check_storage_engines(struct ls_doctor *d)
{
    const struct ls_ctl_node *n = witness(d);
    const char *mode = n != NULL ? ls_ctl_variable(n, "wsrep_mode") : "";
    const char *fix =
        "Stop the writes to it, and run ALTER TABLE ... ENGINE=InnoDB. That is refused "
        "if the nodes have different rows. Then first copy those of the right node, with "
        "`lockstepctl repair DB.TABLE --from NODE`. If an AUTO_INCREMENT column counts within "
        "groups, also ADD KEY on it in that statement.";
    LS_AUTO char *replicated =
        ls_ctl_format("ENGINE IN ('%s', '%s')", strstr(mode, "REPLICATE_MYISAM") ? "MyISAM" : "-",
                      strstr(mode, "REPLICATE_ARIA") ? "Aria" : "-");
    LS_AUTO char *query =
        ls_ctl_format(BASE_TABLES " AND ENGINE <> 'InnoDB' AND NOT %s", replicated);

    report_tables(
        d, query, LS_DOCTOR_ERROR, fix, "not in InnoDB",
        refuses_writes(d, n)
            ? "Their rows are not replicated, so writes to them are refused."
            : "Their rows are not replicated, and are lost when their node receives an SST.");
    if (strstr(mode, "REPLICATE_") != NULL) {
        LS_AUTO char *by_mode = ls_ctl_format(BASE_TABLES " AND %s", replicated);
        report_tables(d, by_mode, LS_DOCTOR_WARNING, fix, "replicated by wsrep_mode",
                      "Each write blocks the cluster like DDL, and can have another result on "
                      "each node.");
    }
}

/* Galera does not certify such keys. */
static void check_hash_keys(struct ls_doctor *d)
{
    const struct ls_ctl_node *n = witness(d);

    if (n == NULL || provider_of(d, n) == LS_CTL_LOCKSTEP) {
        return;
    }
    report_tables(d,
                  BASE_TABLES " AND ENGINE = 'InnoDB' INTERSECT SELECT " NAME
                              " FROM information_schema.STATISTICS WHERE " LS_USER_DATABASES
                              " AND NON_UNIQUE = 0 AND INDEX_TYPE = 'HASH'",
                  LS_DOCTOR_WARNING,
                  "Make a prefix of the column unique instead. Or, to compare whole values byte "
                  "for byte, a new column: BINARY(32) AS (UNHEX(SHA2(col, 256))) STORED UNIQUE.",
                  "with a unique key USING HASH",
                  "With Galera, two nodes can accept the same value, or "
                  "apply its changes out of order; then a "
                  "row is lost or a node leaves.");
}

static bool adds_partitions_itself(struct ls_doctor *d, const char *name)
{
    struct ls_ctl_node *n = witness(d);
    json_auto_t *rows = ls_ctl_rows(n, "SHOW CREATE TABLE %s", name);
    const char *text = ls_ctl_json_get(json_array_get(rows, 0), "Create Table");

    if (rows == NULL) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING, "Run doctor again.",
                         "Table %s was not checked: %s", name, n->error);
    }
    return ls_sql_adds_partitions_itself(&(struct ls_sql_text){.at = text, .len = strlen(text)});
}

/* A cluster refuses a new such table, but one can be older, or come from a dump. */
static void check_automatic_partitions(struct ls_doctor *d)
{
    const char *what = "with PARTITION BY SYSTEM_TIME ... AUTO";
    json_auto_t *candidates = find_tables(
        d, TABLES " AND TABLE_TYPE = 'SYSTEM VERSIONED' AND CREATE_OPTIONS LIKE '%partitioned%'",
        "Table", what);
    json_t *names = json_array();

    LS_EACH_JSON (name, candidates) {
        if (witness(d) != NULL && adds_partitions_itself(d, json_string_value(name))) {
            json_array_append(names, name);
        }
    }
    ls_doctor_report_names(
        d, names, LS_DOCTOR_WARNING,
        "Give ALTER TABLE the PARTITION BY clause of SHOW CREATE TABLE, without AUTO. "
        "From then on, add partitions with ALTER TABLE ... ADD PARTITION.",
        "Table", what,
        "A write that is rolled back can add a partition on its own node only, and a "
        "later DROP PARTITION then gets that node voted out.");
}

/* SHOW CREATE needs no privilege to read rows. False: the failure has been reported. */
static bool read_increment(struct ls_doctor *d, const char *name, long long *increment)
{
    struct ls_ctl_node *n = witness(d);
    json_auto_t *rows = ls_ctl_rows(n, "SHOW CREATE SEQUENCE %s", name);
    const char *at = NULL;

    for (const char *next = ls_ctl_json_get(json_array_get(rows, 0), "Create Table");
         (next = strstr(next, INCREMENT)) != NULL; next++) {
        at = next; /* the name comes before, and may have these words too */
    }
    if (at != NULL) {
        *increment = strtoll(at + strlen(INCREMENT), NULL, 10);
    } else {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING, "Run doctor again.",
                         "Sequence %s was not checked: %s", name, n->error);
    }
    return at != NULL;
}

/* The server does not certify the values of a sequence, with NOCACHE neither. */
static void check_sequences(struct ls_doctor *d)
{
    if (d->target != LS_CTL_GALERA && witness(d) != NULL &&
        ls_ctl_status_is(witness(d), "lockstep_transparent", "ON")) {
        return;
    }
    const char *effect =
        "Nodes that draw from it at the same time get the same values, without an error.";
    json_auto_t *names =
        find_tables(d, TABLES " AND TABLE_TYPE = 'SEQUENCE'", "Sequence", "with an increment");
    json_t *plain = json_array(), *others = json_array();
    long long increment = 0;

    for (size_t i = 0;
         i < json_array_size(names) && witness(d) != NULL && witness(d)->mysql != NULL; i++) {
        json_t *name = json_array_get(names, i);
        if (read_increment(d, json_string_value(name), &increment) && increment != 0) {
            json_array_append(increment == 1 ? plain : others, name);
        }
    }
    offer(ls_doctor_report_names(d, plain, LS_DOCTOR_WARNING,
                                 "Give each node its own values, with gaps, as for AUTO_INCREMENT:",
                                 "Sequence", "with INCREMENT BY 1", effect),
          "SEQUENCE", "INCREMENT BY 0");
    ls_doctor_report_names(
        d, others, LS_DOCTOR_WARNING,
        "Use it on one node only. Or, if it may count upwards in other steps, run ALTER "
        "SEQUENCE ... INCREMENT BY 0.",
        "Sequence", "with another increment than 0 or 1", effect);
}

static void check_events(struct ls_doctor *d)
{
    if (is_standalone(d)) {
        ls_doctor_report_names(
            d,
            find_tables(d,
                        "SELECT CONCAT('`', REPLACE(EVENT_SCHEMA, '`', '``'), '`.`',"
                        " REPLACE(EVENT_NAME, '`', '``'), '`') AS name"
                        " FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'",
                        "Event", "to be run"),
            LS_DOCTOR_NOTE,
            "`lockstepctl status` names an event that runs on several nodes, or on none.", "Event",
            "to be run", "Only this node will run them, as long as it receives no SST.");
        return;
    }
    json_auto_t *findings = ls_doctor_event_findings(d->cluster);

    LS_EACH_JSON (f, findings) {
        bool warning = ls_ctl_json_true(f, "warning");
        json_object_set(ls_doctor_report(d, NULL, warning ? LS_DOCTOR_WARNING : LS_DOCTOR_NOTE,
                                         ls_ctl_json_get(f, "fix"), "%s.",
                                         ls_ctl_json_get(f, "text")),
                        "sql", json_object_get(f, "sql"));
    }
}

/* In a running cluster, the check log-encryption reports what the settings encrypt. Without a
 * plugin for keys, no table need be opened. */
static void check_encrypted_tables(struct ls_doctor *d)
{
    const struct ls_ctl_node *n = witness(d);
    bool in_clear = d->target == LS_CTL_GALERA;

    LS_EACH_NODE (other, d->cluster) {
        in_clear = in_clear || (other->mysql != NULL && !ls_doctor_encrypts_log(other));
    }
    if (n == NULL || !in_clear) {
        return;
    }
    const bool all = d->target != LS_CTL_NO_PROVIDER &&
                     ls_doctor_variable_is_not(n, "innodb_encrypt_tables", "OFF");
    json_auto_t *plugins =
        find_tables(d,
                    "SELECT PLUGIN_NAME AS name FROM information_schema.PLUGINS"
                    " WHERE PLUGIN_TYPE = 'ENCRYPTION' AND PLUGIN_STATUS = 'ACTIVE'",
                    "Plugin", "for keys");
    if (json_array_size(plugins) > 0) {
        report_tables(d,
                      all ? BASE_TABLES " AND ENGINE = 'InnoDB'"
                          : BASE_TABLES " AND CREATE_OPTIONS REGEXP '`?ENCRYPTED`?=.?YES'",
                      LS_DOCTOR_WARNING, ls_doctor_log_encryption_fix(provider_of(d, n)),
                      "with encryption", "The write-set log has their recent rows in clear text.");
    }
}

const struct ls_doctor_check ls_doctor_tables_checks[] = {
    {"privileges", .cluster = check_privileges},
    {"primary-key", .cluster = check_primary_keys},
    {"storage-engine", .cluster = check_storage_engines},
    {"hash-key", .cluster = check_hash_keys},
    {"auto-partitions", .cluster = check_automatic_partitions},
    {"sequences", .cluster = check_sequences},
    {"events", .cluster = check_events},
    {"encrypted-tables", .cluster = check_encrypted_tables},
    {0},
};

json_t *ls_doctor_schema_findings(const struct ls_ctl_cluster *c, enum ls_ctl_provider target,
                                  const struct ls_ctl_list *ignored)
{
    struct ls_doctor d = {
        .cluster = c, .timeout_us = TIMEOUT_US, .findings = json_array(), .target = target};

    ls_doctor_run(&d, ls_doctor_tables_checks, ignored);
    return d.findings;
}
