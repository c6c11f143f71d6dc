/* Checks of the tables, on one Synced node: DDL is the same on all, or `verify` reports it. */
#include "plugin/ctl/doctor/tables.h"

#include "plugin/ctl/frame/privileges.h"

#include <stdlib.h>
#include <string.h>

#define NAMES_SHOWN 10

#define USER_DATABASES                                                                             \
    "TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')"
/* Binary, because information_schema takes the tables t and T for one. */
#define NAME                                                                                       \
    "BINARY CONCAT('`', REPLACE(TABLE_SCHEMA, '`', '``'), '`.`', REPLACE(TABLE_NAME, '`', '``'), " \
    "'`') AS name"
#define BASE_TABLES                                                                                \
    "SELECT " NAME " FROM information_schema.TABLES WHERE " USER_DATABASES                         \
    " AND TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED')"

/* Reports the tables that the query names, if any. The text shows the first few, JSON all. */
static void report_tables(struct ls_doctor *d, const char *query, enum ls_doctor_severity severity,
                          const char *fix, const char *what, const char *effect)
{
    struct ls_ctl_node *n = ls_doctor_first_synced(d);
    struct ls_ctl_buf shown = {0};

    if (n == NULL) {
        return;
    }
    n->timeout_us = d->timeout_us;
    json_t *rows = ls_ctl_rows(n, "%s ORDER BY name", query);
    n->timeout_us = ls_ctl_common.timeout_us;
    if (rows == NULL) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING, "With very many tables, raise --timeout.",
                         "Tables %s were not looked for: %s", what, n->error);
        return;
    }
    json_t *names = json_array();
    size_t count = json_array_size(rows);
    for (size_t i = 0; i < count; i++) {
        json_array_append(names, json_object_get(json_array_get(rows, i), "name"));
        if (i < NAMES_SHOWN) {
            ls_ctl_buf_add(&shown, "%s%s", i > 0 ? ", " : "",
                           ls_ctl_json_get(json_array_get(rows, i), "name"));
        }
    }
    if (count > NAMES_SHOWN) {
        ls_ctl_buf_add(&shown, " and %zu more (see --json)", count - NAMES_SHOWN);
    }
    if (count > 0) {
        json_object_set(ls_doctor_report(d, NULL, severity, fix, "%s %s: %s. %s",
                                         count == 1 ? "Table" : "Tables", what, shown.text, effect),
                        "tables", names);
    }
    json_decref(names);
    json_decref(rows);
    ls_ctl_buf_free(&shown);
}

static void check_privileges(struct ls_doctor *d)
{
    struct ls_ctl_node *n = ls_doctor_first_synced(d);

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

/* COLUMN_KEY is also PRI for a unique index on NOT NULL columns, which serves as well. */
static void check_primary_keys(struct ls_doctor *d)
{
    report_tables(d,
                  BASE_TABLES " AND ENGINE = 'InnoDB' EXCEPT SELECT " NAME
                              " FROM information_schema.COLUMNS WHERE " USER_DATABASES
                              " AND COLUMN_KEY = 'PRI'",
                  LS_DOCTOR_WARNING,
                  "Make existing columns the key, or run the statements that `lockstepctl doctor "
                  "--key-sql DB.TABLE` prints. Never just add an AUTO_INCREMENT column: each node "
                  "would number the rows in its own order.",
                  "without a primary key",
                  "Appliers scan such a table for each changed row, which can stall the cluster.");
}

static void check_storage_engines(struct ls_doctor *d)
{
    const struct ls_ctl_node *n = ls_doctor_first_synced(d);
    const char *mode = n != NULL ? ls_ctl_variable(n, "wsrep_mode") : "";
    const char *fix = "Stop the writes to it, and run ALTER TABLE ... ENGINE=InnoDB. Each node "
                      "still has its own rows: save them with mariadb-dump on each node, and load "
                      "the right dump on one, which replaces the table on all.";
    char *replicated =
        ls_ctl_format("ENGINE IN ('%s', '%s')", strstr(mode, "REPLICATE_MYISAM") ? "MyISAM" : "-",
                      strstr(mode, "REPLICATE_ARIA") ? "Aria" : "-");
    char *query = ls_ctl_format(BASE_TABLES " AND ENGINE <> 'InnoDB' AND NOT %s", replicated);

    report_tables(d, query, LS_DOCTOR_ERROR, fix, "not in InnoDB",
                  "Their rows are not replicated, and are lost when their node receives an SST.");
    free(query);
    if (strstr(mode, "REPLICATE_") != NULL) {
        query = ls_ctl_format(BASE_TABLES " AND %s", replicated);
        report_tables(d, query, LS_DOCTOR_WARNING, fix, "replicated by wsrep_mode",
                      "Each write blocks the cluster like DDL, and can have another result on "
                      "each node.");
        free(query);
    }
    free(replicated);
}

static void check_hash_keys(struct ls_doctor *d)
{
    report_tables(d,
                  BASE_TABLES " AND ENGINE = 'InnoDB' INTERSECT SELECT " NAME
                              " FROM information_schema.STATISTICS WHERE " USER_DATABASES
                              " AND NON_UNIQUE = 0 AND INDEX_TYPE = 'HASH'",
                  LS_DOCTOR_WARNING,
                  "Make a prefix of the column unique instead. Or, to compare whole values byte "
                  "for byte, a new column: BINARY(32) AS (UNHEX(SHA2(col, 256))) STORED UNIQUE.",
                  "with a unique key USING HASH",
                  "Two nodes can accept the same value, or apply its changes out of order; then a "
                  "row is lost or a node leaves.");
}

const struct ls_doctor_check ls_doctor_tables_checks[] = {
    {"privileges", .cluster = check_privileges},
    {"primary-key", .cluster = check_primary_keys},
    {"storage-engine", .cluster = check_storage_engines},
    {"hash-key", .cluster = check_hash_keys},
    {0},
};
