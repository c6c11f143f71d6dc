/* Whole directory trees, for backups. Nothing here follows a symbolic link inside a tree. */
#ifndef LS_CTL_OS_FOLDER_H
#define LS_CTL_OS_FOLDER_H

#include "wsrep/base/error.h"

#include <stdint.h>

/* A file system's own directory, at the top of a tree. It counts as empty if it cannot be read. */
#define LS_FOLDER_LOST "lost+found"

struct ls_folder_entry {
    const char *path;
    const char *relative; /* to the top of the tree */
    bool is_dir;
    uint64_t size;
};
typedef enum ls_rc ls_folder_fn(void *ctx, const struct ls_folder_entry *e, struct ls_error *err);

/* Calls fn for everything below dir, a directory before its content, until an error. */
enum ls_rc ls_folder_walk(const char *dir, ls_folder_fn *fn, void *ctx, struct ls_error *err);

/* Removes the content, and unless `keep` also dir and its LS_FOLDER_LOST. */
enum ls_rc ls_folder_remove(const char *dir, bool keep, struct ls_error *err);
/* As root: gives dir and its content to the owner of `model`. For another user it does nothing. */
enum ls_rc ls_folder_give(const char *dir, const char *model, struct ls_error *err);
/* The same for the user of this name, and that user's group. LS_E_NOTFOUND: there is none. */
enum ls_rc ls_folder_give_to(const char *dir, const char *user, struct ls_error *err);
/* The name of its owner, for free(); NULL if that is unknown. */
char *ls_folder_owner(const char *dir);

/* A new file for its owner alone. LS_E_EXISTS if it is there. */
enum ls_rc ls_folder_create_file(const char *path, int *fd, struct ls_error *err);

#endif
