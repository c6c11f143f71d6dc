/* See user.h. */
#include "plugin/ctl/os/user.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/thread.h"

#include <grp.h>
#include <pwd.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define GROUPS_MAX 64

struct user {
    struct passwd entry;
    char texts[4096];
};

struct call {
    struct user user;
    void (*fn)(const char *user, void *ctx);
    void *ctx;
    bool is_done;
};

static bool find_user(uid_t uid, struct user *out)
{
    struct passwd *found = NULL;

    return getpwuid_r(uid, &out->entry, out->texts, sizeof(out->texts), &found) == 0 &&
           found != NULL;
}

char *ls_user_home(void)
{
    const char *home = getenv("HOME");
    struct user own;

    if (home == NULL && find_user(geteuid(), &own)) {
        home = own.entry.pw_dir;
    }
    return home != NULL ? ls_strdup(home) : NULL;
}

/* The C library's functions would change all threads. The real user stays, so that the other one
 * can neither signal nor trace this thread. */
static bool become(const struct passwd *user)
{
    gid_t groups[GROUPS_MAX];
    int count = GROUPS_MAX;

    return getgrouplist(user->pw_name, user->pw_gid, groups, &count) >= 0 &&
           syscall(SYS_setgroups, count, groups) == 0 &&
           syscall(SYS_setresgid, -1, user->pw_gid, -1) == 0 &&
           syscall(SYS_setresuid, -1, user->pw_uid, -1) == 0;
}

static void *run(void *arg)
{
    struct call *c = arg;

    if (geteuid() == c->user.entry.pw_uid || become(&c->user.entry)) {
        c->fn(c->user.entry.pw_name, c->ctx);
        c->is_done = true;
    }
    return NULL;
}

bool ls_user_call_as_owner(const char *path, void (*fn)(const char *user, void *ctx), void *ctx)
{
    struct call c = {.fn = fn, .ctx = ctx};
    struct stat st;
    ls_thread thread;

    if (stat(path, &st) == 0 && find_user(st.st_uid, &c.user) &&
        ls_thread_start(&thread, "ls-as-owner", run, &c)) {
        ls_thread_join(thread);
    }
    return c.is_done;
}
