/* Which files and directories are synced after writes, renames, a flood of changes and an error. */
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"
#include "wsrep/os/unsynced.h"

#include "test/cluster/fd_path.h"

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include <cmocka.h>

static char dir[64], synced[1024];
static bool disk_fails;
static struct ls_unsynced *files;

static int record(const char *text)
{
    size_t used = strlen(synced);

    snprintf(synced + used, sizeof(synced) - used, "%s;", text);
    errno = EIO;
    return disk_fails ? -1 : 0;
}

/* These three take the place of the C library's. */
int fsync(int fd)
{
    char path[PATH_MAX];

    fd_path(fd, path);
    return record(path + strlen(dir));
}

int fdatasync(int fildes)
{
    return fsync(fildes);
}

int syncfs(int fd)
{
    return record("everything");
}

static bool skips(const char *name)
{
    return strstr(name, ".ibd") != NULL;
}

static int write_file(const char *path)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

    assert_int_equal(write(fd, "x", 1), 1);
    return fd;
}

static void expect_synced(enum ls_unsynced_scope scope, const char *wanted)
{
    synced[0] = '\0';
    assert_int_equal(ls_unsynced_sync(files, scope, NULL), LS_OK);
    assert_string_equal(synced, wanted);
}

static int begin(void **state)
{
    snprintf(dir, sizeof(dir), "/tmp/ls-unsynced.XXXXXX");
    if (mkdtemp(dir) == NULL || chdir(dir) != 0 || mkdir("d", 0700) != 0) {
        return -1;
    }
    synced[0] = '\0';
    files = ls_unsynced_watch(dir, skips);
    assert_string_equal(synced, "everything;");
    return 0;
}

static int end(void **state)
{
    ls_unsynced_end(files);
    return ls_tree_remove(dir, NULL) == LS_OK ? 0 : -1;
}

static void test_written_files(void **state)
{
    int open_fd = write_file("d/open");

    close(write_file("d/shadow"));
    assert_int_equal(rename("d/shadow", "d/t.par"), 0);
    close(write_file("d/t.ibd"));
    close(write_file("top"));
    expect_synced(LS_UNSYNCED_CLOSED, "/d/t.par;");
    expect_synced(LS_UNSYNCED_WRITTEN, "/d;/d/open;");
    expect_synced(LS_UNSYNCED_WRITTEN, "");
    assert_int_equal(write(open_fd, "y", 1), 1);
    expect_synced(LS_UNSYNCED_WRITTEN, "/d/open;");
    close(open_fd);
    assert_int_equal(unlink("d/t.ibd"), 0);
    expect_synced(LS_UNSYNCED_WRITTEN, "/d;");
}

static void test_new_directories(void **state)
{
    for (int i = 0; i < 300; i++) {
        assert_int_equal(mkdir("e", 0700), 0);
        close(write_file("e/db.opt"));
        expect_synced(LS_UNSYNCED_WRITTEN, ";/e/db.opt;/e;");
        close(write_file("e/db.opt"));
        expect_synced(LS_UNSYNCED_WRITTEN, "/e/db.opt;");
        assert_int_equal(ls_tree_remove("e", NULL), LS_OK);
        expect_synced(LS_UNSYNCED_WRITTEN, ";");
    }
}

static void test_too_many_changes(void **state)
{
    char path[32];

    for (int i = 0; i < 200; i++) {
        snprintf(path, sizeof(path), "d/%d", i);
        close(write_file(path));
    }
    assert_int_equal(mkdir("e", 0700), 0);
    expect_synced(LS_UNSYNCED_CLOSED, "everything;");
    close(write_file("e/t"));
    expect_synced(LS_UNSYNCED_CLOSED, "/e/t;");
}

static void test_a_link_whose_target_comes_later(void **state)
{
    assert_int_equal(symlink("d/far", "late"), 0);
    expect_synced(LS_UNSYNCED_CLOSED, "");
    assert_int_equal(mkdir("d/far", 0700), 0);
    expect_synced(LS_UNSYNCED_WRITTEN, "/d;");
    ls_unsynced_renew(files, "late");
    close(write_file("late/t.par"));
    expect_synced(LS_UNSYNCED_CLOSED, "/d/far/t.par;/d/far;/d/far/t.par;");
    ls_unsynced_renew(files, "late");
    ls_unsynced_renew(files, "missing");
    expect_synced(LS_UNSYNCED_CLOSED, "");
}

static void test_without_inotify(void **state)
{
    struct rlimit usual;

    ls_unsynced_end(files);
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &usual), 0);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &(struct rlimit){0, usual.rlim_max}), 0);
    files = ls_unsynced_watch(dir, skips);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &usual), 0);
    expect_synced(LS_UNSYNCED_WRITTEN, "everything;");
    expect_synced(LS_UNSYNCED_WRITTEN, "everything;");
}

static void test_an_error_stays(void **state)
{
    struct ls_error err = {};

    close(write_file("d/t.par"));
    disk_fails = true;
    assert_int_equal(ls_unsynced_sync(files, LS_UNSYNCED_CLOSED, NULL), LS_E_IO);
    disk_fails = false;
    assert_int_equal(ls_unsynced_sync(files, LS_UNSYNCED_WRITTEN, &err), LS_E_IO);
    assert_non_null(strstr(err.text, "/d/t.par"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_written_files, begin, end),
        cmocka_unit_test_setup_teardown(test_new_directories, begin, end),
        cmocka_unit_test_setup_teardown(test_too_many_changes, begin, end),
        cmocka_unit_test_setup_teardown(test_a_link_whose_target_comes_later, begin, end),
        cmocka_unit_test_setup_teardown(test_without_inotify, begin, end),
        cmocka_unit_test_setup_teardown(test_an_error_stays, begin, end),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
