/* Changes the user of the process, and drops the capability to do so. */
#include "wsrep/service/user.h"

#include <errno.h>
#include <linux/capability.h>
#include <pwd.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

bool ls_service_user_is(const char *name)
{
    const struct passwd *user = getpwnam(name);

    return user != NULL && user->pw_uid == geteuid();
}

enum ls_rc ls_service_user_become(const char *name, const char *const *needed, struct ls_error *err)
{
    const struct passwd *user = getpwnam(name);
    uid_t before = geteuid();
    enum ls_rc rc = LS_OK;
    struct stat st;

    if (user == NULL) {
        return ls_error_set(err, LS_E_NOTFOUND, "there is no user '%.100s'", name);
    }
    if (seteuid(user->pw_uid) != 0) {
        return ls_error_errno(err, errno, "cannot become the user '%.100s'", name);
    }
    for (; *needed != NULL && rc == LS_OK; needed++) {
        if (stat(*needed, &st) != 0 && errno == EACCES) {
            rc = ls_error_set(err, LS_E_IO, "the user '%.100s' cannot reach %.300s", name, *needed);
        }
    }
    if (seteuid(before) != 0 ||
        (rc == LS_OK && setresuid(user->pw_uid, user->pw_uid, user->pw_uid) != 0)) {
        return ls_error_errno(err, errno, "cannot become the user '%.100s'", name);
    }
    return rc;
}

enum ls_rc ls_service_user_lock(struct ls_error *err)
{
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = {};
    const unsigned others = ~(unsigned)CAP_TO_MASK(CAP_SETUID);
    long status = syscall(SYS_capget, &header, sets);

    if (status == 0 && (sets[0].permitted & ~others) != 0) {
        sets[0].effective &= others;
        sets[0].permitted &= others;
        sets[0].inheritable &= others;
        status = syscall(SYS_capset, &header, sets);
    }
    return status == 0 ? LS_OK : ls_error_errno(err, errno, "cannot give up CAP_SETUID");
}
