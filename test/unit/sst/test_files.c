/* What becomes of the files in a data directory. */
#include "sst/state/files.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static void the_prefix_does_not_make_a_file_ours(void **state)
{
    static const char *const names[] = {"lockstep-1.log",
                                        "lockstep-1-bin.000001",
                                        "lockstep-db.sst",
                                        "lockstep-1.new",
                                        "shop/lockstep-jobs.dat",
                                        ".new",
                                        ""};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        assert_null(ls_state_file_find(names[i]));
    }
}

/* The mark of a restore guards the database, which a change of provider leaves as it is. */
static void only_the_mark_of_a_restore_outlasts_a_switch(void **state)
{
    for (enum ls_recovery_mark mark = LS_MARK_NO_QUORUM; mark <= LS_MARK_WITH_ARBITRATOR; mark++) {
        const struct ls_state_file *file = ls_state_file_of_mark(mark);

        assert_ptr_equal(ls_state_file_find(file->name), file);
        assert_int_equal(file->at_sst, LS_FATE_WITH_DATABASE);
        assert_int_equal(file->at_restore, LS_FATE_REMOVED);
        assert_int_equal(file->at_switch,
                         mark == LS_MARK_RESTORED ? LS_FATE_STAYS : LS_FATE_REMOVED);
    }
}

static void position_and_fence_are_not_removed_with_the_rest(void **state)
{
    assert_int_equal(ls_state_file_find("grastate.dat")->at_restore, LS_FATE_UPDATED);
    assert_int_equal(ls_state_file_find("lockstep-fence.dat")->at_switch, LS_FATE_UPDATED);
}

/* A symbolic link, or a file that is renamed meanwhile, would fail ls_kept_make(). */
static void log_and_unfinished_files_are_not_kept_with_the_database(void **state)
{
    assert_int_equal(ls_state_file_find("lockstep-00000001.log")->at_sst, LS_FATE_STAYS);
    assert_int_equal(ls_state_file_find("lockstep-identity.log.new")->at_sst, LS_FATE_REMOVED);
    assert_int_equal(ls_state_file_find("lockstep-jobs.dat.new")->at_sst, LS_FATE_REMOVED);
}

static void nothing_removes_a_discarded_commit(void **state)
{
    const struct ls_state_file *file = ls_state_file_find("lockstep-discarded-0a1b2c3d-17.sst");

    assert_ptr_equal(ls_state_file_find("lockstep-discarded.sst"), file);
    assert_true(file->at_sst == LS_FATE_STAYS && file->at_restore == LS_FATE_STAYS &&
                file->at_switch == LS_FATE_STAYS);
    assert_int_equal(ls_state_file_find("lockstep-discarded.sst.new")->at_sst, LS_FATE_REMOVED);
    assert_null(ls_state_file_find("lockstep-discarded/t.sst"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_prefix_does_not_make_a_file_ours),
        cmocka_unit_test(only_the_mark_of_a_restore_outlasts_a_switch),
        cmocka_unit_test(nothing_removes_a_discarded_commit),
        cmocka_unit_test(position_and_fence_are_not_removed_with_the_rest),
        cmocka_unit_test(log_and_unfinished_files_are_not_kept_with_the_database),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
