/* Which files rule out an SST of the node's own choice. The cluster test rejoin_local has a real
 * server's files. */
#include "sst/state/local_data.h"

#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void test_what_is_not_known_to_be_replicated_counts(void **state)
{
    static const struct {
        const char *name;
        bool counts;
        size_t size;
        uint8_t bytes[64];
    } files[] = {
        {"t/innodb.frm", false, 64, {0xfe, 1, 10, 12}},
        {"t/short.frm", true, 4, {0xfe, 1, 10, 12}},
        {"t/memory.frm", true, 64, {0xfe, 1, 10, 6}},
        {"t/parts.frm", false, 64, {0xfe, 1, 10, 20, [61] = 12}},
        {"t/myisam_parts.frm", true, 64, {0xfe, 1, 10, 20, [61] = 9}},
        {"t/without_frm.ARZ", true, 1, {0}},
        {"mysql/db.MAD", false, 1, {0}},
        {"mysql/mine.MAD", true, 1, {0}},
        {"mysql/slow_log.CSV", false, 0, {0}},
        {"mysql/slow_log.CSV", true, 1, {0}},
        {"mysql/event.MAI", false, 64, {0xfe, 0xfe, 9}},
        {"mysql/event.MAI", true, 64, {0xfe, 0xfe, 9, [56] = 1}},
        {"mysql/event.MAI", true, 64, {0xfe, 0xfe, 9, [25] = 1}},
        {"mysql/event.MAI", true, 0, {0}},
        {"multi-master.info", false, 0, {0}},
        {"multi-master.info", true, 1, {0}},
        {"host-bin.000001", true, 1, {0}},
        {"keys.txt", true, 1, {0}},
        {"undo001", false, 1, {0}},
    };
    char dir[] = "/tmp/ls-local-data-XXXXXX";
    struct ls_error found = {0};

    assert_non_null(mkdtemp(dir));
    assert_int_equal(chdir(dir), 0);
    assert_int_equal(ls_tree_make_dir("t", LS_TREE_PRIVATE, NULL), LS_OK);
    assert_int_equal(ls_tree_make_dir("mysql", LS_TREE_PRIVATE, NULL), LS_OK);
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        assert_int_equal(ls_file_replace(files[i].name, files[i].bytes, files[i].size, NULL),
                         LS_OK);
        assert_int_equal(ls_local_data_check_files(dir, &found) != LS_OK, files[i].counts);
        assert_true(!files[i].counts || strstr(found.text, files[i].name) != NULL);
        assert_int_equal(unlink(files[i].name), 0);
    }
    assert_int_equal(symlink("missing", "t/unreadable.frm"), 0);
    assert_int_not_equal(ls_local_data_check_files(dir, &found), LS_OK);
    assert_int_equal(chdir("/"), 0);
    assert_int_equal(ls_tree_remove(dir, NULL), LS_OK);
    assert_int_not_equal(ls_local_data_check_files(dir, &found), LS_OK);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_what_is_not_known_to_be_replicated_counts),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
