/* The table of the checks. */
#include "plugin/ctl/cmd/test_server/checks.h"

#include "plugin/ctl/host/tested_servers.h"
#include "plugin/records/patching.h"

#include <string.h>

/* One thread at a time, and the pool never takes it for stalled. */
#define SMALL_POOL                                                                                 \
    "thread-handling=pool-of-threads\nthread-pool-size=1\nthread-pool-oversubscribe=1\n"           \
    "thread-pool-stall-limit=3600000\n"
/* InnoDB writes its redo log only on request, so that kill -9 takes what a power cut would. */
#define LAZY_REDO "innodb-flush-log-at-timeout=2700\ninnodb-stats-persistent=OFF\n"
#define BINLOG "log-bin=bin\nlog-slave-updates\n"

const struct ls_lab_check ls_lab_checks[] = {
    {LS_TESTED_UNPATCHED, "Without patches, the nodes stay equal and a crash loses no commit",
     BINLOG, .ends_cluster = true, .is_unpatched = true, .run = ls_lab_check_unpatched},
    {"rollback", "Rolled-back rows reach no other node", "", .run = ls_lab_check_rollback},
    {"answers", "After a conflict, a client gets OK only for what was done, and done once", "",
     .run = ls_lab_check_answers},
    {"refused-ddl", "DDL that the server refuses runs on no node", "",
     .run = ls_lab_check_refused_ddl},
    {"replace", "A failed CREATE OR REPLACE TABLE leaves the nodes equal", "",
     .run = ls_lab_check_replace},
    {"equal-ddl", "DDL gives all nodes the same result, or is refused", "",
     .run = ls_lab_check_equal_ddl},
    {"kill", "Killed DDL ends, and leaves the nodes equal", "", .run = ls_lab_check_kill},
    {"deadlock", "A deadlock with LOCK TABLES ends", "", .run = ls_lab_check_deadlock},
    {"streams", "DDL tells a stream from a local transaction of the same id", "",
     .run = ls_lab_check_streams},
    {"keys", "Writes conflict exactly if their keys are equal", "", .run = ls_lab_check_keys},
    {"row-search", "An applier reads a table without a key once for a statement", "",
     .run = ls_lab_check_row_search},
    {"local-writes", "A write that would stay on one node is refused", "",
     .run = ls_lab_check_local_writes},
    {"lock-retry", "An applier that waits for a row lock tries again", "",
     .run = ls_lab_check_lock_retry},
    {"purge", "InnoDB's purge survives DDL", "", .run = ls_lab_check_purge},
    {"triggers", "DDL on triggers succeeds under writers", "", .run = ls_lab_check_triggers},
    {"build-ahead", "A long ALTER TABLE stops no other writes, and KILL ends it", "",
     .run = ls_lab_check_build_ahead},
    {"digests", "Definitions that differ after DDL are reported", "", .run = ls_lab_check_digests},
    {"transparent", "With cluster.transparent, ids are consecutive and never used twice", "",
     .ends_cluster = true, .run = ls_lab_check_ids},
    {"transparent-locks", "With cluster.transparent, GET_LOCK() holds across the nodes", "",
     .ends_cluster = true, .run = ls_lab_check_locks},
    {"transparent-rows", "With cluster.transparent, FOR UPDATE excludes across the nodes", "",
     .ends_cluster = true, .run = ls_lab_check_locking_reads},
    {"read-only", "A read-only node transfers leadership", "", .run = ls_lab_check_read_only},
    {"recovery", "A crashed node rejoins without an SST", "", .run = ls_lab_check_recovery},
    {"backup", "DDL waits for the backup of an SST", "", .needs_scripts = true,
     .run = ls_lab_check_backup},
    {"transparent-sequences", "A sequence repeats no value under cluster.transparent", "",
     .ends_cluster = true, .run = ls_lab_check_sequences},
    {"early-refusal", "A node without quorum refuses statements early", "", .ends_cluster = true,
     .run = ls_lab_check_early_refusal},
    {"transparent-tables", "A new MyISAM table can be converted to InnoDB", "",
     .ends_cluster = true, .run = ls_lab_check_tables},
    {"transparent-events", "With cluster.transparent, an event runs on the writer", "",
     .ends_cluster = true, .run = ls_lab_check_events},
    {"waits", "Reads wait where they must, and a waiting commit holds up no other connection",
     SMALL_POOL, .run = ls_lab_check_waits},
    {"durability", "DDL writes the redo log, and a crash loses no commit", LAZY_REDO,
     .ends_cluster = true, .run = ls_lab_check_durability},
    {"binlog", "After a crash the binary log has each commit once", LAZY_REDO BINLOG,
     .run = ls_lab_check_binlog},
    {"single-sync", "The write-set log's sync replaces InnoDB's", BINLOG LS_LAB_FLUSH,
     .ends_cluster = true, .run = ls_lab_check_single_sync},
    {"gtid", "The GTID domain outlasts a full outage", BINLOG "wsrep-gtid-mode=ON\n",
     .needs_scripts = true, .run = ls_lab_check_gtid},
    {"redo", "No old records follow the end of InnoDB's redo log", "", .run = ls_lab_check_redo},
    {0},
};

/* ---- what must hold whichever patches a node has ---- */

#define ROWS "SELECT CONCAT(COUNT(DISTINCT id), '/', SUM(node)) FROM plain"

void ls_lab_check_basics(struct ls_lab *l)
{
    ls_lab_check_keys(l);
    ls_lab_expect(ls_lab_open(l, 1), "CREATE TABLE plain (id SERIAL)", 0, "DDL fails");
    ls_lab_expect(ls_lab_open(l, 2), "ALTER TABLE plain ADD node INT", 0, "DDL fails");
    LS_LAB_EACH_NODE(i)
    {
        struct ls_lab_session *s = ls_lab_open(l, i);
        LS_AUTO char *insert = ls_ctl_format("INSERT INTO plain (node) VALUES (%d), (%d)", i, i);

        ls_lab_expect(s, insert, 0, "a node takes no writes");
        ls_lab_do(s, "BEGIN\n%s\nROLLBACK", insert);
    }
    ls_lab_all_have(l, ROWS, "6/12", "the nodes have other rows than were committed");
    ls_lab_expect(ls_lab_open(l, 3), "INSERT INTO plain (node) VALUES (10)", 0, "a write fails");
    ls_lab_crash_all(l);
    ls_lab_all_have(l, ROWS, "7/22", "commits are lost");
    ls_lab_expect(ls_lab_open(l, 1), "DELETE FROM plain WHERE node = 10", 0,
                  "the cluster takes no writes after a crash");
    ls_lab_all_have(l, ROWS, "6/12", "the nodes differ after a crash");
}

void ls_lab_check_unpatched(struct ls_lab *l)
{
    if (strcmp(ls_lab_status(l, 1, "lockstep_server_mode"), "unpatched") != 0) {
        ls_lab_end(l, LS_LAB_UNTESTED, "this provider always patches its server");
    }
    ls_lab_check_basics(l);
}

/* ---- running a check ---- */

/* Runs one check, and reads what the nodes say that their server lacks. */

/* The list is "NAME: loss (missing: symbols); ...". */
static char *missing_for(const char *list, const char *name)
{
    static const char prefix[] = "(missing: ";
    size_t size = strlen(name);

    for (const char *at = list + strspn(list, "; "); *at != '\0'; at += strspn(at, "); ")) {
        const char *symbols = strstr(at, prefix);
        bool is_it = strncmp(at, name, size) == 0 && at[size] == ':';

        if (symbols == NULL) {
            break;
        }
        symbols += strlen(prefix);
        at = symbols + strcspn(symbols, ")");
        if (is_it) {
            return ls_ctl_format("%.*s", (int)(at - symbols), symbols);
        }
    }
    return NULL;
}

char *ls_lab_missing_for(const char *list, const char *guarantee)
{
    char *missing = missing_for(list, ls_patch_set_name(LS_FOR_SAFETY));

    return missing != NULL ? missing
                           : missing_for(list, strcmp(guarantee, LS_GUARANTEE_REDO) == 0
                                                   ? guarantee
                                                   : ls_patch_set_name(ls_patch_set_of(guarantee)));
}

char *ls_lab_missing(struct ls_lab *l)
{
    LS_AUTO char *notes = ls_ctl_format("%s", ls_lab_status(l, 1, "lockstep_server_notes"));

    return ls_ctl_format("%s; %s", notes, ls_lab_status(l, 1, "lockstep_server_missing"));
}

void ls_lab_renew_database(struct ls_lab *l)
{
    struct ls_ctl_node *n = l->nodes[1].control;

    if (ls_lab_goes_on(l) &&
        (!ls_ctl_exec(n, "DROP DATABASE IF EXISTS d") || !ls_ctl_exec(n, "CREATE DATABASE d"))) {
        ls_lab_end(l, LS_LAB_FAILS, "the cluster takes no DDL: %s", n->error);
    }
}

void ls_lab_run_check(struct ls_lab *l, const struct ls_lab_check *c)
{
    l->verdict = LS_LAB_HOLDS;
    if (c->needs_scripts && l->place.lacks != NULL) {
        ls_lab_end(l, LS_LAB_UNTESTED, "it needs %s", l->place.lacks);
        return;
    }
    if (l->settings == NULL || strcmp(l->settings, c->settings) != 0) {
        ls_lab_start_cluster(l, c->settings);
        ls_lab_renew_database(l);
    }
    c->run(l);
    ls_lab_close_sessions(l);
    if (!c->ends_cluster) {
        ls_lab_await_synced(l, "a node has left the cluster");
        ls_lab_renew_database(l);
    }
    if (c->ends_cluster || !ls_lab_goes_on(l)) {
        ls_lab_kill_cluster(l);
    }
}
