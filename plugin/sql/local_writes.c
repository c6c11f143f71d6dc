/* See local_writes.h. */
#include "plugin/sql/local_writes.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#define ON_EACH_NODE "run it on each node after SET SESSION wsrep_on=OFF"

enum role {
    OF_USER,     /* not the server's */
    OF_NODE,     /* each node has its own rows, and no result depends on them */
    OF_OBJECTS,  /* the server writes it for DDL that it does not order */
    OF_ACCOUNTS, /* written only by ordered statements, as are the next two */
    OF_ZONES,
    OF_SERVER,
};

/* A name that ends in an underscore stands for all that begin with it. */
static const struct {
    const char *name;
    enum role role;
} tables_of_mysql[] = {
    {"general_log", OF_NODE},      {"slow_log", OF_NODE},          {"table_stats", OF_NODE},
    {"column_stats", OF_NODE},     {"index_stats", OF_NODE},       {"gtid_slave_pos", OF_NODE},
    {"gtid_slave_pos_", OF_NODE},  {"spider_", OF_NODE},           {"proc", OF_OBJECTS},
    {"func", OF_OBJECTS},          {"event", OF_OBJECTS},          {"plugin", OF_OBJECTS},
    {"global_priv", OF_ACCOUNTS},  {"user", OF_ACCOUNTS},          {"db", OF_ACCOUNTS},
    {"tables_priv", OF_ACCOUNTS},  {"columns_priv", OF_ACCOUNTS},  {"procs_priv", OF_ACCOUNTS},
    {"proxies_priv", OF_ACCOUNTS}, {"roles_mapping", OF_ACCOUNTS}, {"time_zone", OF_ZONES},
    {"time_zone_", OF_ZONES},      {"servers", OF_SERVER},         {"help_", OF_SERVER},
};

static enum role role_of(const char *db, const char *table)
{
    if (strcmp(db, "sys") == 0 && strcmp(table, "sys_config") == 0) {
        return OF_SERVER;
    }
    if (strcmp(db, "mysql") != 0) {
        return OF_USER;
    }
    for (size_t i = 0; i < sizeof(tables_of_mysql) / sizeof(tables_of_mysql[0]); i++) {
        const char *name = tables_of_mysql[i].name;
        const size_t len = strlen(name);

        if (strncmp(table, name, len) == 0 && (table[len] == '\0' || name[len - 1] == '_')) {
            return tables_of_mysql[i].role;
        }
    }
    return OF_USER;
}

bool ls_local_write_engine_keeps_rows(const char *engine)
{
    /* The partitions of a table have an engine each, and so has a sequence. */
    static const char *const harmless[] = {
        "InnoDB",    "partition", "SQL_SEQUENCE", "SEQUENCE", "binlog", "PERFORMANCE_SCHEMA",
        "BLACKHOLE", "FEDERATED", "SPIDER",       "SPHINX",   "S3"};

    for (size_t i = 0; i < sizeof(harmless) / sizeof(harmless[0]); i++) {
        if (strcasecmp(engine, harmless[i]) == 0) {
            return false;
        }
    }
    return true;
}

bool ls_local_write_is_refused(const char *db, const char *table, bool by_dml)
{
    const enum role role = role_of(db, table);

    return role != OF_NODE && (role != OF_OBJECTS || by_dml);
}

bool ls_local_write_differs_by_series(const char *db, const char *table)
{
    const enum role role = role_of(db, table);

    return role != OF_USER && role != OF_ZONES && strcmp(table, "global_priv") != 0 &&
           strcmp(table, "user") != 0 && strcmp(table, "roles_mapping") != 0 &&
           strcmp(table, "proxies_priv") != 0;
}

static const char *advice_for(enum role role)
{
    if (role == OF_USER) {
        return "Convert it with ALTER TABLE ... ENGINE=InnoDB; a counter within groups also "
               "needs ADD KEY (column). To allow rows that exist on one node only, run "
               "'lockstepctl set cluster.other_engines=keep'";
    }
    if (role == OF_ZONES) {
        return "Load time zones with mariadb-tzinfo-to-sql, or " ON_EACH_NODE;
    }
    if (role == OF_ACCOUNTS) {
        return "Change accounts with CREATE USER, ALTER USER, DROP USER, GRANT and REVOKE";
    }
    return role == OF_OBJECTS ? "Use CREATE, ALTER or DROP, or " ON_EACH_NODE
                              : "If you must write it, " ON_EACH_NODE;
}

void ls_local_write_word(const char *db, const char *table, enum ls_local_write_kind kind,
                         char out[LS_LOCAL_WRITE_TEXT_SIZE])
{
    const char *effect = kind == LS_LOCAL_WRITE_ROWS
                             ? "the other nodes would not get this write"
                             : "its rows were kept: the cluster would refuse to load them again";

    if (strcmp(db, "mysql") == 0) {
        snprintf(out, LS_LOCAL_WRITE_TEXT_SIZE,
                 "Table 'mysql.%.64s' is not in InnoDB, so %s. Only a node with patches replicates "
                 "writes to it, and only those of a client's own INSERT, REPLACE, UPDATE or "
                 "DELETE. %s",
                 table, effect, advice_for(role_of(db, table)));
    } else {
        snprintf(out, LS_LOCAL_WRITE_TEXT_SIZE, "Table '%.100s.%.100s' is not in InnoDB, so %s. %s",
                 db, table, effect, advice_for(role_of(db, table)));
    }
}
