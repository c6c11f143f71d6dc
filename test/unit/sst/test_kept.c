/* The database's files during a chosen SST: what a start makes of each point at which it can end.
 */
#include "sst/state/kept.h"

#include "wsrep/base/assert.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#define BEFORE "uuid: 6f1c1a52-0000-4000-8000-000000000001\nseqno: 7\n"
#define IN_SST "uuid: 00000000-0000-0000-0000-000000000000\nseqno: -1\nsafe_to_bootstrap: 0\n"

static const struct ls_kept_dirs dirs = {".", "."};
static char dir[64];
static int lock_fd;

/* In place, as a storage engine writes. */
static void put(const char *path, const char *text)
{
    FILE *f = fopen(path, "we");

    LS_ASSERT(f != NULL);
    assert_true(fputs(text, f) >= 0);
    assert_int_equal(fclose(f), 0);
}

static void check_file(const char *path, const char *wanted)
{
    char *text;
    size_t size;

    assert_int_equal(ls_file_read_small(path, 1000, &text, &size, NULL), LS_OK);
    assert_string_equal(text, wanted);
    free(text);
}

static int setup(void **state)
{
    snprintf(dir, sizeof(dir), "/tmp/lockstep-test-XXXXXX");
    assert_non_null(mkdtemp(dir));
    assert_int_equal(chdir(dir), 0);
    assert_int_equal(mkdir("shop", 0700), 0);
    put("shop/orders.ibd", "old orders");
    put("ibdata1", "old system");
    put("lockstep-differs.dat", "mark");
    put("lockstep-00000001.sst", "log");
    put("error.log", "started");
    put("grastate.dat", BEFORE);
    return 0;
}

static int teardown(void **state)
{
    assert_int_equal(chdir("/"), 0);
    return ls_tree_remove(dir, NULL) != LS_OK;
}

static void begin_sst(void)
{
    assert_int_equal(ls_kept_make(&dirs, &lock_fd, NULL), LS_OK);
    put("sst_in_progress", "");
    assert_int_equal(ls_kept_stamp(&dirs, NULL), LS_OK);
    put("grastate.dat", IN_SST);
    assert_int_equal(ls_kept_seal(".", NULL), LS_OK);
    put("error.log", "started, and failed");
}

static void wipe(void)
{
    assert_int_equal(mkdir(".sst", 0700), 0);
    assert_int_equal(unlink("lockstep-differs.dat"), 0);
}

static void settle(enum ls_kept_action wanted)
{
    enum ls_kept_action found;

    ls_file_close(lock_fd);
    lock_fd = -1;
    assert_int_equal(ls_kept_settle(&dirs, false, &found, NULL), LS_OK);
    assert_int_equal(found, wanted);
    assert_false(ls_file_exists(LS_KEPT_DIR));
}

static void test_put_back_over_the_donors_files(void **state)
{
    enum ls_kept_action found;

    begin_sst();
    wipe();
    assert_int_equal(mkdir("shop", 0700) | mkdir("newer", 0700), 0);
    put("shop/newer.ibd", "new");
    put("ibdata1", "new system");
    put("undo001", "new");
    put("notes.txt", "the operator's");
    assert_int_equal(ls_kept_settle(&dirs, false, &found, NULL), LS_E_BUSY);
    check_file("ibdata1", "new system");
    settle(LS_KEPT_PUT_BACK);
    check_file("shop/orders.ibd", "old orders");
    check_file("ibdata1", "old system");
    check_file("lockstep-differs.dat", "mark");
    check_file("grastate.dat", BEFORE);
    check_file("lockstep-00000001.sst", "log");
    check_file("notes.txt", "the operator's");
    assert_false(ls_file_exists("shop/newer.ibd") || ls_file_exists("newer") ||
                 ls_file_exists("undo001") || ls_file_exists(".sst") ||
                 ls_file_exists("sst_in_progress"));
    check_file("#sql-lockstep-former-1.sst/shop/newer.ibd", "new");
    check_file("#sql-lockstep-former-1.sst/ibdata1", "new system");
    settle(LS_KEPT_NOTHING);
}

static void test_a_server_cannot_reach_the_files(void **state)
{
    begin_sst();
    put("ibdata1", "new system"); /* of the same size */
    settle(LS_KEPT_PUT_BACK);
    check_file("ibdata1", "old system");
    check_file("grastate.dat", BEFORE);
    assert_false(ls_file_exists("sst_in_progress") || ls_file_exists("#sql-lockstep-former-1.sst"));
}

static void test_operator_deleted_a_kept_file(void **state)
{
    begin_sst();
    assert_int_equal(unlink(LS_KEPT_DIR "/files/shop/orders.ibd"), 0);
    settle(LS_KEPT_SET_ASIDE);
    check_file("grastate.dat", IN_SST);
    check_file("#sql-lockstep-former-1.sst/files/ibdata1", "old system");
}

static void test_sst_was_recorded(void **state)
{
    begin_sst();
    wipe();
    put("ibdata1", "new system");
    put("grastate.dat", "uuid: 6f1c1a52-0000-4000-8000-000000000001\nseqno: -1\n");
    assert_false(ls_kept_is_pending(&dirs));
    settle(LS_KEPT_SET_ASIDE);
    check_file("ibdata1", "new system");
    check_file("#sql-lockstep-former-1.sst/files/shop/orders.ibd", "old orders");
}

static void test_operator_removed_grastate(void **state)
{
    begin_sst();
    wipe();
    put("ibdata1", "from a backup");
    assert_int_equal(unlink("grastate.dat") | mkdir("#sql-lockstep-former-1.sst", 0700), 0);
    settle(LS_KEPT_SET_ASIDE);
    check_file("ibdata1", "from a backup");
    check_file("#sql-lockstep-former-2.sst/files/shop/orders.ibd", "old orders");
}

static void test_operator_set_safe_to_bootstrap(void **state)
{
    begin_sst();
    wipe();
    assert_int_equal(unlink("sst_in_progress"), 0);
    put("grastate.dat",
        "uuid: 00000000-0000-0000-0000-000000000000\nseqno: -1\nsafe_to_bootstrap: 1\n");
    assert_true(ls_kept_is_pending(&dirs));
    settle(LS_KEPT_PUT_BACK);
    check_file("shop/orders.ibd", "old orders");
    check_file("grastate.dat", BEFORE);
}

static void test_sst_never_began(void **state)
{
    assert_int_equal(ls_kept_make(&dirs, &lock_fd, NULL), LS_OK);
    settle(LS_KEPT_DROP);
    assert_false(ls_file_exists("#sql-lockstep-former-1.sst"));
}

static void test_options(void **state)
{
    assert_true(ls_kept_fits_options("--datadir=/db\n--innodb-log-file-size=1G"));
    assert_true(ls_kept_fits_options("--innodb-data-file-path=ibdata1:1G;ibdata2:1G\n--tmpdir=/t"));
    assert_false(ls_kept_fits_options("--innodb-data-file-path=system1:12M:autoextend"));
    assert_false(ls_kept_fits_options("--innodb-data-file-path=ibdata1:1G;more:1G"));
    assert_false(ls_kept_fits_options("--innodb-data-file-path=ibdata/../../x:1G"));
    assert_false(ls_kept_fits_options("--innodb-data-file-path\nsystem1:12M"));
    assert_false(ls_kept_fits_options("--loose-innodb-undo-dir=/undo"));
    assert_false(ls_kept_fits_options("--datadir=/db\n--cpat=.*pem$"));
}

static void test_files_elsewhere_are_not_kept(void **state)
{
    put("shop/far.isl", "/elsewhere/far.ibd");
    assert_int_equal(ls_kept_make(&dirs, &lock_fd, NULL), LS_E_INVAL);
    assert_int_equal(unlink("shop/far.isl") | symlink("shop", "alias"), 0);
    assert_int_equal(ls_kept_make(&dirs, &lock_fd, NULL), LS_E_INVAL);
    settle(LS_KEPT_NOTHING);
    check_file("shop/orders.ibd", "old orders");
}

static void test_what_stops_a_start(void **state)
{
    enum ls_kept_action found;

    begin_sst();
    ls_file_close(lock_fd);
    assert_int_equal(ls_kept_settle(&dirs, true, &found, NULL), LS_E_INVAL);
    put("grastate.dat", "seqno: seven\n");
    assert_int_equal(ls_kept_settle(&dirs, false, &found, NULL), LS_E_CORRUPT);
    put("grastate.dat", IN_SST);
    assert_int_equal(unlink(LS_KEPT_DIR "/sealed"), 0);
    assert_int_equal(symlink("sealed", LS_KEPT_DIR "/sealed"), 0); /* fails for root too */
    assert_int_not_equal(ls_kept_settle(&dirs, false, &found, NULL), LS_OK);
    assert_int_equal(found, LS_KEPT_STOP);
    check_file(LS_KEPT_DIR "/files/shop/orders.ibd", "old orders");
}

static void test_every_evidence(void **state)
{
    for (unsigned n = 0; n < 4u << 8; n++) {
        const struct ls_kept_evidence e = {.stage = (enum ls_kept_stage)(n >> 8),
                                           .unreadable = n & 1,
                                           .script_runs = n & 2,
                                           .tampered = n & 4,
                                           .no_position = n & 8,
                                           .safe_to_bootstrap = n & 16,
                                           .has_schemas = n & 32,
                                           .has_script_files = n & 64,
                                           .storage_open = n & 128};
        enum ls_kept_action action = ls_kept_decide(&e);
        bool proven = e.stage == LS_KEPT_SEALED && !e.unreadable && !e.script_runs && !e.tampered &&
                      e.no_position && !e.storage_open;
        bool operators = e.safe_to_bootstrap && e.has_schemas && !e.has_script_files;

        assert_int_equal(action == LS_KEPT_PUT_BACK, proven && !operators);
        assert_int_equal(action == LS_KEPT_DROP, e.stage == LS_KEPT_SPARE && !e.unreadable);
        assert_int_equal(action == LS_KEPT_NOTHING, e.stage == LS_KEPT_ABSENT && !e.unreadable);
        assert_true(!e.unreadable || action == LS_KEPT_STOP || action == LS_KEPT_WAIT);
    }
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_put_back_over_the_donors_files),
        TEST(test_a_server_cannot_reach_the_files),
        TEST(test_operator_deleted_a_kept_file),
        TEST(test_sst_was_recorded),
        TEST(test_operator_removed_grastate),
        TEST(test_files_elsewhere_are_not_kept),
        TEST(test_operator_set_safe_to_bootstrap),
        TEST(test_sst_never_began),
        TEST(test_what_stops_a_start),
        TEST(test_every_evidence),
        TEST(test_options),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
