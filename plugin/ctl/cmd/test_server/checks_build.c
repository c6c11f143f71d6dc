/* The check of tables that are built ahead of the order. */
#include "plugin/ctl/cmd/test_server/checks.h"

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
