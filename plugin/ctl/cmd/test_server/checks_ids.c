/* The check of generated ids under cluster.transparent. */
#include "plugin/ctl/cmd/test_server/checks.h"

#include <mysqld_error.h>
#include <string.h>

#define IDS "SELECT GROUP_CONCAT(id, who ORDER BY id) FROM t"

void ls_lab_make_transparent(struct ls_lab *l)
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
    ls_lab_make_transparent(l);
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
