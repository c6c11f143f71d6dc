/* Checks of settings that can lose data, or make nodes diverge or leave. */
#include "plugin/ctl/archive/health/health.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cmd/doctor/checks.h"
#include "plugin/problems/units.h"
#include "plugin/records/job.h"
#include "plugin/records/needed_settings.h"
#include "sst/transport/script.h"

#include <string.h>
#include <strings.h>

constexpr double AMPLE_CACHE_BYTES = 4e9;
#define MANY_CONNECT_ERRORS 1000000
#define IGNORE_ALL_DDL_ERRORS 4 /* a bit of wsrep_ignore_apply_errors */

/* With a binary log, InnoDB syncs a transaction's prepare and not its commit. The server's recovery
 * rolls it back unless the binary log has it. */
static void check_binlog_durability(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    bool galera = n->provider == LS_CTL_GALERA;

    if ((galera || ls_doctor_option_is(n, "log.sync", "none")) &&
        ls_doctor_variable_is(n, "log_bin", "ON") &&
        ls_doctor_variable_is_not(n, "sync_binlog", "1")) {
        ls_doctor_report(d, n, LS_DOCTOR_ERROR, "Set sync_binlog=1.",
                         "%s, log_bin is ON and sync_binlog is %s. The last acknowledged commits "
                         "are lost when all nodes lose power.",
                         galera ? "Galera syncs nothing itself" : "log.sync is none",
                         ls_ctl_variable(n, "sync_binlog"));
    }
}

static void check_durability(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    const char *flush = ls_ctl_variable(n, "innodb_flush_log_at_trx_commit");

    if (strcmp(flush, "0") != 0 && strcmp(flush, "2") != 0) {
        check_binlog_durability(d, n);
        return;
    }
    if (n->provider == LS_CTL_GALERA) {
        ls_doctor_report(d, n, LS_DOCTOR_ERROR,
                         "Set innodb_flush_log_at_trx_commit=1, or switch to Lockstep, whose log "
                         "makes commits durable.",
                         "innodb_flush_log_at_trx_commit is %s, and Galera syncs nothing itself. "
                         "Acknowledged commits are lost when all nodes lose power.",
                         flush);
    } else if (ls_doctor_option_is(n, "log.sync", "none")) {
        ls_doctor_report(d, n, LS_DOCTOR_ERROR,
                         ls_doctor_option_is(n, "cluster.guarantees", "galera")
                             ? "Remove cluster.guarantees=galera and restart, or set "
                               "innodb_flush_log_at_trx_commit=1."
                             : "Remove log.sync=none, or set innodb_flush_log_at_trx_commit=1.",
                         "log.sync is none and innodb_flush_log_at_trx_commit is %s. Acknowledged "
                         "commits are lost when all nodes lose power.",
                         flush);
    }
}

static void check_binary_log(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    if (!ls_doctor_variable_is(n, "log_bin", "ON")) {
        return;
    }
    if (ls_doctor_variable_is(n, "log_slave_updates", "OFF")) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING, "Set log_slave_updates=ON, and restart.",
                         "log_slave_updates is OFF, so the binary log lacks the commits of the "
                         "other nodes. Replicas and point-in-time recovery lose them.");
    }
    /* A log that only a server without patches needs is not meant for replicas. */
    const char *name = strrchr(ls_ctl_variable(n, "log_bin_basename"), '/');
    const bool is_for_replicas = name == NULL || strcmp(name + 1, LS_NEEDED_BINLOG_NAME) != 0;

    if (ls_doctor_variable_is_not(n, "sync_binlog", "1")) {
        ls_doctor_report(d, n, is_for_replicas ? LS_DOCTOR_WARNING : LS_DOCTOR_NOTE,
                         "Set sync_binlog=1.",
                         "sync_binlog is %s. The end of the binary log is lost in a power cut, and "
                         "its replicas must then be rebuilt.",
                         ls_ctl_variable(n, "sync_binlog"));
    }
}

/* A node that runs has none, unless it is of an older release. */
static void check_binlog_filter(struct ls_doctor *d)
{
    const char *filter = ls_ctl_server_filter();

    for (size_t i = 0; filter != NULL && i < d->cluster->count; i++) {
        const struct ls_ctl_node *n = d->cluster->nodes[i];

        if (ls_doctor_examines(n) && n->address[0] == '/') {
            ls_doctor_report(d, n, LS_DOCTOR_ERROR,
                             "Remove it from the option file. Filter on the asynchronous replicas "
                             "instead, or only the named connection to a source.",
                             "%s is set. It would keep writes on one node, so the node refuses its "
                             "next start.",
                             filter);
        }
    }
}

static void check_split_brain(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    static const char *const names[] = {"pc.ignore_sb", "pc.ignore_quorum"};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (ls_doctor_flag_is(n, names[i], true)) {
            ls_doctor_report(d, n, LS_DOCTOR_ERROR,
                             "Turn it off in wsrep_provider_options. Add an arbitrator if there "
                             "are only two nodes.",
                             "%s is on. In a network partition both sides take writes, and those "
                             "of one side are lost.",
                             names[i]);
        }
    }
}

static void check_bootstrap(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    const char *address = ls_ctl_variable(n, "wsrep_cluster_address");
    LS_AUTO char *configured =
        n->address[0] == '/' ? ls_ctl_server_setting("wsrep-cluster-address") : NULL;

    /* The option files count where they can be read: a start uses them. */
    address = configured != NULL ? configured : address;
    if (strncasecmp(address, "gcomm://", 8) == 0 && (address[8] == '\0' || address[8] == '?')) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING,
                         "List all nodes in wsrep_cluster_address in the configuration file.",
                         "wsrep_cluster_address names no node. The next start tries to bootstrap "
                         "a second cluster.");
    }
}

/* Appliers and open sessions keep the values that they began with. */
#define RESTART ", and restart"
#define COMPARE ", reconnect the clients, and compare the nodes with `lockstepctl verify`"

static const struct required {
    const char *name, *value;
    enum ls_doctor_severity severity;
    const char *otherwise;
    const char *then; /* what else the fix takes */
} required[] = {
    {"wsrep_on", "ON", LS_DOCTOR_ERROR, "Writes on this node are not replicated", COMPARE},
    {"binlog_format", "ROW", LS_DOCTOR_ERROR, "Statements can have another result on each node",
     COMPARE},
    {"default_storage_engine", "InnoDB", LS_DOCTOR_WARNING, "Only tables in InnoDB are replicated",
     RESTART},
    {"innodb_autoinc_lock_mode", "2", LS_DOCTOR_WARNING,
     "Inserts can deadlock with appliers on the AUTO_INCREMENT lock", RESTART},
    {"wsrep_osu_method", "TOI", LS_DOCTOR_WARNING, "DDL changes only this node", COMPARE},
    {"wsrep_certify_nonpk", "ON", LS_DOCTOR_WARNING, "Writes to tables without a primary key fail",
     ""},
    {"wsrep_slave_fk_checks", "ON", LS_DOCTOR_WARNING,
     "In releases of MariaDB before MDEV-38787, appliers then skip the cascades of foreign keys",
     ", and compare the nodes with `lockstepctl verify`"},
};

static void check_replication_settings(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    for (size_t i = 0; i < sizeof(required) / sizeof(required[0]); i++) {
        const struct required *r = &required[i];
        if (ls_doctor_variable_is_not(n, r->name, r->value)) {
            LS_AUTO char *fix = ls_ctl_format("Set %s=%s%s.", r->name, r->value, r->then);
            ls_doctor_report(d, n, r->severity, fix, "%s is %s. %s.", r->name,
                             ls_ctl_variable(n, r->name), r->otherwise);
        }
    }
    if (ls_doctor_variable_is(n, "wsrep_forced_binlog_format", "STATEMENT") ||
        ls_doctor_variable_is(n, "wsrep_forced_binlog_format", "MIXED")) {
        ls_doctor_report(d, n, LS_DOCTOR_ERROR, "Set wsrep_forced_binlog_format=NONE.",
                         "wsrep_forced_binlog_format is %s. Statements can have another result on "
                         "each node.",
                         ls_ctl_variable(n, "wsrep_forced_binlog_format"));
    }
    if (ls_doctor_variable_is(n, "secure_timestamp", "YES")) {
        ls_doctor_report(
            d, n, LS_DOCTOR_ERROR,
            "Set secure_timestamp=SUPER and restart. Then run "
            "'lockstepctl verify'.",
            "secure_timestamp is YES. Appliers use their own clock, so nodes can store "
            "different times.");
    }
    if (ls_doctor_variable_is(n, "unique_checks", "OFF") &&
        ls_doctor_variable_is(n, "foreign_key_checks", "OFF")) {
        ls_doctor_report(
            d, n, LS_DOCTOR_WARNING, "Turn them off only in sessions that load dumps.",
            "unique_checks and foreign_key_checks are both OFF. A failing statement %s.",
            n->provider == LS_CTL_GALERA ? "can undo earlier inserts on this node only"
                                         : "can roll its whole transaction back, with error 1213");
    }
}

static void check_apply_errors(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    int64_t mask = ls_ctl_json_number(n->variables, "wsrep_ignore_apply_errors", 0);

    if ((mask & IGNORE_ALL_DDL_ERRORS) != 0) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING, "Set wsrep_ignore_apply_errors=3.",
                         "wsrep_ignore_apply_errors is %lld. DDL that fails on this node is "
                         "ignored, and the node stays in the cluster with another schema.",
                         (long long)mask);
    }
}

/* The provider lifts the other limits. It cannot reach this one on a stream's connection. */
static void check_applier_limits(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    double cache = ls_doctor_number(n->variables, "max_binlog_cache_size", AMPLE_CACHE_BYTES);

    if (ls_doctor_variable_is(n, "log_bin", "ON") && cache < AMPLE_CACHE_BYTES) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING,
                         "Set max_binlog_cache_size=18446744073709547520, its default.",
                         "max_binlog_cache_size is %s. A larger streaming transaction of another "
                         "node fails here; the node then leaves and needs an SST.",
                         ls_ctl_bytes((int64_t)cache).text);
    }
}

static void check_sst_method(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    const char *fix = "Set wsrep_sst_method=mariabackup, with wsrep_sst_auth.";
    const char *method = ls_ctl_variable(n, "wsrep_sst_method");
    bool dump = strcmp(method, "mysqldump") == 0;

    if (strcmp(method, "skip") == 0) {
        ls_doctor_report(d, n, LS_DOCTOR_ERROR, fix,
                         "wsrep_sst_method is skip. When this node needs an SST, it joins without "
                         "the data and is inconsistent.");
    } else if (dump && ls_doctor_variable_is_not(n, "wsrep_sync_wait", "0")) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING, fix,
                         "wsrep_sst_method is mysqldump, and the global wsrep_sync_wait is not 0. "
                         "An SST fails with error 1205.");
    } else if (dump || strncmp(method, "rsync", 5) == 0) {
        ls_doctor_report(d, n, LS_DOCTOR_NOTE, fix,
                         "wsrep_sst_method is %s, which blocks writes on the donor for the whole "
                         "SST.",
                         method);
    }
}

static void check_isolation(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    if (ls_doctor_variable_is(n, "innodb_snapshot_isolation", "OFF")) {
        ls_doctor_report(d, n, LS_DOCTOR_NOTE,
                         "Set innodb_snapshot_isolation=ON if the application retries failed "
                         "transactions, or read with FOR UPDATE.",
                         "innodb_snapshot_isolation is OFF. A transaction that reads a row and "
                         "then writes it can overwrite an update from another node.");
    }
}

/* All clients of a proxy have its address, so a block hits them all. */
static void check_connections(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    double limit = ls_doctor_number(n->variables, "max_connect_errors", MANY_CONNECT_ERRORS);
    bool blocks = ls_ctl_status(n, "lockstep_refused_host")[0] != '\0';

    if (blocks ||
        (ls_ctl_status_is(n, "lockstep_proxy_checked", "ON") &&
         ls_doctor_variable_is(n, "skip_name_resolve", "OFF") && limit < MANY_CONNECT_ERRORS)) {
        ls_doctor_report(d, n, blocks ? LS_DOCTOR_WARNING : LS_DOCTOR_NOTE,
                         "Set max_connect_errors=4294967295 with `lockstepctl set`, or "
                         "skip_name_resolve if no account names a host. FLUSH HOSTS ends a block.",
                         "After %.0f connections in a row that do not log in, as of a port check, "
                         "the server blocks their host. Through a proxy, that locks out all "
                         "clients.",
                         limit);
    }
    if (ls_ctl_status_is(n, "lockstep_refused_full", "ON")) {
        ls_doctor_report(d, n, LS_DOCTOR_WARNING,
                         "Raise max_connections with `lockstepctl set` on a node that is not full, "
                         "or make the pools smaller.",
                         "The server refuses connections, because it has reached max_connections.");
    }
}

static void check_archive(struct ls_doctor *d)
{
    const struct ls_ctl_node *n = ls_doctor_first_synced(d);
    json_auto_t *findings = n != NULL ? ls_archive_findings(n) : NULL;

    LS_EACH_JSON (finding, findings) {
        bool warning = ls_ctl_json_true(finding, "warning");

        LS_AUTO char *fix = ls_ctl_format("Take a backup with `lockstepctl backup` if there is "
                                          "none or the archive has a gap. On each node, check %s.",
                                          ls_advice_on_archiver());
        ls_doctor_report(
            d, NULL, warning ? LS_DOCTOR_WARNING : LS_DOCTOR_NOTE,
            warning ? fix
                    : "'lockstepctl restore --to latest --datadir NEW_DIR --dry-run' checks the "
                      "archive.",
            "%s.", ls_ctl_json_get(finding, "text"));
    }
}

/* A note, since other programs may take them. */
static void check_backups(struct ls_doctor *d)
{
    const struct ls_ctl_node *n = ls_doctor_first_synced(d);
    LS_AUTO char *store = ls_store_configured();

    if (n != NULL && ls_ctl_has_jobs(n) && store == NULL &&
        ls_ctl_job_number(n, LS_JOB_BACKUP, "every") == 0) {
        ls_doctor_report(
            d, NULL, LS_DOCTOR_NOTE,
            "Run `lockstepctl backup setup DIR` on each node, unless another program "
            "takes backups.",
            "Lockstep takes no backups of this cluster. A wrong DROP or DELETE reaches "
            "all nodes at once.");
    }
}

/* ---- tables outside the data directory ---- */

/* Names the tables whose files are outside the data directory, if an SST cannot copy them. */

#define NAMED_MAX 10

/* InnoDB has a tablespace for each partition, with a relative path in the data directory. */
#define OF_INNODB                                                                                  \
    "SELECT DISTINCT REPLACE(SUBSTRING_INDEX(NAME, '#P#', 1), '/', '.') AS name "                  \
    "FROM information_schema.INNODB_SYS_TABLESPACES "                                              \
    "WHERE NAME LIKE '%/%' AND FILENAME LIKE '/%' ORDER BY 1"
/* A tablespace is named after its path, which a rename into another database does not change. */
#define MISPLACED                                                                                  \
    "SELECT DISTINCT REPLACE(SUBSTRING_INDEX(t.NAME, '#P#', 1), '/', '.') AS name "                \
    "FROM information_schema.INNODB_SYS_TABLESPACES s "                                            \
    "JOIN information_schema.INNODB_SYS_TABLES t USING (SPACE) "                                   \
    "WHERE s.NAME LIKE '%/%' AND FILENAME LIKE '/%' AND t.NAME NOT LIKE '%/FTS!_%' ESCAPE '!' "    \
    "AND SUBSTRING_INDEX(t.NAME, '/', 1) <> SUBSTRING_INDEX(s.NAME, '/', 1) ORDER BY 1"
/* The other storage engines show it only in SHOW CREATE TABLE. */
#define CANDIDATES                                                                                 \
    "SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) AS name, CONCAT('`', REPLACE(TABLE_SCHEMA, "     \
    "'`', '``'), '`.`', REPLACE(TABLE_NAME, '`', '``'), '`') AS quoted, ENGINE AS engine "         \
    "FROM information_schema.TABLES WHERE ENGINE IN ('MyISAM', 'Aria', 'ARCHIVE') "                \
    "AND TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema') ORDER BY 1"

struct names {
    struct ls_ctl_buf text;
    size_t count;
};

static const char *column(const json_t *row, const char *name)
{
    const char *text = json_string_value(json_object_get(row, name));

    return text != NULL ? text : "";
}

static void add_name(struct names *names, const json_t *row)
{
    if (names->count++ < NAMED_MAX) {
        ls_ctl_buf_add(&names->text, "%s%s", names->count > 1 ? ", " : "", column(row, "name"));
    } else if (names->count == NAMED_MAX + 1) {
        ls_ctl_buf_add(&names->text, " and more");
    }
}

static bool has_directory(struct ls_ctl_node *n, const json_t *table)
{
    json_auto_t *rows = ls_ctl_rows(n, "SHOW CREATE TABLE %s", column(table, "quoted"));
    const char *text = column(json_array_get(rows, 0), "Create Table");

    return strstr(text, " DIRECTORY='/") != NULL || strstr(text, " DIRECTORY = '/") != NULL;
}

/* A failure is not reported: the checks of tables ask the same, and do. */
static void find_tables(struct ls_ctl_node *n, struct names *aria, struct names *misplaced,
                        struct names *others)
{
    json_auto_t *of_innodb = ls_ctl_rows(n, "%s", OF_INNODB);
    json_auto_t *candidates = ls_ctl_rows(n, "%s", CANDIDATES);
    json_auto_t *renamed = json_array_size(of_innodb) > 0 ? ls_ctl_rows(n, "%s", MISPLACED) : NULL;

    for (size_t i = 0; i < json_array_size(renamed); i++) {
        add_name(misplaced, json_array_get(renamed, i));
    }
    for (size_t i = 0; i < json_array_size(of_innodb); i++) {
        add_name(others, json_array_get(of_innodb, i));
    }
    for (size_t i = 0; i < json_array_size(candidates); i++) {
        const json_t *table = json_array_get(candidates, i);
        if (has_directory(n, table)) {
            add_name(strcmp(column(table, "engine"), "Aria") == 0 ? aria : others, table);
        }
    }
}

/* Runs the check sst-tables. */
static void check_outside_tables(struct ls_doctor *d)
{
    struct ls_ctl_node *donor = ls_doctor_first_synced(d);
    struct names aria = {}, misplaced = {}, others = {};

    if (donor == NULL) {
        return;
    }
    donor->timeout_us = d->timeout_us;
    find_tables(donor, &aria, &misplaced, &others);
    donor->timeout_us = ls_ctl_common.timeout_us;
    LS_EACH_NODE (n, d->cluster) {
        const enum ls_script_method method =
            ls_doctor_examines(n) ? ls_script_method_of(ls_ctl_variable(n, "wsrep_sst_method"))
                                  : LS_SCRIPT_OTHER;
        if (method != LS_SCRIPT_OTHER && aria.count > 0) {
            ls_doctor_report(
                d, n, LS_DOCTOR_WARNING,
                "Copy their rows into new tables without it, and drop them.",
                "An SST cannot copy Aria tables with a DATA DIRECTORY or INDEX DIRECTORY: %s.",
                ls_ctl_buf_text(&aria.text));
        }
        if (method != LS_SCRIPT_OTHER && misplaced.count > 0) {
            ls_doctor_report(d, n, LS_DOCTOR_WARNING, "Rebuild them with ALTER TABLE ... FORCE.",
                             "An SST cannot copy tables with a DATA DIRECTORY that were renamed "
                             "into another database: %s.",
                             ls_ctl_buf_text(&misplaced.text));
        }
        if (method == LS_SCRIPT_RSYNC && others.count > 0) {
            ls_doctor_report(
                d, n, LS_DOCTOR_WARNING, "Set wsrep_sst_method=mariabackup, with wsrep_sst_auth.",
                "An SST by rsync cannot copy tables with a DATA DIRECTORY or INDEX DIRECTORY: %s.",
                ls_ctl_buf_text(&others.text));
        }
    }
    ls_ctl_buf_free(&aria.text);
    ls_ctl_buf_free(&misplaced.text);
    ls_ctl_buf_free(&others.text);
}

/* ---- the table ---- */

const struct ls_doctor_check ls_doctor_safety_checks[] = {
    {"durability", .node = check_durability},
    {"binary-log", .node = check_binary_log},
    {"binlog-filter", .cluster = check_binlog_filter},
    {"split-brain", .node = check_split_brain},
    {"bootstrap", .node = check_bootstrap},
    {"replication-settings", .node = check_replication_settings},
    {"apply-errors", .node = check_apply_errors},
    {"applier-timeouts", .node = check_applier_limits},
    {"sst-method", .node = check_sst_method},
    {"sst-tables", .cluster = check_outside_tables},
    {"archive", .cluster = check_archive},
    {"backups", .cluster = check_backups},
    {"connections", .node = check_connections},
    {"isolation", .node = check_isolation},
    {0},
};
