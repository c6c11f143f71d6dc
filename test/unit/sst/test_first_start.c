/* What counts as an empty node (rule 41): the data directory, and the provider's files. */
#include "test/unit/log/fixture.h"

#include "sst/state/first_start.h"

#include <ftw.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#define PATH_SIZE 256

static void make_dir(const struct fixture *f, const char *name)
{
    char path[PATH_SIZE];

    (void)snprintf(path, sizeof(path), "%s/%s", f->dir, name);
    assert_int_equal(mkdir(path, 0700), 0);
}

static int remove_below(const char *path, const struct stat *st, int type, struct FTW *at)
{
    return at->level > 0 ? remove(path) : 0;
}

static struct ls_forming_disk inspect(const struct fixture *f, char *database)
{
    struct ls_forming_disk disk;

    assert_int_equal(ls_first_start_inspect(f->dir, f->dir, &disk, database, NULL), LS_OK);
    return disk;
}

static void test_directory(void **state)
{
    static const char *const own[] = {"mysql", "sys", "test", "lost+found", ".cache"};
    const struct fixture *f = *state;
    char database[LS_FIRST_START_NAME_SIZE];
    char path[PATH_SIZE];
    struct ls_forming_disk disk;

    for (size_t i = 0; i < sizeof(own) / sizeof(own[0]); i++) {
        make_dir(f, own[i]);
    }
    make_dir(f, "test/db.opt");
    disk = inspect(f, database);
    assert_false(disk.databases || disk.system_tables || disk.used || disk.chosen);
    make_dir(f, "mysql/global_priv.frm");
    make_dir(f, "mysql/wsrep_cluster.frm");
    make_dir(f, "test/t.frm");
    assert_int_equal(ls_first_start_mark(f->dir, LS_FIRST_START_CHOSEN, NULL), LS_OK);
    disk = inspect(f, database);
    assert_true(disk.databases && disk.system_tables && disk.used && disk.chosen);
    assert_string_equal(database, "test");

    /* A database on a disk that is not mounted. */
    (void)snprintf(path, sizeof(path), "%s/shop", f->dir);
    assert_int_equal(symlink("elsewhere", path), 0);
    assert_int_not_equal(ls_first_start_inspect(f->dir, f->dir, &disk, database, NULL), LS_OK);
    assert_int_equal(nftw(f->dir, remove_below, 4, FTW_DEPTH | FTW_PHYS), 0);
}

static void test_interrupted_bootstrap(void **state)
{
    const struct ls_start_plan plan = {.fresh = true};
    const struct ls_forming_disk disk = {.system_tables = true};
    const struct ls_start_evidence interrupted = {.data.saved = LS_SAVED_NEVER,
                                                  .files = {.log = LS_FOUND_WHOLE,
                                                            .member_group.b = {1},
                                                            .last.index = 1,
                                                            .last_commit = LS_SEQNO_UNDEFINED,
                                                            .alone = true}};
    struct ls_start_evidence others[5];

    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        others[i] = interrupted;
    }
    others[0].files.last_commit = 2;
    others[1].files.alone = false;
    others[2].files.log = LS_FOUND_DAMAGED;
    others[3].data.saved = LS_SAVED_MISSING;
    others[4].data.interrupted_sst = true;
    assert_int_equal(ls_forming_classify(&interrupted, &plan, &disk), LS_FORMING_EMPTY);
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        assert_int_equal(ls_forming_classify(&others[i], &plan, &disk), LS_FORMING_USED);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_directory, fixture_setup, fixture_teardown),
        cmocka_unit_test(test_interrupted_bootstrap)};

    return cmocka_run_group_tests_name("first_start", tests, NULL, NULL);
}
