/* The checks of cluster.transparent. */
#include "plugin/ctl/cmd/test_server/checks.h"

#include <mysqld_error.h>
#include <string.h>

/* ---- generated ids ---- */

#define IDS "SELECT GROUP_CONCAT(id, who ORDER BY id) FROM t"

/* Turns cluster.transparent on, and waits for all nodes. Such a check ends its cluster. */
static void make_transparent(struct ls_lab *l)
{
    struct ls_lab_wait w = {.verdict = LS_LAB_FAILS, .why = "cluster.transparent has no effect"};
    struct ls_lab_session *s = ls_lab_open(l, 1);
    const char *typed = ls_lab_do(s, "SELECT COUNT(*) FROM information_schema.GLOBAL_VARIABLES"
                                     " WHERE VARIABLE_NAME = 'wsrep_provider_cluster_transparent'");

    ls_lab_expect(s,
                  strcmp(typed, "1") == 0
                      ? "SET GLOBAL wsrep_provider_cluster_transparent = 'yes'"
                      : "SET GLOBAL wsrep_provider_options = 'cluster.transparent=yes'",
                  0, "cluster.transparent is refused");
    LS_LAB_EACH_NODE(i)
    {
        while (strcmp(ls_lab_status(l, i, "lockstep_transparent"), "ON") != 0 &&
               ls_lab_waits(l, &w)) {
        }
    }
}

/* Node 1 has reserved the ids 3 and 4, and waits at the gate while node 2 takes them. */
void ls_lab_check_ids(struct ls_lab *l)
{
    struct ls_lab_session *s = ls_lab_open(l, 1), *keeper = ls_lab_open(l, 1);

    ls_lab_do(s, "CREATE TABLE t (id SERIAL, who CHAR(1))\nCREATE TABLE gate (id INT PRIMARY KEY)\n"
                 "INSERT INTO gate VALUES (1)\n"
                 "CREATE FUNCTION held() RETURNS CHAR(1) BEGIN UPDATE gate SET id = id; "
                 "RETURN 'c'; END");
    make_transparent(l);
    ls_lab_do(s, "INSERT INTO t (who) VALUES ('a'), ('a')");
    ls_lab_all_have(l, IDS, "1a,2a", "ids are not consecutive");

    ls_lab_do(keeper, "BEGIN\nSELECT id FROM gate FOR UPDATE");
    ls_lab_do(s, "BEGIN");
    ls_lab_begin(s, "INSERT IGNORE INTO t (who) VALUES ('c'), (held())");
    ls_lab_await(keeper, "SELECT COUNT(*) FROM information_schema.PROCESSLIST"
                         " WHERE INFO LIKE 'UPDATE gate%'");
    ls_lab_do(ls_lab_open(l, 2), "INSERT INTO t VALUES (4, 'b')");
    (void)ls_lab_open(l, 1); /* which waits until it is applied */
    ls_lab_do(keeper, "ROLLBACK");
    ls_lab_finish(s, ER_LOCK_DEADLOCK, "a row is dropped for its generated id");
    ls_lab_do(s, "COMMIT");
    ls_lab_all_have(l, IDS, "1a,2a,4b", "the rows are wrong");
}

/* ---- named locks and locking reads ---- */

static void gives(struct ls_lab *l, struct ls_lab_session *s, const char *values,
                  const char *wanted, const char *why)
{
    if (strcmp(ls_lab_do(s, "SELECT CONCAT_WS(' ', %s)", values), wanted) != 0) {
        ls_lab_end(l, LS_LAB_FAILS, "%s", why);
    }
}

void ls_lab_check_locks(struct ls_lab *l)
{
    make_transparent(l);
    struct ls_lab_session *first = ls_lab_open(l, 1), *second = ls_lab_open(l, 2);

    ls_lab_do(first, "SET @n = 0");
    gives(l, first, "GET_LOCK(CONCAT('a', @n := @n + 1), 0), GET_LOCK('a1', 0), @n", "1 1 1",
          "a free lock is not granted, or its name is evaluated twice");
    gives(l, second, "GET_LOCK('a1', 0)", "0", "two nodes grant one lock");
    gives(l, second, "IS_FREE_LOCK('a1'), IS_USED_LOCK('a1') > 0, RELEASE_LOCK('a1')", "0 1 0",
          "another node takes the lock for free");
    gives(l, second, "ISNULL(GET_LOCK('a1', NULL)), ISNULL(IS_USED_LOCK('b'))", "1 1",
          "a result is not NULL");
    gives(l, first, "RELEASE_LOCK('a1')", "1", "a lock is not released");
    gives(l, second, "GET_LOCK('a1', 0)", "0", "recursion is not counted");
    ls_lab_do(first, "DO RELEASE_ALL_LOCKS()");
    gives(l, second, "GET_LOCK('a1', 0)", "1", "a released lock stays held");
}

void ls_lab_check_locking_reads(struct ls_lab *l)
{
    struct ls_lab_session *first = ls_lab_open(l, 1), *other = ls_lab_open(l, 1);

    ls_lab_do(first,
              "CREATE TABLE rooms (id INT PRIMARY KEY)\nCREATE TABLE booked (who INT PRIMARY "
              "KEY)\nINSERT INTO rooms VALUES (1), (2)");
    make_transparent(l);
    ls_lab_do(first, "BEGIN\nSELECT id FROM rooms WHERE id = 1 FOR UPDATE");
    ls_lab_do(other, "BEGIN\nSELECT id FROM rooms WHERE id = 2 FOR UPDATE");
    ls_lab_do(ls_lab_open(l, 2), "BEGIN\nSELECT id FROM rooms WHERE id = 1 FOR UPDATE\n"
                                 "INSERT INTO booked VALUES (1)\nCOMMIT");
    ls_lab_do(first, "INSERT INTO booked VALUES (2)");
    ls_lab_begin(first, "COMMIT");
    ls_lab_finish(first, ER_LOCK_DEADLOCK, "two nodes commit under the lock of one row");
    ls_lab_do(other, "INSERT INTO booked VALUES (3)");
    ls_lab_begin(other, "COMMIT");
    ls_lab_finish(other, 0, "the locks of different rows conflict");
}

/* ---- sequences ---- */

#define CEILING "SELECT next_not_cached_value FROM s"

void ls_lab_check_sequences(struct ls_lab *l)
{
    struct ls_lab_session *s = ls_lab_open(l, 1);

    make_transparent(l);
    ls_lab_expect(s, "CREATE SEQUENCE s INCREMENT BY 5 CACHE 10", 0, "a plain sequence is refused");
    ls_lab_expect(s, "ALTER SEQUENCE s RESTART WITH 101", 0, "ALTER SEQUENCE is refused");
    ls_lab_do(s, "CREATE TABLE t (id BIGINT PRIMARY KEY DEFAULT NEXTVAL(s))\n"
                 "BEGIN\nDO NEXTVAL(s)");
    ls_lab_all_have(l, CEILING, "151", "values are drawn before the cluster has reserved them");
    ls_lab_do(s, "ROLLBACK");
    ls_lab_do(ls_lab_open(l, 2), "INSERT INTO t VALUES ()");
    ls_lab_do(s, "INSERT INTO t VALUES ()");
    ls_lab_do(ls_lab_open(l, 3), "DO SETVAL(s, 900)");
    ls_lab_do(ls_lab_open(l, 1), "INSERT INTO t VALUES ()");
    ls_lab_all_have(l, "SELECT GROUP_CONCAT(id ORDER BY id) FROM t", "106,151,905",
                    "the nodes draw the wrong values");
}

/* ---- tables and events ---- */

#define ENGINES                                                                                    \
    "SELECT GROUP_CONCAT(ENGINE ORDER BY TABLE_NAME) FROM information_schema.TABLES "              \
    "WHERE TABLE_SCHEMA = 'd'"
#define RUNS "SELECT COUNT(*) >= 3 FROM runs"

void ls_lab_check_tables(struct ls_lab *l)
{
    static const char why[] = "a table cannot be created";
    struct ls_lab_session *s = ls_lab_open(l, 1);

    make_transparent(l);
    const char *typed =
        ls_lab_do(s, "SELECT COUNT(*) FROM information_schema.GLOBAL_VARIABLES"
                     " WHERE VARIABLE_NAME = 'wsrep_provider_cluster_other_engines'");
    ls_lab_do(s, "SET GLOBAL %s",
              strcmp(typed, "1") == 0 ? "wsrep_provider_cluster_other_engines = 'convert'"
                                      : "wsrep_provider_options = 'cluster.other_engines=convert'");
    ls_lab_expect(s, "CREATE TABLE a (id INT PRIMARY KEY) ENGINE=MyISAM ROW_FORMAT=FIXED", 0, why);
    ls_lab_expect(s, "EXECUTE IMMEDIATE 'CREATE TABLE b ENGINE=MEMORY SELECT ? id' USING 1", 0,
                  why);
    ls_lab_expect(s, "CREATE TABLE c (g INT, id INT AUTO_INCREMENT, KEY (g, id)) ENGINE=MyISAM", 0,
                  "a table that InnoDB cannot take is refused");
    ls_lab_all_have(l, ENGINES, "InnoDB,InnoDB,MyISAM", "the tables have the wrong engines");
}

/* The definer may not write the table of claims, and the event has the other parser. */
void ls_lab_check_events(struct ls_lab *l)
{
    struct ls_lab_wait w = {.verdict = LS_LAB_FAILS, .why = "the event does not run on the writer"};
    int writer = 1;

    make_transparent(l);
    LS_LAB_EACH_NODE(i)
    {
        ls_lab_do(ls_lab_open(l, i), "SET GLOBAL event_scheduler = ON");
        writer = strcmp(ls_lab_status(l, i, "lockstep_writer"), "ON") == 0 ? i : writer;
    }
    struct ls_lab_session *s = ls_lab_open(l, writer % LS_LAB_NODES + 1);
    ls_lab_do(s, "CREATE TABLE runs (id SERIAL, node VARCHAR(64))\n"
                 "CREATE USER owner@localhost\nGRANT ALL ON d.* TO owner@localhost\n"
                 "SET sql_mode = ORACLE\n"
                 "CREATE DEFINER = owner@localhost EVENT tick ON SCHEDULE EVERY 1 SECOND DO "
                 "INSERT INTO runs (node) VALUES (@@wsrep_node_name || '')");
    while (strcmp(ls_lab_do(s, RUNS), "1") != 0 && ls_lab_waits(l, &w)) {
    }
    ls_lab_all_have(l, "SELECT GROUP_CONCAT(DISTINCT node) FROM runs",
                    ls_lab_do(ls_lab_open(l, writer), "SELECT @@wsrep_node_name"),
                    "the event runs on another node than the writer");
    ls_lab_all_have(l, "SELECT COUNT(*) FROM mysql.lockstep_events WHERE token <> 0", "1",
                    "the event runs without a claim");
}
