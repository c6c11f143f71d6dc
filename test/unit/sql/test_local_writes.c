/* Which writes outside InnoDB are refused, and what their errors advise. */
#include "plugin/sql/local_writes.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

static void engines_keep_rows_unless_known(void **state)
{
    static const char *const local[] = {"MyISAM", "Aria",    "MEMORY",  "MRG_MyISAM",
                                        "CSV",    "ARCHIVE", "ROCKSDB", "unheard_of"};

    (void)state;
    for (size_t i = 0; i < sizeof(local) / sizeof(local[0]); i++) {
        assert_true(ls_local_write_engine_keeps_rows(local[i]));
    }
    assert_false(ls_local_write_engine_keeps_rows("InnoDB"));
    assert_false(ls_local_write_engine_keeps_rows("BLACKHOLE"));
    assert_false(ls_local_write_engine_keeps_rows("FEDERATED"));
}

static void tables_have_their_rule_and_advice(void **state)
{
    static const struct {
        const char *db, *table;
        bool refuses_dml, refuses_server;
        const char *advice;
    } cases[] = {
        {"shop", "item", true, true, "ENGINE=InnoDB"},
        {"shop", "slow_log", true, true, "ENGINE=InnoDB"},
        {"mysql", "slow_log_old", true, true, "ENGINE=InnoDB"},
        {"mysql", "slow_log", false, false, ""},
        {"mysql", "column_stats", false, false, ""},
        {"mysql", "gtid_slave_pos_Aria", false, false, ""},
        {"mysql", "proc", true, false, "CREATE, ALTER or DROP"},
        {"mysql", "procs_priv", true, true, "DROP USER"},
        {"mysql", "global_priv", true, true, "DROP USER"},
        {"mysql", "time_zone_name", true, true, "mariadb-tzinfo-to-sql"},
        {"sys", "sys_config", true, true, "wsrep_on=OFF"},
    };
    char text[LS_LOCAL_WRITE_TEXT_SIZE];

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const char *db = cases[i].db, *table = cases[i].table;

        assert_int_equal(ls_local_write_is_refused(db, table, true), cases[i].refuses_dml);
        assert_int_equal(ls_local_write_is_refused(db, table, false), cases[i].refuses_server);
        ls_local_write_word(db, table, LS_LOCAL_WRITE_ROWS, text);
        assert_non_null(strstr(text, table));
        assert_non_null(strstr(text, cases[i].advice));
    }
}

static void long_names_leave_room_for_the_advice(void **state)
{
    char name[193], text[LS_LOCAL_WRITE_TEXT_SIZE];

    (void)state;
    memset(name, 'x', sizeof(name) - 1);
    name[sizeof(name) - 1] = '\0';
    ls_local_write_word(name, name, LS_LOCAL_WRITE_EMPTYING, text);
    assert_non_null(strstr(text, "cluster.other_engines=keep'"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(engines_keep_rows_unless_known),
        cmocka_unit_test(tables_have_their_rule_and_advice),
        cmocka_unit_test(long_names_leave_room_for_the_advice),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
