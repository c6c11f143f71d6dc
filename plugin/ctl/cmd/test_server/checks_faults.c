/* The checks in which nodes crash, join or change their role, and the one that reads InnoDB's redo
 * log. */
#include "plugin/ctl/cli/server_version.h"
#include "plugin/ctl/cmd/test_server/checks.h"
#include "plugin/records/tested_series.h"
#include "wsrep/os/file.h"

#include <endian.h>
#include <mysqld_error.h>
#include <stdlib.h>
#include <string.h>

#define READS 2000
#define COMMITS 20
#define COMMITS_TEXT "20"

/* 0: node 1 knows of none. */
static int leader(struct ls_lab *l)
{
    const char *name = ls_lab_status(l, 1, "lockstep_leader");
    int node = strncmp(name, "node", 4) == 0 ? name[4] - '0' : 0;

    return node >= 1 && node <= LS_LAB_NODES ? node : 0;
}

void ls_lab_check_read_only(struct ls_lab *l)
{
    struct ls_lab_wait any = {.verdict = LS_LAB_UNTESTED, .why = "node1 names no leader"};
    struct ls_lab_wait other = {.verdict = LS_LAB_FAILS, .why = "it stays the leader"};
    int first, now;

    while ((first = leader(l)) == 0 && ls_lab_waits(l, &any)) {
    }
    struct ls_lab_session *s = ls_lab_open(l, first);
    ls_lab_do(s, "SET GLOBAL read_only = ON");
    while (((now = leader(l)) == first || now == 0) && ls_lab_waits(l, &other)) {
    }
    ls_lab_do(s, "SET GLOBAL read_only = OFF");
}

static void commit_rows(struct ls_lab_session *s)
{
    for (int i = 0; i < COMMITS; i++) {
        ls_lab_do(s, "INSERT INTO t VALUES ()");
    }
}

void ls_lab_crash_all(struct ls_lab *l)
{
    LS_LAB_EACH_NODE(i)
    {
        ls_lab_kill(l, i);
    }
    LS_LAB_EACH_NODE(i)
    {
        ls_lab_launch(l, i, NULL);
    }
    ls_lab_await_synced(l, "the cluster does not return after a crash of all nodes");
}

/* An SST would take away the table that only this node has. */
void ls_lab_check_recovery(struct ls_lab *l)
{
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_do(s, "CREATE TABLE t (id SERIAL)");
    ls_lab_do(ls_lab_open(l, 3), "SET wsrep_on = OFF\nCREATE TABLE own (id INT) ENGINE=MyISAM");
    ls_lab_kill(l, 3);
    commit_rows(s);
    ls_lab_launch(l, 3, NULL);
    ls_lab_await_synced(l, "the crashed node does not rejoin");
    if (!ls_lab_has_file(l, 3, "d/own.frm", NULL)) {
        ls_lab_end(l, LS_LAB_FAILS, "the crashed node has received an SST");
    }
    ls_lab_all_have(l, "SELECT COUNT(*) FROM t", COMMITS_TEXT, "commits are lost");
}

/* The donor's script pauses for 10 s before its backup. A session takes the backup's lock in that
 * time, and keeps it for as long as the check needs. */
void ls_lab_check_backup(struct ls_lab *l)
{
    struct ls_lab_wait donor = {
        .verdict = LS_LAB_FAILS, .why = "node1 does not become the donor", .longer = 2};
    struct ls_lab_wait held = {.verdict = LS_LAB_FAILS, .why = "the DDL does not reach the donor"};
    struct ls_lab_session *backup = ls_lab_open(l, 1), *s = ls_lab_open(l, 2);

    ls_lab_kill(l, 3);
    ls_lab_wipe(l, 3);
    ls_lab_launch(l, 3, "--wsrep-sst-donor=node1");
    while (!ls_lab_has_logged(l, 1, "Streaming GTID file") && ls_lab_waits(l, &donor)) {
    }
    ls_lab_do(backup, "BACKUP STAGE START\nBACKUP STAGE BLOCK_COMMIT");
    if (ls_lab_has_logged(l, 1, "Streaming the backup")) {
        ls_lab_end(l, LS_LAB_UNTESTED, "the donor's backup began too early");
    }
    ls_lab_do(s, "CREATE TABLE t (id SERIAL)");
    while (!ls_lab_has_file(l, 1, "d/t.frm", NULL) &&
           !ls_lab_has_logged(l, 1, "Holding back the DDL") && ls_lab_waits(l, &held)) {
    }
    commit_rows(s);
    if (ls_lab_has_file(l, 1, "d/t.frm", NULL)) {
        ls_lab_end(l, LS_LAB_FAILS, "the donor runs DDL in the middle of a backup");
    }
    ls_lab_do(backup, "BACKUP STAGE END");
    ls_lab_await_synced(l, "the SST does not end");
    ls_lab_all_have(l, "SELECT COUNT(*) FROM t", COMMITS_TEXT, "the joiner's copy is wrong");
}

void ls_lab_check_early_refusal(struct ls_lab *l)
{
    struct ls_lab_wait w = {.verdict = LS_LAB_FAILS, .why = "node1 stays ready", .longer = 2};
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_do(s, "CREATE TABLE t (id SERIAL)");
    ls_lab_all_have(l, "SELECT COUNT(*) FROM t", "0", "the table is missing");
    ls_lab_kill(l, 2);
    ls_lab_kill(l, 3);
    while (strcmp(ls_lab_status(l, 1, "wsrep_ready"), "OFF") != 0 && ls_lab_waits(l, &w)) {
    }
    if (strcmp(ls_lab_status(l, 1, "wsrep_cluster_status"), "Primary") != 0) {
        ls_lab_end(l, LS_LAB_FAILS, "node1 took statements until evs.suspect_timeout");
    }
    ls_lab_expect(s, "INSERT INTO t VALUES ()", ER_UNKNOWN_COM_ERROR, "a statement is not refused");
}

/* InnoDB's first periodic write comes soon after a start, whatever its period. */
static struct ls_lab_session *open_after_first_write(struct ls_lab *l)
{
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_await(s, "SELECT SUM(VARIABLE_VALUE) FROM information_schema.GLOBAL_STATUS "
                    "WHERE VARIABLE_NAME LIKE 'Innodb_master_thread_%_loops'");
    return s;
}

/* A server's recovery may complete DDL, so the commits before it must be in the redo log when it
 * begins. The second crash meets it while it waits for its table. */
void ls_lab_check_durability(struct ls_lab *l)
{
    struct ls_lab_wait w = {.verdict = LS_LAB_FAILS,
                            .why = "the write-set log ignores innodb_flush_log_at_timeout"};
    struct ls_lab_session *s = open_after_first_write(l);

    ls_lab_do(s, "CREATE TABLE t (id SERIAL)");
    commit_rows(s);
    while (!ls_lab_has_logged(l, 1, "innodb_flush_log_at_timeout is 2700") && ls_lab_waits(l, &w)) {
    }
    ls_lab_crash_all(l);
    ls_lab_all_have(l, "SELECT COUNT(*) FROM t", COMMITS_TEXT, "commits are lost");

    (void)open_after_first_write(l);
    s = ls_lab_open(l, 2);
    commit_rows(s);
    int64_t seqno = ls_lab_number(l, 2, "wsrep_last_committed");
    struct ls_lab_session *holder = ls_lab_open(l, 1);
    ls_lab_do(holder, "LOCK TABLES t READ");
    ls_lab_do(s, "DROP TABLE t");
    ls_lab_await(holder, LS_LAB_LOCK_WAITERS);
    ls_lab_kill(l, 1);
    if (ls_lab_stored_seqno(l, 1) < seqno) {
        ls_lab_end(l, LS_LAB_FAILS, "a crash has taken commits from InnoDB that preceded DDL");
    }
}

/* A rollback of all row events logs the sequence's change, which the server takes for a commit. */
static void check_logged_rollback(struct ls_lab *l)
{
    static const char why[] = "a stream that was rolled back stays open";
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_do(s, "CREATE TABLE s (id INT PRIMARY KEY)\n"
                 "CREATE SEQUENCE ids NOCACHE INCREMENT BY 0\n"
                 "SET wsrep_trx_fragment_unit = 'rows', wsrep_trx_fragment_size = 1\n"
                 "BEGIN\nSAVEPOINT a\nINSERT INTO s VALUES (NEXTVAL(ids))");
    ls_lab_expect(s, "ROLLBACK TO a", 0, why);
    ls_lab_expect(s, "INSERT INTO s VALUES (0)", 0, why);
    ls_lab_expect(s, "COMMIT", 0, why);
    ls_lab_all_have(l, "SELECT GROUP_CONCAT(id) FROM s", "0", why);
    ls_lab_all_have(l, "SELECT COUNT(*) FROM mysql.wsrep_streaming_log", "0", why);
}

static void crash_and_count_logged(struct ls_lab *l)
{
    ls_lab_crash_all(l);
    ls_lab_all_have(l, "SELECT COUNT(*) FROM t", COMMITS_TEXT, "commits are lost");
    LS_LAB_EACH_NODE(i)
    {
        struct ls_lab_session *s = ls_lab_open(l, i);
        int logged = 0;

        ls_lab_do(s, "SHOW BINARY LOGS");
        for (int file = ls_lab_rows_with(s, "bin."); file > 0; file--) {
            ls_lab_do(s, "SHOW BINLOG EVENTS IN 'bin.%06d'", file);
            logged += ls_lab_rows_with(s, "(d.t)");
        }
        if (logged != COMMITS) {
            ls_lab_end(l, LS_LAB_FAILS, "the binary log of node%d has %d transactions, not %d", i,
                       logged, COMMITS);
        }
    }
}

/* The crash takes the commits from InnoDB, and leaves them in the binary log. */
void ls_lab_check_binlog(struct ls_lab *l)
{
    struct ls_lab_session *s = open_after_first_write(l);

    ls_lab_do(s, "CREATE TABLE t (id SERIAL)");
    commit_rows(s);
    ls_lab_all_have(l, "SELECT @@innodb_flush_log_at_trx_commit", "0",
                    "log_bin changes innodb_flush_log_at_trx_commit");
    crash_and_count_logged(l);
    check_logged_rollback(l);
}

static long long innodb_syncs(struct ls_lab_session *s)
{
    return strtoll(ls_lab_do(s, "SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS "
                                "WHERE VARIABLE_NAME = 'Innodb_data_fsyncs'"),
                   NULL, 10);
}

/* An origin also syncs for a node that is late, so this counts on another one. */
static bool applier_syncs(struct ls_lab_session *origin, struct ls_lab_session *applier)
{
    long long before = innodb_syncs(applier);

    for (int i = 0; i < COMMITS; i++) {
        ls_lab_do(origin, "INSERT INTO counted VALUES ()");
        ls_lab_do(applier, "SET wsrep_sync_wait = 1\nSELECT COUNT(*) FROM counted");
    }
    return innodb_syncs(applier) - before >= COMMITS / 2;
}

/* Several times, because InnoDB's timer may sync by chance. Only a sync at the setting 1 counts as
 * flushed, so one for a late node does not. */
static void check_read_lock(struct ls_lab *l, struct ls_lab_session *s)
{
#define LSN(which)                                                                                 \
    "(SELECT VARIABLE_VALUE + 0 FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = "      \
    "'INNODB_LSN_" which "')"
    for (int i = 0; i < 5; i++) {
        ls_lab_do(s,
                  "SET GLOBAL innodb_flush_log_at_trx_commit = 0\nINSERT INTO counted VALUES ()\n"
                  "SET GLOBAL innodb_flush_log_at_trx_commit = 1");
        ls_lab_do(s, "SET wsrep_on = OFF, @lsn = " LSN("CURRENT"));
        ls_lab_do(s, "FLUSH TABLES WITH READ LOCK");
        if (strcmp(ls_lab_do(s, "SELECT @lsn <= " LSN("FLUSHED")), "1") != 0) {
            ls_lab_end(l, LS_LAB_FAILS, "a global read lock does not sync InnoDB");
        }
        ls_lab_do(s, "UNLOCK TABLES\nSET wsrep_on = ON");
    }
#undef LSN
}

/* Does not count the syncs for a node that is late. */
static bool savepoints_sync(struct ls_lab *l, struct ls_lab_session *s, int node)
{
    const long long before = innodb_syncs(s) - ls_lab_number(l, node, "lockstep_managed_syncs");

    for (int i = 0; i < COMMITS; i++) {
        ls_lab_do(s, "BEGIN\nSAVEPOINT a\nINSERT INTO counted VALUES ()\nCOMMIT");
    }
    return innodb_syncs(s) - ls_lab_number(l, node, "lockstep_managed_syncs") - before >=
           COMMITS / 2;
}

/* Starts node 3 without log_bin, where a savepoint would make the server commit in two phases. */
static void check_savepoints(struct ls_lab *l)
{
    struct ls_lab_wait w = {.verdict = LS_LAB_FAILS, .why = "a savepoint costs a sync"};

    ls_lab_launch(l, 3, "--skip-log-bin");
    ls_lab_await_synced(l, "a node does not rejoin without log_bin");
    struct ls_lab_session *s = ls_lab_open(l, 3);
    while (savepoints_sync(l, s, 3) && ls_lab_waits(l, &w)) {
    }
}

/* Other series keep InnoDB's sync. Without node 3, each commit falls back to it. */
void ls_lab_check_single_sync(struct ls_lab *l)
{
    struct ls_lab_wait w = {.verdict = LS_LAB_FAILS, .why = "InnoDB syncs each commit"};
    struct ls_lab_session *s = ls_lab_open(l, 1), *other = ls_lab_open(l, 2);
    bool known = ls_series_is_tested(ls_server_series_number(ls_lab_do(s, "SELECT @@version")));

    ls_lab_do(s, "CREATE TABLE t (id SERIAL)\nCREATE TABLE counted (id SERIAL)");
    while (known && applier_syncs(s, other) && ls_lab_waits(l, &w)) {
    }
    if (known) {
        check_read_lock(l, s);
    }
    commit_rows(s);
    crash_and_count_logged(l);

    s = ls_lab_open(l, 1);
    other = ls_lab_open(l, 1);
    ls_lab_do(s, "SET GLOBAL innodb_flush_log_at_trx_commit = 0");
    ls_lab_kill(l, 3);
    commit_rows(s);
    ls_lab_repeat(other, "INSERT INTO t VALUES ()");
    for (int i = 0; i < READS; i++) {
        if (strcmp(ls_lab_do(s, "SELECT @@innodb_flush_log_at_trx_commit"), "0") != 0) {
            ls_lab_end(l, LS_LAB_FAILS, "a sync changes innodb_flush_log_at_trx_commit");
        }
    }
    ls_lab_finish(other, 0, "a commit fails while a node is missing");
    if (known) {
        check_savepoints(l);
    }
}

/* No option file names the domain, and after a full outage no donor does. */
void ls_lab_check_gtid(struct ls_lab *l)
{
    static const char last[] = "SELECT REGEXP_SUBSTR(@@gtid_binlog_pos, '100-[0-9-]+')";
    struct ls_lab_wait w = {.verdict = LS_LAB_FAILS, .why = "a node does not store the domain"};

    ls_lab_do(ls_lab_open(l, 1), "SET GLOBAL wsrep_gtid_domain_id = 100");
    ls_lab_do(ls_lab_open(l, 2), "SET GLOBAL wsrep_gtid_domain_id = 100");
    ls_lab_kill(l, 3);
    ls_lab_launch(l, 3, NULL);
    ls_lab_await_synced(l, "the crashed node does not rejoin");
    ls_lab_all_have(l, "SELECT @@wsrep_gtid_domain_id", "100",
                    "a restarted node does not learn the domain");
    LS_LAB_EACH_NODE(i)
    {
        while (!ls_lab_has_file(l, i, "lockstep-gtid-domain.dat", ":100") && ls_lab_waits(l, &w)) {
        }
    }
    ls_lab_crash_all(l);
    ls_lab_all_have(l, "SELECT @@wsrep_gtid_domain_id", "100", "an outage changes the domain");
    struct ls_lab_session *s = ls_lab_open(l, 1);
    ls_lab_do(s, "CREATE TABLE t (id SERIAL)\nINSERT INTO t VALUES ()");
    ls_lab_all_have(l, last, ls_lab_do(s, last), "the nodes give a transaction different GTIDs");
}

/* ---- InnoDB's redo log ---- */

#define HEADER_SIZE 12288
#define FIRST_LSN_AT 8
#define SECTOR 512
#define TAIL 64 /* no record has that many zeros here */
#define LARGE_COMMITS 6

/* Whether the sector in which the log ends has room left, and only zeros there. The log of a new
 * cluster has not wrapped. */
static bool ends_in_zeros(struct ls_lab *l, struct ls_lab_session *s, int fd)
{
    static const char zeros[TAIL];
    const uint64_t lsn = strtoull(ls_lab_do(s, "SELECT VARIABLE_VALUE FROM "
                                               "information_schema.GLOBAL_STATUS WHERE "
                                               "VARIABLE_NAME = 'innodb_lsn_flushed'"),
                                  NULL, 10);
    struct ls_error err = {};
    char tail[TAIL];
    uint64_t first = 0;
    size_t got = 0;
    enum ls_rc rc =
        ls_file_read_at(fd, &first, sizeof(first), FIRST_LSN_AT, &got, "ib_logfile0", &err);
    const uint64_t last = HEADER_SIZE + lsn - be64toh(first) - 1;

    if (rc != LS_OK || ls_file_read_at(fd, tail, TAIL, last - last % SECTOR + SECTOR - TAIL, &got,
                                       "ib_logfile0", &err) != LS_OK) {
        ls_lab_end(l, LS_LAB_UNTESTED, "%s", err.text);
        return false;
    }
    return got == TAIL && memcmp(tail, zeros, TAIL) == 0;
}

/* The large commits fill both of InnoDB's buffers. Sooner or later a small one stays in its block.
 */
void ls_lab_check_redo(struct ls_lab *l)
{
    struct ls_lab_wait w = {.verdict = LS_LAB_FAILS,
                            .why = "old records follow the redo log's end"};
    struct ls_lab_session *s = ls_lab_open(l, 1);
    struct ls_error err = {};
    int fd = -1;

    if (ls_file_open(ls_lab_do(s, "SELECT CONCAT(@@datadir, 'ib_logfile0')"), LS_FILE_READ, &fd,
                     &err) != LS_OK) {
        ls_lab_end(l, LS_LAB_UNTESTED, "%s", err.text);
        return;
    }
    ls_lab_do(s, "CREATE TABLE t (id SERIAL, b BLOB)\n"
                 "SET GLOBAL innodb_flush_log_at_trx_commit = 3");
    for (int i = 0; i < LARGE_COMMITS; i++) {
        ls_lab_do(s, "INSERT INTO t (b) VALUES (REPEAT('x', 30000))");
    }
    do {
        ls_lab_do(s, "INSERT INTO t VALUES ()");
    } while (!ends_in_zeros(l, s, fd) && ls_lab_waits(l, &w));
    ls_lab_do(s, "SET GLOBAL innodb_flush_log_at_trx_commit = 0");
    ls_file_close(fd);
}
