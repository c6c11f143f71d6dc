/* Walks a directory tree by descriptors, so that no path has to be built. */
#include "wsrep/os/tree.h"

#include <dirent.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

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
        if (strcmp(d->d_name, ".") == 0 || strcmp(d->d_name, "..") == 0 ||
            fstatat(fd, d->d_name, &st, 0) != 0 || !(S_ISDIR(st.st_mode) || S_ISREG(st.st_mode))) {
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
