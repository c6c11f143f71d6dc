/* See folder.h. */
#include "plugin/ctl/os/folder.h"

#include "wsrep/os/tree.h"

#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

typedef enum ls_rc step_fn(void *ctx, const FTSENT *e, struct ls_error *err);

static bool is_lost_and_found(const FTSENT *e)
{
    return e->fts_level == 1 && strcmp(e->fts_name, LS_FOLDER_LOST) == 0;
}

struct traversal {
    step_fn *step;
    void *ctx;
};

static enum ls_rc step_if_read(void *ctx, FTS *tree, FTSENT *e, struct ls_error *err)
{
    const struct traversal *t = ctx;

    if (e->fts_info != FTS_DNR && e->fts_info != FTS_ERR && e->fts_info != FTS_NS) {
        return t->step(t->ctx, e, err);
    }
    return e->fts_info == FTS_DNR && is_lost_and_found(e)
               ? LS_OK
               : ls_error_errno(err, e->fts_errno, "cannot read %s", e->fts_path);
}

static enum ls_rc traverse(const char *dir, step_fn *step, void *ctx, struct ls_error *err)
{
    return ls_tree_traverse(dir, FTS_PHYSICAL | FTS_COMFOLLOW, step_if_read,
                            &(struct traversal){step, ctx}, err);
}

struct walk {
    ls_folder_fn *fn;
    void *ctx;
    size_t top;
};

static enum ls_rc visit(void *ctx, const FTSENT *e, struct ls_error *err)
{
    const struct walk *w = ctx;

    if (e->fts_level == 0 || e->fts_info == FTS_DP) {
        return LS_OK;
    }
    const char *relative = e->fts_path + w->top;
    struct ls_folder_entry entry = {e->fts_path, relative + strspn(relative, "/"),
                                    e->fts_info == FTS_D, (uint64_t)e->fts_statp->st_size};
    return w->fn(w->ctx, &entry, err);
}

enum ls_rc ls_folder_walk(const char *dir, ls_folder_fn *fn, void *ctx, struct ls_error *err)
{
    return traverse(dir, visit, &(struct walk){fn, ctx, strlen(dir)}, err);
}

static enum ls_rc remove_one(void *keep, const FTSENT *e, struct ls_error *err)
{
    if (e->fts_info == FTS_D || ((e->fts_level == 0 || is_lost_and_found(e)) && *(bool *)keep) ||
        remove(e->fts_path) == 0) {
        return LS_OK;
    }
    return ls_error_errno(err, errno, "cannot remove %s", e->fts_path);
}

enum ls_rc ls_folder_remove(const char *dir, bool keep, struct ls_error *err)
{
    return traverse(dir, remove_one, &keep, err);
}

/* A directory is given after its content, so that its new owner cannot redirect the walk. */
static enum ls_rc give_one(void *ctx, const FTSENT *e, struct ls_error *err)
{
    const struct stat *model = ctx;

    if (e->fts_info == FTS_D || fchownat(AT_FDCWD, e->fts_path, model->st_uid, model->st_gid,
                                         e->fts_level > 0 ? AT_SYMLINK_NOFOLLOW : 0) == 0) {
        return LS_OK;
    }
    return ls_error_errno(err, errno, "cannot change the owner of %s", e->fts_path);
}

enum ls_rc ls_folder_give(const char *dir, const char *model, struct ls_error *err)
{
    struct stat st;

    if (geteuid() != 0) {
        return LS_OK;
    }
    return stat(model, &st) == 0 ? traverse(dir, give_one, &st, err)
                                 : ls_error_errno(err, errno, "cannot read %s", model);
}

enum ls_rc ls_folder_give_to(const char *dir, const char *user, struct ls_error *err)
{
    const struct passwd *entry = getpwnam(user);

    if (entry == NULL) {
        return ls_error_set(err, LS_E_NOTFOUND, "there is no user '%s'", user);
    }
    struct stat st = {.st_uid = entry->pw_uid, .st_gid = entry->pw_gid};
    return geteuid() == 0 ? traverse(dir, give_one, &st, err) : LS_OK;
}

char *ls_folder_owner(const char *dir)
{
    struct stat st;
    const struct passwd *entry = stat(dir, &st) == 0 ? getpwuid(st.st_uid) : NULL;

    return entry != NULL ? strdup(entry->pw_name) : NULL;
}

enum ls_rc ls_folder_create_file(const char *path, int *fd, struct ls_error *err)
{
    *fd = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (*fd >= 0) {
        return LS_OK;
    }
    return errno == EEXIST ? ls_error_set(err, LS_E_EXISTS, "%s exists already", path)
                           : ls_error_errno(err, errno, "cannot create %s", path);
}
