/* See tree.h. */
#include "wsrep/os/tree.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

enum ls_rc ls_tree_traverse(const char *dir, int options, ls_tree_step *step, void *ctx,
                            struct ls_error *err)
{
    char *roots[] = {(char *)(uintptr_t)dir, NULL};
    FTS *tree = fts_open(roots, options | FTS_NOCHDIR, NULL);
    enum ls_rc rc = LS_OK;

    if (tree == NULL) {
        return ls_error_errno(err, errno, "cannot read %s", dir);
    }
    for (FTSENT *e; rc == LS_OK && (e = fts_read(tree)) != NULL;) {
        rc = step(ctx, tree, e, err);
    }
    if (rc == LS_OK && errno != 0) {
        rc = ls_error_errno(err, errno, "cannot read %s", dir);
    }
    fts_close(tree);
    return rc;
}

struct walk {
    unsigned max_depth;
    bool (*visit)(void *ctx, const struct ls_tree_entry *e);
    void *ctx;
};

static enum ls_rc visit_one(void *ctx, FTS *tree, FTSENT *e, struct ls_error *err)
{
    const struct walk *w = ctx;

    if (e->fts_level == 0 || (e->fts_info != FTS_D && e->fts_info != FTS_F)) {
        return LS_OK;
    }
    const struct stat *st = e->fts_statp;
    const struct ls_tree_entry entry = {
        .name = e->fts_name,
        .depth = (unsigned)e->fts_level - 1,
        .is_dir = e->fts_info == FTS_D,
        .size = (uint64_t)st->st_size,
        .written_ms = (int64_t)st->st_mtim.tv_sec * 1000 + st->st_mtim.tv_nsec / 1000000,
    };
    if (!w->visit(w->ctx, &entry) || entry.depth >= w->max_depth) {
        (void)fts_set(tree, e, FTS_SKIP);
    }
    return LS_OK;
}

void ls_tree_walk(const char *dir, unsigned max_depth,
                  bool (*visit)(void *ctx, const struct ls_tree_entry *e), void *ctx)
{
    (void)ls_tree_traverse(dir, FTS_LOGICAL, visit_one, &(struct walk){max_depth, visit, ctx},
                           NULL);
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

static enum ls_rc remove_one(void *top, FTS *tree, FTSENT *e, struct ls_error *err)
{
    if (e->fts_info == FTS_D || remove(e->fts_path) == 0) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_IO, "cannot remove %s: %s", (const char *)top, strerror(errno));
}

enum ls_rc ls_tree_remove(const char *path, struct ls_error *err)
{
    struct stat st;

    if (lstat(path, &st) != 0 && errno == ENOENT) {
        return LS_OK;
    }
    return ls_tree_traverse(path, FTS_PHYSICAL | FTS_XDEV, remove_one, (void *)(uintptr_t)path,
                            err);
}
