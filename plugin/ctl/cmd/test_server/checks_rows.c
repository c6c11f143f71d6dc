/* The checks of transactions and their locks. */
#include "plugin/ctl/cli/server_version.h"
#include "plugin/ctl/cmd/test_server/checks.h"
#include "plugin/records/tested_series.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdlib.h>

#define IDS "SELECT GROUP_CONCAT(id ORDER BY id) FROM t"
#define STREAM_TRIES 5
#define IDS_AHEAD 100

/* A statement whose function sets a savepoint may take its transaction with it, but only if it
 * fails. */
static void check_savepoint_in_statement(struct ls_lab *l)
{
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_do(s, "CREATE FUNCTION saved(i INT) RETURNS INT BEGIN SAVEPOINT f; RETURN i; END\n"
                 "BEGIN\nINSERT INTO t (id) VALUES (6), (saved(7))");
    ls_lab_expect(s, "INSERT INTO t (id) VALUES (1)", ER_DUP_ENTRY,
                  "a failed statement ends its transaction");
    ls_lab_expect(s, "COMMIT", 0, "a failed statement ends its transaction");
    ls_lab_do(s, "BEGIN\nUPDATE t SET b = 'changed'");
    ls_lab_expect(s, "INSERT INTO t (id) VALUES (8), (saved(9)), (saved(1))", LS_LAB_ANY_ERROR,
                  "a duplicate key");
    ls_lab_do(s, "COMMIT");
    ls_lab_all_have(l, IDS, "1,5,6,7", "rows of a failed statement stay");
}

/* The savepoint precedes the first change, and the failing statement has more than the 8 KiB of
 * events that the server holds back until its end. */
void ls_lab_check_rollback(struct ls_lab *l)
{
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_do(s, "CREATE TABLE t (id INT PRIMARY KEY, b BLOB)\nBEGIN\nSELECT id FROM t\n"
                 "SAVEPOINT a\nINSERT INTO t VALUES (4, '')");
    ls_lab_expect(s, "ROLLBACK TO a", 0, "a savepoint");
    ls_lab_do(s, "INSERT INTO t VALUES (5, '')");
    ls_lab_expect(s, "COMMIT", 0, "the rest of the transaction is lost");
    ls_lab_do(s, "BEGIN\nINSERT INTO t VALUES (1, '')");
    ls_lab_expect(s, "INSERT INTO t VALUES (2, SPACE(20000)), (3, SPACE(20000)), (1, '')",
                  ER_DUP_ENTRY, "a duplicate key");
    ls_lab_expect(s, "COMMIT", 0, "the rest of the transaction is lost");
    ls_lab_all_have(l, IDS, "1,5", "rolled-back rows are replicated");
    check_savepoint_in_statement(l);
}

/* Runs a statement that locks the row of `hot` and sleeps, until a write of node 2 aborts it. */
static void abort_sleeper(struct ls_lab *l, const char *statement, unsigned error, const char *why)
{
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_do(s, "SET wsrep_retry_autocommit = 9\nUPDATE hot SET n = 0\nDO LAST_INSERT_ID(500)");
    ls_lab_begin(s, statement);
    ls_lab_await(ls_lab_open(l, 1),
                 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE = 'User sleep'");
    ls_lab_do(ls_lab_open(l, 2), "UPDATE hot SET n = 1");
    ls_lab_finish(s, error, why);
}

#define NAP "(SELECT SLEEP(IF(n = 0, 60, 0)) FROM hot FOR UPDATE)"

void ls_lab_check_answers(struct ls_lab *l)
{
    ls_lab_do(ls_lab_open(l, 1), "CREATE TABLE t (id SERIAL, v INT)\nCREATE TABLE hot (id INT "
                                 "PRIMARY KEY, n INT)\nINSERT INTO hot VALUES (1, 0)");
    abort_sleeper(l, "INSERT INTO t (v) VALUES (@v := 1), (" NAP ")", ER_LOCK_DEADLOCK,
                  "a statement that has set a variable is repeated");
    abort_sleeper(l, "INSERT INTO t (v) VALUES (LAST_INSERT_ID()), (" NAP ")", 0,
                  "a plain write is not repeated");
    ls_lab_all_have(l, "SELECT SUM(v) FROM t", "500",
                    "a repeated write gets another LAST_INSERT_ID()");
}

/* Node 1 has not applied `remote` when it replicates `local`, so certification decides. */
static void race(struct ls_lab *l, const char *remote, const char *local, unsigned error,
                 const char *why)
{
    struct ls_lab_session *s = ls_lab_open(l, 1), *holder = ls_lab_hold_back(l, remote);
    struct ls_lab_wait w = {.verdict = LS_LAB_UNTESTED, .why = "node1 does not replicate"};
    int64_t seqno = ls_lab_number(l, 2, "wsrep_last_committed");
    int64_t failures = ls_lab_number(l, 1, "wsrep_local_cert_failures");

    ls_lab_begin(s, local);
    while (ls_lab_number(l, 2, "wsrep_last_committed") == seqno &&
           ls_lab_number(l, 1, "wsrep_local_cert_failures") == failures && ls_lab_waits(l, &w)) {
    }
    ls_lab_do(holder, "UNLOCK TABLES");
    ls_lab_finish(s, error, why);
}

void ls_lab_check_keys(struct ls_lab *l)
{
    ls_lab_do(ls_lab_open(l, 1), "CREATE TABLE t (id VARCHAR(8) PRIMARY KEY)");
    race(l, "INSERT INTO t VALUES ('a')", "INSERT INTO t VALUES ('b')", 0,
         "different keys conflict");
    race(l, "INSERT INTO t VALUES ('c')", "INSERT INTO t VALUES ('c ')", ER_LOCK_DEADLOCK,
         "keys that differ by a trailing space do not conflict");
    ls_lab_all_have(l, IDS, "a,b,c", "the rows are wrong");

    /* From MariaDB 12.1 on, both foreign keys are called 1. */
    struct ls_lab_session *s = ls_lab_open(l, 1);
    ls_lab_do(s, "CREATE TABLE p (id INT PRIMARY KEY, v INT)\nINSERT INTO p VALUES (1, 0), (2, 0)\n"
                 "CREATE TABLE c1 (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES p (id))\n"
                 "CREATE TABLE c2 (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES p (id))\n"
                 "BEGIN\nUPDATE p SET v = 1 WHERE id = 2");
    ls_lab_do(ls_lab_open(l, 1), "INSERT INTO c1 VALUES (1)");
    ls_lab_expect(s, "COMMIT", 0, "a parent conflicts with the child of another row");
}

/* The applier has b and waits at the gate. Then it needs a, which closes a cycle that the server
 * itself finds. */
static void check_deadlock_victim(struct ls_lab *l)
{
    static const char why[] = "an applier loses a deadlock";
    struct ls_lab_session *writer = ls_lab_open(l, 2);

    ls_lab_do(writer,
              "CREATE TABLE a (id SERIAL)\nCREATE TABLE b LIKE a\nCREATE TABLE gate LIKE a");
    struct ls_lab_session *holder = ls_lab_open(l, 1), *locker = ls_lab_open(l, 1);
    ls_lab_do(holder, "LOCK TABLES gate WRITE");
    ls_lab_do(writer, "BEGIN\nINSERT INTO b VALUES ()\nINSERT INTO gate VALUES ()\n"
                      "INSERT INTO a VALUES ()\nCOMMIT");
    ls_lab_await(holder, LS_LAB_LOCK_WAITERS);
    ls_lab_begin(locker, "LOCK TABLES a WRITE, b WRITE");
    ls_lab_await(holder, LS_LAB_LOCK_WAITERS " AND INFO LIKE 'LOCK%'");
    ls_lab_do(holder, "UNLOCK TABLES");
    ls_lab_finish(locker, ER_LOCK_DEADLOCK, why);
    ls_lab_all_have(l, "SELECT COUNT(*) FROM a", "1", why);
}

void ls_lab_check_deadlock(struct ls_lab *l)
{
    struct ls_lab_session *holder = ls_lab_open(l, 1);

    ls_lab_do(holder, "CREATE TABLE t (id INT PRIMARY KEY)");
    struct ls_lab_session *writer = ls_lab_open(l, 2);
    ls_lab_do(holder, "LOCK TABLES t WRITE");
    ls_lab_do(writer, "INSERT INTO t VALUES (1)");
    ls_lab_await(holder, LS_LAB_LOCK_WAITERS);
    ls_lab_expect(holder, "INSERT INTO t VALUES (2)", ER_CONNECTION_KILLED,
                  "the holder of the lock is not disconnected");
    ls_lab_all_have(l, "SELECT COUNT(*) FROM t WHERE id = 1", "1", "the write-set is not applied");
    check_deadlock_victim(l);
}

/* The holder of the row is held back in its commit, with an earlier seqno than the applier's. It is
 * therefore not aborted, and the applier's wait can only time out. */
void ls_lab_check_lock_retry(struct ls_lab *l)
{
    static const char waits[] = "SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS "
                                "WHERE VARIABLE_NAME = 'Innodb_row_lock_waits'";
    struct ls_lab_wait w = {.verdict = LS_LAB_FAILS, .why = "the applier still waits"};
    struct ls_lab_session *writer = ls_lab_open(l, 2);

    ls_lab_do(writer, "CREATE TABLE t (id INT PRIMARY KEY)\nCREATE TABLE u (id INT PRIMARY KEY)\n"
                      "INSERT INTO t VALUES (1)");
    struct ls_lab_session *holder = ls_lab_open(l, 1), *gate = ls_lab_hold_back(l, "DO 0");
    ls_lab_do(holder, "BEGIN\nSELECT id FROM t LOCK IN SHARE MODE\nINSERT INTO u VALUES (1)");
    ls_lab_begin(holder, "COMMIT");
    ls_lab_await(writer, "SELECT COUNT(*) FROM u");
    int64_t before = strtoll(ls_lab_do(gate, waits), NULL, 10);
    ls_lab_do(writer, "UPDATE t SET id = 2");
    while (strtoll(ls_lab_do(gate, waits), NULL, 10) < before + 2 && ls_lab_waits(l, &w)) {
    }
    ls_lab_do(gate, "UNLOCK TABLES");
    ls_lab_finish(holder, 0, "the earlier transaction");
    ls_lab_all_have(l, IDS, "2", "the write-set is not applied");
}

static int64_t query_id(struct ls_lab_session *s)
{
    return strtoll(ls_lab_do(s, "SELECT QUERY_ID FROM information_schema.PROCESSLIST "
                                "WHERE ID = CONNECTION_ID()"),
                   NULL, 10);
}

/* A transaction's id is the query id of its BEGIN. False: another thread has taken that one. */
static bool begin_as(struct ls_lab *l, struct ls_lab_session *s, int64_t id)
{
    int64_t last = query_id(s);

    while (last < id - 1 && ls_lab_goes_on(l)) {
        if (id - last > IDS_AHEAD) { /* each statement of a loop takes an id */
            ls_lab_do(s, "FOR i IN 1 .. %" PRId64 " DO DO 0; END FOR", (id - last) / 4);
        }
        last = query_id(s);
    }
    ls_lab_do(s, "BEGIN");
    return last == id - 1 && query_id(s) == id + 1;
}

void ls_lab_check_streams(struct ls_lab *l)
{
    struct ls_lab_session *here = ls_lab_open(l, 1);
    bool same = false;

    ls_lab_do(here, "CREATE TABLE s (id INT PRIMARY KEY)\nCREATE TABLE t (id INT PRIMARY KEY)");
    struct ls_lab_session *there = ls_lab_open(l, 2), *ddl = ls_lab_open(l, 3);
    ls_lab_do(there, "SET wsrep_trx_fragment_unit = 'rows', wsrep_trx_fragment_size = 1");
    for (int i = 0; i < STREAM_TRIES && !same; i++) {
        ls_lab_do(here, "ROLLBACK");
        ls_lab_do(there, "ROLLBACK");
        int64_t ours = query_id(here), theirs = query_id(there);
        int64_t id = (ours > theirs ? ours : theirs) + IDS_AHEAD;

        same = begin_as(l, here, id) && begin_as(l, there, id);
    }
    if (!same) {
        ls_lab_end(l, LS_LAB_UNTESTED, "cannot give two transactions the same id");
    }
    ls_lab_do(there, "INSERT INTO s VALUES (1), (2)");
    ls_lab_do(here, "INSERT INTO t VALUES (1)");
    ls_lab_expect(ddl, "ALTER TABLE s ADD n INT", 0, "DDL on the stream's table");
    ls_lab_all_have(l, "SELECT COUNT(n) FROM s", "0", "DDL does not end the stream");
    ls_lab_expect(here, "COMMIT", 0, "DDL has ended the wrong transaction");
    ls_lab_expect(there, "COMMIT", ER_LOCK_DEADLOCK, "the stream has survived DDL");
    ls_lab_all_have(l, IDS, "1", "the local transaction is lost");
}

/* A server that was built without the performance schema has no slot for the time. */
static void check_session(struct ls_lab *l, struct ls_lab_session *s)
{
#define WAITS                                                                                      \
    "(SELECT VARIABLE_VALUE + 0 FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = "      \
    "'WSREP_CAUSAL_READS')"
    ls_lab_reset(s);
    ls_lab_do(s, "SET wsrep_sync_wait = 1, @a = " WAITS "\nBEGIN\nSET @b = " WAITS "\nROLLBACK");
    if (strcmp(ls_lab_do(s, "SELECT @b > @a"), "1") != 0) {
        ls_lab_end(l, LS_LAB_FAILS, "a connection that was reset makes no causal wait");
    }
    ls_lab_do_together(s, "SET @a = NOW(6); DO SLEEP(0.01); SET @b = NOW(6)");
    if (strcmp(ls_lab_do(s, "SELECT @b > @a OR COUNT(*) = 0 FROM information_schema.ENGINES WHERE "
                            "ENGINE = 'PERFORMANCE_SCHEMA'"),
               "1") != 0) {
        ls_lab_end(l, LS_LAB_FAILS, "a later statement of a query has the time of the first");
    }
#undef WAITS
}

void ls_lab_check_waits(struct ls_lab *l)
{
    struct ls_lab_session *s = ls_lab_open(l, 1), *other = ls_lab_open(l, 1);

    ls_lab_do(s, "CREATE TABLE t (id INT PRIMARY KEY)");
    struct ls_lab_session *witness = ls_lab_open(l, 2), *holder = ls_lab_hold_back(l, "DO 0");
    ls_lab_begin(s, "INSERT INTO t VALUES (1)");
    ls_lab_await(witness, "SELECT COUNT(*) FROM t");
    ls_lab_expect(other, "SHOW PROCESSLIST", 0, "a waiting commit keeps its place in the pool");
    ls_lab_do(holder, "UNLOCK TABLES");
    ls_lab_finish(s, 0, "the commit that has waited");
    check_session(l, other);
}

/* A search from the table's start for each row reads 500,500 rows for the update alone. */
void ls_lab_check_row_search(struct ls_lab *l)
{
#define ROWS_READ                                                                                  \
    "(SELECT VARIABLE_VALUE + 0 FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = "      \
    "'HANDLER_READ_RND_NEXT')"
    struct ls_lab_session *s = ls_lab_open(l, 1), *other = ls_lab_open(l, 2);
    bool known = ls_series_is_tested(ls_server_series_number(ls_lab_do(s, "SELECT @@version")));

    ls_lab_do(s, "CREATE TABLE t (a INT)\nINSERT INTO t SELECT seq DIV 2 FROM seq_1_to_1000");
    ls_lab_do(other, "SET @before = " ROWS_READ);
    ls_lab_do(s, "UPDATE t SET a = a + 1000\nDELETE FROM t WHERE a > 1250");
    ls_lab_all_have(l, "SELECT CONCAT(COUNT(*), ' ', SUM(a)) FROM t", "501 563750",
                    "an applier has changed other rows");
    if (known && strcmp(ls_lab_do(other, "SELECT " ROWS_READ " - @before < 50000"), "1") != 0) {
        ls_lab_end(l, LS_LAB_FAILS, "an applier scans the table for each row");
    }
#undef ROWS_READ
}

/* ---- writes that would stay on one node ---- */

void ls_lab_check_local_writes(struct ls_lab *l)
{
    static const char why[] = "a write outside InnoDB gets OK";
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_do(s,
              "CREATE USER plain@localhost\nGRANT ALL ON d.* TO plain@localhost\n"
              "CREATE DEFINER = plain@localhost PROCEDURE as_plain() SET wsrep_OSU_method = RSU");
    ls_lab_expect(s, "CALL as_plain()", LS_LAB_ANY_ERROR, "any account gets RSU");
    LS_LAB_EACH_NODE(i)
    {
        ls_lab_do(ls_lab_open(l, i), "SET wsrep_on = OFF\nCREATE TABLE m (id INT) ENGINE=MyISAM\n"
                                     "INSERT INTO m VALUES (1)");
    }
    ls_lab_expect(s, "INSERT INTO m VALUES (2)", LS_LAB_ANY_ERROR, why);
    ls_lab_expect(s, "INSERT DELAYED INTO m VALUES (2)", LS_LAB_ANY_ERROR, why);
    ls_lab_expect(s, "UPDATE m SET id = 3", LS_LAB_ANY_ERROR, why);
    ls_lab_expect(s, "DELETE FROM m", LS_LAB_ANY_ERROR, why);
    ls_lab_expect(s, "CREATE TEMPORARY TABLE own ENGINE=MyISAM SELECT * FROM m", 0,
                  "a temporary table takes no rows");
    ls_lab_all_have(l, "SELECT GROUP_CONCAT(id) FROM m", "1", "the nodes differ");
    ls_lab_do(s, "SET @id = 9999, @leaps = 'Y'\nINSERT INTO mysql.time_zone VALUES (@id, @leaps)\n"
                 "EXECUTE IMMEDIATE 'UPDATE mysql.time_zone SET Time_zone_id = ? WHERE "
                 "Time_zone_id = 9999' USING 9998");
    ls_lab_all_have(l, "SELECT Use_leap_seconds FROM mysql.time_zone WHERE Time_zone_id = 9998",
                    "Y", "a write to the mysql schema is not on all nodes");
}
