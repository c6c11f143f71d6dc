/* The line ddl_files of grastate.dat names the last statement, whatever else marks the file. */
#include "test/unit/log/fixture.h"

#include "sst/state/grastate.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

static struct ls_saved_state *reopen(struct fixture *f, struct ls_saved_state *s)
{
    struct ls_saved_state_found found;

    ls_saved_state_close(s);
    assert_int_equal(ls_saved_state_open(f->dir, &s, &found, NULL), LS_OK);
    return s;
}

static void test_statement_outlives_other_marks(void **state)
{
    const struct ls_gtid change = {{.b = {1}}, INT64_MAX - 1}, statement = {{.b = {1}}, 17};
    struct ls_saved_state *s = reopen(*state, NULL);

    assert_int_equal(ls_saved_state_mark_ddl(s, &change, NULL), LS_OK);
    s = reopen(*state, s);
    assert_int_equal(ls_saved_state_ddl_files(s).seqno, 0);
    assert_int_equal(ls_saved_state_mark_ddl(s, &change, NULL), LS_OK);
    assert_int_equal(ls_saved_state_mark_ddl_files(s, &statement, 0xabc, NULL), LS_OK);
    for (int start = 0; start < 2; start++) { /* the second execution is interrupted too */
        s = reopen(*state, s);
        assert_int_equal(ls_saved_state_ddl_files(s).seqno, 17);
        assert_int_equal(ls_saved_state_ddl_files(s).hash, 0xabc);
        assert_int_equal(ls_saved_state_mark_ddl_files(s, &statement, 0xdef, NULL), LS_OK);
    }
    assert_int_equal(ls_saved_state_set(s, &(struct ls_grastate){.position = statement}, NULL),
                     LS_OK);
    assert_int_equal(ls_saved_state_mark_safe(s, NULL), LS_OK);
    s = reopen(*state, s);
    assert_int_equal(ls_saved_state_ddl_files(s).seqno, 0);
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/grastate.dat", ls_saved_state_dir(s));
    assert_int_equal(remove(path), 0);
    ls_saved_state_close(s);
}

static void test_bad_values(void **state)
{
    static const char *const lines[] = {"ddl_files: 17", "ddl_files: 17:", "ddl_files: 0:1",
                                        "ddl_files: 17:xyz"};
    struct ls_grastate g;

    for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
        assert_int_equal(ls_grastate_parse(lines[i], strlen(lines[i]), &g, NULL), LS_E_CORRUPT);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_statement_outlives_other_marks, fixture_setup,
                                        fixture_teardown),
        cmocka_unit_test(test_bad_values),
    };
    return cmocka_run_group_tests_name("grastate_files", tests, NULL, NULL);
}
