/* Walks a directory tree by descriptors, so that no path has to be built. */
#include "wsrep/os/tree.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define REMOVE_DESCRIPTORS 16

struct walk {
    unsigned max_depth;
    bool (*visit)(void *ctx, const struct ls_tree_entry *e);
    void *ctx;
};

/* NOLINTNEXTLINE(misc-no-recursion): max_depth bounds it */
static void walk_dir(const struct walk *w, int parent, const char *name, unsigned depth)
{
    int fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    DIR *dir = fd >= 0 ? fdopendir(fd) : NULL;
    struct stat st;

    if (dir == NULL) {
        if (fd >= 0) {
            close(fd);
        }
        return;
    }
    for (const struct dirent *d = readdir(dir); d != NULL; d = readdir(dir)) {
        if (ls_tree_is_dots(d->d_name) || fstatat(fd, d->d_name, &st, 0) != 0 ||
            !(S_ISDIR(st.st_mode) || S_ISREG(st.st_mode))) {
            continue;
        }
        struct ls_tree_entry e = {
            .name = d->d_name,
            .depth = depth,
            .is_dir = S_ISDIR(st.st_mode),
            .size = (uint64_t)st.st_size,
            .written_ms = (int64_t)st.st_mtim.tv_sec * 1000 + st.st_mtim.tv_nsec / 1000000,
        };
        if (w->visit(w->ctx, &e) && e.is_dir && depth < w->max_depth) {
            walk_dir(w, fd, d->d_name, depth + 1);
        }
    }
    closedir(dir);
}

void ls_tree_walk(const char *dir, unsigned max_depth,
                  bool (*visit)(void *ctx, const struct ls_tree_entry *e), void *ctx)
{
    walk_dir(&(struct walk){max_depth, visit, ctx}, AT_FDCWD, dir, 0);
}

enum ls_tree_kind ls_tree_kind(const char *path)
{
    struct stat st;

    if (lstat(path, &st) != 0) {
        return LS_TREE_UNKNOWN;
    }
    if (S_ISLNK(st.st_mode)) {
        return LS_TREE_LINK;
    }
    return S_ISREG(st.st_mode) ? LS_TREE_FILE : S_ISDIR(st.st_mode) ? LS_TREE_DIR : LS_TREE_SPECIAL;
}

bool ls_tree_is_dots(const char *name)
{
    return strcmp(name, ".") == 0 || strcmp(name, "..") == 0;
}

enum ls_rc ls_tree_make_dir(const char *path, unsigned mode, struct ls_error *err)
{
    if (mkdir(path, mode) == 0) {
        return LS_OK;
    }
    return errno == EEXIST ? ls_error_set(err, LS_E_EXISTS, "%s exists already", path)
                           : ls_error_errno(err, errno, "cannot create %s", path);
}

int64_t ls_tree_file_size(const char *path)
{
    struct stat st;

    return stat(path, &st) == 0 ? st.st_size : -1;
}

enum ls_rc ls_tree_mode(const char *path, unsigned *mode, struct ls_error *err)
{
    struct stat st;

    if (stat(path, &st) != 0) {
        return ls_error_set(err, LS_E_IO, "cannot read %s: %s", path, strerror(errno));
    }
    *mode = st.st_mode & ALLPERMS;
    return LS_OK;
}

static int remove_one(const char *path, const struct stat *st, int type, struct FTW *at)
{
    return remove(path);
}

enum ls_rc ls_tree_remove(const char *path, struct ls_error *err)
{
    struct stat st;

    if ((lstat(path, &st) != 0 && errno == ENOENT) ||
        nftw(path, remove_one, REMOVE_DESCRIPTORS, FTW_DEPTH | FTW_PHYS | FTW_MOUNT) == 0) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_IO, "cannot remove %s: %s", path, strerror(errno));
}
