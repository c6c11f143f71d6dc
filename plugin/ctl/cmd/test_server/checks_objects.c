/* The checks of tables and events under cluster.transparent. */
#include "plugin/ctl/cmd/test_server/checks.h"

#include <string.h>

#define ENGINES                                                                                    \
    "SELECT GROUP_CONCAT(ENGINE ORDER BY TABLE_NAME) FROM information_schema.TABLES "              \
    "WHERE TABLE_SCHEMA = 'd'"
#define RUNS "SELECT COUNT(*) >= 3 FROM runs"

void ls_lab_check_tables(struct ls_lab *l)
{
    static const char why[] = "a table cannot be created";
    struct ls_lab_session *s = ls_lab_open(l, 1);

    ls_lab_make_transparent(l);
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

    ls_lab_make_transparent(l);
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
