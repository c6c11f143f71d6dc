/* Walks a directory tree that may change meanwhile. */
#ifndef LS_OS_TREE_H
#define LS_OS_TREE_H

#include <stdbool.h>
#include <stdint.h>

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

#endif
