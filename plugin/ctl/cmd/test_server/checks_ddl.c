/* The checks of DDL. */
#include "plugin/ctl/cmd/test_server/checks.h"

#include <mysqld_error.h>
#include <stdlib.h>
#include <string.h>

#define TABLES                                                                                     \
    "SELECT GROUP_CONCAT(TABLE_NAME ORDER BY TABLE_NAME) FROM information_schema.TABLES "          \
    "WHERE TABLE_SCHEMA = 'd'"
#define PURGE_ROUNDS 30
#define TRIGGER_ROUNDS 40
#define TRIGGER_TERMS 3000

void ls_lab_check_refused_ddl(struct ls_lab *l)
{
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_do(s, "CREATE TABLE a (id INT PRIMARY KEY)\nCREATE TABLE b (id INT PRIMARY KEY)\n"
                 "CREATE USER weak@localhost\nGRANT ALL ON d.* TO weak@localhost\n"
                 "CREATE DEFINER = weak@localhost PROCEDURE as_weak() EXECUTE IMMEDIATE "
                 "'CREATE DEFINER = root@localhost VIEW v AS SELECT 1'\n"
                 "LOCK TABLES a WRITE");
    ls_lab_expect(s, "DROP TABLE b", LS_LAB_ANY_ERROR, "a table that is not locked");
    ls_lab_expect(s, "RENAME TABLE b TO c", LS_LAB_ANY_ERROR, "a table that is not locked");
    ls_lab_do(s, "UNLOCK TABLES");
    ls_lab_expect(s, "CALL as_weak()", LS_LAB_ANY_ERROR, "a foreign DEFINER");
    ls_lab_all_have(l, TABLES, "a,b", "refused DDL has run");
}

void ls_lab_check_replace(struct ls_lab *l)
{
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_do(s, "CREATE TABLE a (id INT PRIMARY KEY)\nCREATE TABLE b (id INT PRIMARY KEY)\n"
                 "CREATE TABLE c (id INT PRIMARY KEY)");
    ls_lab_expect(s, "CREATE OR REPLACE TABLE a (PRIMARY KEY (id)) SELECT 1 id UNION ALL SELECT 1",
                  ER_DUP_ENTRY, "a duplicate key");
    ls_lab_expect(s, "CREATE OR REPLACE TABLE b SELECT 1 id, 2 id", ER_DUP_FIELDNAME,
                  "a duplicate column");
    /* A later server may keep the old tables. */
    ls_lab_all_have(l, TABLES, ls_lab_do(s, TABLES), "the nodes have different tables");
}

/* The limit passes while the statement is ordered, and waits for its table on its origin. */
static void check_time_limit(struct ls_lab *l)
{
    static const char why[] = "max_statement_time ends DDL on one node";
    struct ls_lab_session *s = ls_lab_open(l, 1), *holder = ls_lab_open(l, 1);

    ls_lab_do(holder, "LOCK TABLES t READ");
    ls_lab_do(s, "SET max_statement_time = 3");
    ls_lab_begin(s, "RENAME TABLE t TO renamed");
    ls_lab_await(holder, LS_LAB_LOCK_WAITERS);
    /* A node on which alone the statement fails leaves the cluster, and refuses these. */
    ls_lab_expect(holder, "DO SLEEP(3.5)", 0, why);
    ls_lab_expect(holder, "UNLOCK TABLES", 0, why);
    ls_lab_finish(s, 0, why);
    ls_lab_all_have(l, "SELECT COUNT(*) FROM renamed", "2", why);
}

void ls_lab_check_equal_ddl(struct ls_lab *l)
{
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_do(s, "CREATE TABLE t (id INT PRIMARY KEY)");
    ls_lab_expect(s, "ALTER TABLE t ADD a CHAR(36) DEFAULT (UUID())", 0,
                  "DDL on an empty table is refused");
    ls_lab_do(s, "INSERT INTO t (id) VALUES (1), (2)");
    ls_lab_expect(s, "ALTER TABLE t ADD b CHAR(36) DEFAULT (UUID())", LS_LAB_ANY_ERROR,
                  "each node fills a column with values of its own");
    ls_lab_do(s, "CREATE TABLE p (PRIMARY KEY (id)) PARTITION BY HASH (id) PARTITIONS 2 "
                 "SELECT id FROM t");
    ls_lab_all_have(l, "SELECT COUNT(*) FROM p", "2",
                    "a partitioned CREATE TABLE ... SELECT is not replicated");
    ls_lab_do(s, "/*M!110200 SET character_set_collations = 'utf8mb4=utf8mb4_bin' */\n"
                 "CREATE TABLE c (id CHAR(1) CHARACTER SET utf8mb4 PRIMARY KEY)");
    static const char collation[] = "SELECT COLLATION(MAX(id)) FROM c";
    ls_lab_all_have(l, collation, ls_lab_do(s, collation), "the nodes choose different collations");
    ls_lab_expect(s, "ALTER TABLE t ADD r DOUBLE DEFAULT (RAND())", 0, "DDL is not completed");
    static const char sum[] = "SELECT SUM(r) FROM t";
    ls_lab_all_have(l, sum, ls_lab_do(s, sum), "DDL is not completed");
    ls_lab_do(s, "PREPARE s FROM 'CREATE TABLE e (id INT PRIMARY KEY, r REAL)'\n"
                 "SET STATEMENT sql_mode = REAL_AS_FLOAT FOR EXECUTE s");
    ls_lab_all_have(l,
                    "SELECT DATA_TYPE FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = 'd' AND "
                    "TABLE_NAME = 'e' AND COLUMN_NAME = 'r'",
                    "double", "prepared DDL is read in another sql_mode");
    check_time_limit(l);
}

void ls_lab_check_kill(struct ls_lab *l)
{
    static const char columns[] = "SELECT COUNT(*) FROM information_schema.COLUMNS "
                                  "WHERE TABLE_SCHEMA = 'd' AND TABLE_NAME = 't'";
    struct ls_lab_session *s = ls_lab_open(l, 1), *killer = ls_lab_open(l, 1);

    ls_lab_do(s, "CREATE TABLE t (id INT PRIMARY KEY)");
    long id = strtol(ls_lab_do(s, "SELECT CONNECTION_ID()"), NULL, 10);
    struct ls_lab_session *holder = ls_lab_hold_back(l, "DO 0");
    ls_lab_begin(s, "ALTER TABLE t ADD n INT");
    ls_lab_await(killer, "SELECT COUNT(*) FROM information_schema.PROCESSLIST "
                         "WHERE INFO LIKE 'ALTER%' AND STATE LIKE '%isolation%'");
    ls_lab_do(killer, "KILL QUERY %ld", id);
    ls_lab_finish(s, LS_LAB_ANY_ERROR, "DDL that waits for its turn cannot be killed");
    ls_lab_do(holder, "UNLOCK TABLES");
    LS_AUTO char *own = ls_ctl_format("%s", ls_lab_do(ls_lab_open(l, 1), columns));
    ls_lab_all_have(l, columns, own, "killed DDL has run on some nodes only");
}

void ls_lab_check_digests(struct ls_lab *l)
{
    struct ls_lab_wait w = {.verdict = LS_LAB_FAILS, .why = "a table that differs is not reported"};
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_do(s, "CREATE TABLE same (id CHAR(1) PRIMARY KEY)");
    ls_lab_do(ls_lab_open(l, 3), "SET wsrep_on = OFF\nALTER DATABASE d COLLATE latin2_bin");
    ls_lab_do(s, "CREATE TABLE odd (id CHAR(1) PRIMARY KEY)");
    while (strstr(ls_lab_status(l, 1, "lockstep_ddl_differences"), "d.odd") == NULL &&
           ls_lab_waits(l, &w)) {
    }
    if (strstr(ls_lab_status(l, 1, "lockstep_ddl_differences"), "d.same") != NULL) {
        ls_lab_end(l, LS_LAB_FAILS, "a table that is equal is reported");
    }
}

/* DDL must meet the purge thread in its table, which it does in some of the rounds. A killed purge
 * thread can then no longer open a table with an index on a virtual column. */
void ls_lab_check_purge(struct ls_lab *l)
{
    static const char history[] = "SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS "
                                  "WHERE VARIABLE_NAME = 'Innodb_history_list_length'";
    struct ls_lab_wait w = {.verdict = LS_LAB_FAILS, .why = "old row versions stay", .longer = 2};
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_do(s, "CREATE TABLE v (id INT PRIMARY KEY, n INT, twice INT AS (n * 2), KEY (twice))\n"
                 "CREATE TABLE t (id INT PRIMARY KEY, n INT, KEY (n))\n"
                 "INSERT INTO v (id, n) WITH RECURSIVE r (id) AS "
                 "(SELECT 1 UNION ALL SELECT id + 1 FROM r WHERE id < 1000) SELECT id, id FROM r\n"
                 "INSERT INTO t SELECT id, n FROM v");
    for (int i = 0; i < PURGE_ROUNDS; i++) {
        ls_lab_do(s, "UPDATE v SET n = n + 1\nUPDATE t SET n = n + 1\nALTER TABLE t ADD a INT\n"
                     "UPDATE v SET n = n + 1\nALTER TABLE t DROP a");
    }
    LS_LAB_EACH_NODE(i)
    {
        s = ls_lab_open(l, i);
        while (strcmp(ls_lab_do(s, history), "0") != 0 && ls_lab_waits(l, &w)) {
        }
    }
}

/* The writers spend their time parsing a long trigger, so DDL aborts them in that. */
void ls_lab_check_triggers(struct ls_lab *l)
{
    static const char why[] = "a trigger is broken";
    struct ls_lab_session *s = ls_lab_open(l, 1), *writers[LS_LAB_NODES + 1];
    LS_AUTO_BUF struct ls_ctl_buf body = {};

    for (int i = 0; i < TRIGGER_TERMS; i++) {
        ls_ctl_buf_add(&body, ", @a = %d", i);
    }
    ls_lab_do(s,
              "CREATE TABLE t (id INT PRIMARY KEY, n INT)\n"
              "INSERT INTO t VALUES (1, 0), (2, 0), (3, 0)\n"
              "CREATE TRIGGER slow AFTER UPDATE ON t FOR EACH ROW "
              "IF FALSE THEN SET @a = 0%s; END IF",
              body.text);
    LS_LAB_EACH_NODE(i)
    {
        LS_AUTO char *update = ls_ctl_format("UPDATE t SET n = n + 1 WHERE id = %d", i);

        writers[i] = ls_lab_open(l, i);
        ls_lab_repeat(writers[i], update);
    }
    for (int i = 0; i < TRIGGER_ROUNDS; i++) {
        ls_lab_expect(s, "CREATE TRIGGER quick AFTER INSERT ON t FOR EACH ROW SET @b = 1", 0, why);
        ls_lab_do(s, "DO SLEEP(RAND() / 100)");
        ls_lab_expect(s, "DROP TRIGGER quick", 0, why);
        ls_lab_do(s, "DO SLEEP(RAND() / 100)");
    }
    LS_LAB_EACH_NODE(i)
    {
        ls_lab_finish(writers[i], 0, why);
        if (ls_lab_has_logged(l, i, "has an error in its body")) {
            ls_lab_end(l, LS_LAB_FAILS, "DDL has found a broken trigger on node%d", i);
        }
    }
    ls_lab_all_have(l,
                    "SELECT GROUP_CONCAT(TRIGGER_NAME) FROM information_schema.TRIGGERS "
                    "WHERE TRIGGER_SCHEMA = 'd'",
                    "slow", "the nodes have different triggers");
}

/* ---- tables that are built ahead of the order ---- */

#define COUNT_INDEXES                                                                              \
    "SELECT COUNT(*) FROM information_schema.STATISTICS WHERE TABLE_SCHEMA = 'd' AND INDEX_NAME "  \
    "= 'n'"

/* Node 3 cannot begin, so the origin waits for it outside the order, for ten seconds. Meanwhile a
 * builder runs on node 2, beside the appliers. */
static void check_change(struct ls_lab *l, const char *statement)
{
    struct ls_lab_session *client = ls_lab_open(l, 1), *killer = ls_lab_open(l, 1);
    struct ls_lab_session *writer = ls_lab_open(l, 2), *holder = ls_lab_open(l, 3);
    LS_AUTO char *id = ls_ctl_format("%s", ls_lab_do(client, "SELECT CONNECTION_ID()"));
    struct ls_lab_wait w = {LS_LAB_FAILS, "an ALTER TABLE was not built ahead", 0, 0};

    ls_lab_await(
        writer,
        "SELECT VARIABLE_VALUE = @@wsrep_slave_threads FROM information_schema.GLOBAL_STATUS "
        "WHERE VARIABLE_NAME = 'wsrep_applier_thread_count'");
    const int64_t appliers = ls_lab_number(l, 2, "wsrep_applier_thread_count");
    ls_lab_do(holder, "LOCK TABLES built WRITE");
    ls_lab_begin(client, statement);
    while (ls_lab_number(l, 2, "wsrep_applier_thread_count") == appliers && ls_lab_waits(l, &w)) {
    }
    ls_lab_expect(writer, "INSERT INTO beside VALUES ()", 0,
                  "an ALTER TABLE has stopped a write to another table");
    ls_lab_do(killer, "KILL QUERY %s", id);
    ls_lab_finish(client, 1317, "KILL has not ended an ALTER TABLE");
    ls_lab_do(holder, "UNLOCK TABLES");
    ls_lab_all_have(l, COUNT_INDEXES, "0", "a killed ALTER TABLE has changed a node");
    ls_lab_expect(client, statement, 0, "an ALTER TABLE that was built ahead has failed");
    ls_lab_all_have(l, COUNT_INDEXES, "1", "a node lacks an ALTER TABLE that was built ahead");
    ls_lab_do(client, "DROP INDEX n ON built");
}

/* MariaDB 11 has a variable for each option. */
static void set_min_size(struct ls_lab_session *s, long bytes)
{
    if (ls_lab_do(s, "SHOW VARIABLES LIKE 'wsrep_provider_ddl_build_min_size'")[0] != '\0') {
        ls_lab_do(s, "SET GLOBAL wsrep_provider_ddl_build_min_size = %ld", bytes);
    } else {
        ls_lab_do(s, "SET GLOBAL wsrep_provider_options = 'ddl.build_min_size=%ld'", bytes);
    }
}

void ls_lab_check_build_ahead(struct ls_lab *l)
{
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_do(s, "CREATE TABLE built (id INT PRIMARY KEY, n INT)\n"
                 "INSERT INTO built VALUES (1, 1), (2, 2)\n"
                 "CREATE TABLE beside (id SERIAL)");
    set_min_size(s, 0);
    check_change(l, "ALTER TABLE built ADD INDEX (n), ALGORITHM=INPLACE");
    check_change(l, "ALTER TABLE built ADD INDEX (n), ALGORITHM=COPY");
    set_min_size(s, 16L << 20);
}
