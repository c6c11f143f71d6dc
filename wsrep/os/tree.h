/* Directory trees: walks one that may change meanwhile, and makes and removes them. */
#ifndef LS_OS_TREE_H
#define LS_OS_TREE_H

#include "wsrep/base/error.h"

#include <fts.h>
#include <stdint.h>

/* Passes each entry of fts(3) to step, the top included, until that fails. A directory comes twice:
 * as FTS_D before its content, and as FTS_DP after it. options: those of fts_open(). */
typedef enum ls_rc ls_tree_step(void *ctx, FTS *tree, FTSENT *e, struct ls_error *err);
enum ls_rc ls_tree_traverse(const char *dir, int options, ls_tree_step *step, void *ctx,
                            struct ls_error *err);

struct ls_tree_entry {
    const char *name;
    unsigned depth; /* 0: directly in the directory */
    bool is_dir;
    uint64_t size;
    int64_t written_ms; /* wall clock */
};

/* Calls visit for each file and directory down to max_depth, and enters the directories for which
 * it returns true. Follows symbolic links, and skips what cannot be read. */
void ls_tree_walk(const char *dir, unsigned max_depth,
                  bool (*visit)(void *ctx, const struct ls_tree_entry *e), void *ctx);

enum ls_tree_kind { LS_TREE_UNKNOWN, LS_TREE_FILE, LS_TREE_DIR, LS_TREE_LINK, LS_TREE_SPECIAL };
/* A symbolic link is not followed. */
enum ls_tree_kind ls_tree_kind(const char *path);
/* "." or "..". */
bool ls_tree_is_dots(const char *name);
/* A new directory in an existing one; the umask applies. LS_E_EXISTS if the name is taken. */
enum ls_rc ls_tree_make_dir(const char *path, unsigned mode, struct ls_error *err);
#define LS_TREE_PRIVATE 0700U /* a mode: for its owner alone */
/* The permissions of a file or directory, as a mode. */
enum ls_rc ls_tree_mode(const char *path, unsigned *mode, struct ls_error *err);
/* The size of a file; -1 if it is missing or cannot be read. The file is not opened, because
 * closing it would release the locks that this process has on it. */
int64_t ls_tree_file_size(const char *path);
/* Removes a file, or a directory with all that it holds on its file system. Follows no link. LS_OK
 * also if it is missing. */
enum ls_rc ls_tree_remove(const char *path, struct ls_error *err);

#endif
