/* Whether a server uses the identity file, on a file system whose flock() is that of NFS. */
#include "test/unit/log/fixture.h"

#include "gcomm/log/identity.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>

static bool lock_manager_down;

int __real_flock(int fd, int operation);
int __wrap_flock(int fd, int operation);

/* flock(2): on NFS an exclusive lock needs a file that is open for writing. */
int __wrap_flock(int fd, int operation)
{
    bool read_only = (fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDONLY;

    if (lock_manager_down || ((operation & LOCK_EX) != 0 && read_only)) {
        errno = lock_manager_down ? ENOLCK : EBADF;
        return -1;
    }
    return __real_flock(fd, operation);
}

static void test_running_is_never_stopped(void **state)
{
    const struct fixture *f = *state;
    struct ls_identity_file *file;
    struct ls_identity id;
    enum ls_rc found;
    bool in_use;

    assert_int_equal(ls_identity_open(f->dir, &file, &id, &found, NULL), LS_OK);
    assert_int_equal(ls_identity_peek(f->dir, &id, &found, &in_use, NULL), LS_OK);
    assert_true(in_use);
    lock_manager_down = true;
    assert_int_not_equal(ls_identity_peek(f->dir, &id, &found, &in_use, NULL), LS_OK);
    lock_manager_down = false;
    ls_identity_close(file);
    assert_int_equal(ls_identity_peek(f->dir, &id, &found, &in_use, NULL), LS_OK);
    assert_false(in_use);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test_setup_teardown(
        test_running_is_never_stopped, fixture_setup, fixture_teardown)};

    return cmocka_run_group_tests_name("identity_locks", tests, NULL, NULL);
}
