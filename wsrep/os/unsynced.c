/* Keeps a short list of what has changed, and works it off at each sync. */
#include "wsrep/os/unsynced.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"
#include "wsrep/os/tree.h"
#include "wsrep/os/watch.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define CHANGES_MAX 128 /* more take longer one by one than the whole file system */

/* In a subdirectory, a written file. At the top, a new name, which may be a subdirectory. With an
 * empty name, the directory itself. */
struct change {
    int watch;
    bool closed; /* of the directory itself: a name was removed */
    char name[NAME_MAX + 1];
};

struct changes {
    struct change list[CHANGES_MAX];
    size_t count;
    bool incomplete;
};

struct subdir {
    int watch;
    char *path;
};

struct ls_unsynced {
    char *dir;
    bool (*skips)(const char *name);
    int queue, top_watch;

    ls_mutex pending_lock;
    struct changes pending;

    /* Held through a sync, so that no caller returns while another thread still syncs its files.
     * It guards the rest, and is taken first. */
    ls_mutex sync_lock;
    struct changes taken;
    struct subdir *subdirs;
    size_t subdir_count;
    size_t subdirs_listed; /* that count at the last listing */
    bool blind;            /* some directory has no watch */
    struct ls_error failure;
};

/* ---- the list of changes; pending_lock is held ---- */

static struct change *find(struct changes *all, int watch, const char *name)
{
    for (size_t i = 0; i < all->count; i++) {
        if (all->list[i].watch == watch && strcmp(all->list[i].name, name) == 0) {
            return &all->list[i];
        }
    }
    return NULL;
}

static void add(struct changes *all, int watch, const char *name, bool closed)
{
    struct change *c = find(all, watch, name);

    if (c != NULL) {
        c->closed = c->closed || closed;
    } else if (all->count == CHANGES_MAX) {
        all->incomplete = true;
    } else {
        c = &all->list[all->count++];
        *c = (struct change){.watch = watch, .closed = closed};
        ls_text_copy(c->name, sizeof(c->name), name);
    }
}

static void note(void *ctx, int watch, enum ls_watch_event event, const char *name, bool is_dir)
{
    struct ls_unsynced *u = ctx;
    struct changes *all = &u->pending;
    const bool top = watch == u->top_watch;
    const bool name_comes = event == LS_WATCH_CREATED || event == LS_WATCH_MOVED_IN;

    if (name[0] == '\0') {
        all->incomplete = all->incomplete || event == LS_WATCH_LOST;
        return;
    }
    if ((name_comes || event == LS_WATCH_REMOVED) && (!top || is_dir)) {
        add(all, watch, "", event == LS_WATCH_REMOVED);
    }
    if (!top && u->skips(name)) {
        return;
    }
    struct change *c = find(all, watch, name);
    if (name_comes || event == LS_WATCH_WRITTEN) {
        add(all, watch, name, top || event == LS_WATCH_MOVED_IN);
    } else if (c != NULL && event == LS_WATCH_CLOSED) {
        c->closed = true;
    } else if (c != NULL) {
        *c = all->list[--all->count];
    }
}

void ls_unsynced_collect(struct ls_unsynced *u)
{
    ls_mutex_lock(&u->pending_lock);
    if (u->queue >= 0) {
        ls_watch_read(u->queue, note, u);
    }
    ls_mutex_unlock(&u->pending_lock);
}

static bool is_in_scope(const struct change *c, enum ls_unsynced_scope scope)
{
    return scope == LS_UNSYNCED_WRITTEN ||
           (c->closed && (c->name[0] != '\0' || scope == LS_UNSYNCED_REMOVED));
}

static void take(struct ls_unsynced *u, enum ls_unsynced_scope scope)
{
    size_t kept = 0;

    ls_mutex_lock(&u->pending_lock);
    u->taken.count = 0;
    u->taken.incomplete = u->pending.incomplete || u->blind;
    for (size_t i = 0; !u->taken.incomplete && i < u->pending.count; i++) {
        const struct change c = u->pending.list[i];
        if (is_in_scope(&c, scope)) {
            u->taken.list[u->taken.count++] = c;
        } else {
            u->pending.list[kept++] = c;
        }
    }
    u->pending.count = kept;
    u->pending.incomplete = false;
    ls_mutex_unlock(&u->pending_lock);
}

/* ---- the watches; sync_lock is held ---- */

static char *join(const char *dir, const char *name)
{
    char *path = NULL;
    int size = asprintf(&path, "%s/%s", dir, name);

    LS_ASSERT(size > 0);
    return path;
}

static void go_blind(struct ls_unsynced *u, const char *path, int error)
{
    if (!u->blind) {
        ls_info("Cannot watch %s for changes (errno %d). DDL is slower, because it syncs the whole "
                "file system. Raise fs.inotify.max_user_instances and fs.inotify.max_user_watches, "
                "and restart the server",
                path, error);
    }
    u->blind = true;
}

/* Returns its path; NULL: it is no directory that this process can use. */
static const char *watch_subdir(struct ls_unsynced *u, const char *name)
{
    char *path = join(u->dir, name);
    bool is_dir = false;

    if (ls_file_is_dir(path, &is_dir, NULL) != LS_OK || !is_dir || access(path, R_OK) != 0) {
        free(path);
        return NULL;
    }
    int watch;
    if (ls_watch_add(u->queue, path, LS_WATCH_WRITES, &watch, NULL) != LS_OK && errno != ENOENT) {
        go_blind(u, path, errno);
    }
    u->subdirs = ls_resize(u->subdirs, (u->subdir_count + 1) * sizeof(*u->subdirs));
    u->subdirs[u->subdir_count++] = (struct subdir){watch, path};
    return path;
}

static void forget_subdirs(struct ls_unsynced *u)
{
    while (u->subdir_count > 0) {
        free(u->subdirs[--u->subdir_count].path);
    }
}

/* A directory that is watched already keeps its number. */
static enum ls_rc watch_subdirs(struct ls_unsynced *u, struct ls_error *err)
{
    struct ls_file_list names;
    enum ls_rc rc = ls_file_list_dir(u->dir, "", "", &names, err);

    forget_subdirs(u);
    for (size_t i = 0; i < names.count; i++) {
        if (!ls_tree_is_dots(names.names[i])) {
            watch_subdir(u, names.names[i]);
        }
    }
    u->subdirs_listed = u->subdir_count;
    ls_file_list_free(&names);
    return rc;
}

/* The last entry counts, because a directory may have been renamed. NULL: it is gone. */
static const char *path_of(const struct ls_unsynced *u, int watch)
{
    for (size_t i = u->subdir_count; i > 0; i--) {
        if (u->subdirs[i - 1].watch == watch) {
            return u->subdirs[i - 1].path;
        }
    }
    return watch == u->top_watch ? u->dir : NULL;
}

void ls_unsynced_renew(struct ls_unsynced *u, const char *name)
{
    char *path = join(u->dir, name);
    int watch;

    ls_mutex_lock(&u->sync_lock);
    const bool is_missed =
        !u->blind && ls_watch_add(u->queue, path, LS_WATCH_WRITES, &watch, NULL) != LS_E_NOTFOUND &&
        (watch < 0 || path_of(u, watch) == NULL);
    if (is_missed) {
        ls_mutex_lock(&u->pending_lock);
        add(&u->pending, u->top_watch, name, true);
        ls_mutex_unlock(&u->pending_lock);
    }
    ls_mutex_unlock(&u->sync_lock);
    free(path);
}

/* ---- syncing; sync_lock is held ---- */

/* What was renamed meanwhile is in the next list, under its new name. */
static enum ls_rc unless_gone(enum ls_rc rc)
{
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

/* A file that this process may not read is none that it has written. */
static enum ls_rc sync_file(const char *dir, const char *name, struct ls_error *err)
{
    char *path = join(dir, name);
    enum ls_rc rc = LS_OK;
    struct stat s;
    int fd = -1;

    if (access(path, R_OK) != 0 || stat(path, &s) != 0) {
        rc = errno == EACCES ? LS_OK : ls_error_errno(err, errno, "cannot sync %s", path);
    } else if (S_ISREG(s.st_mode)) {
        rc = ls_file_open(path, LS_FILE_READ, &fd, err);
        rc = rc == LS_OK ? ls_file_sync_data(fd, path, err) : rc;
    }
    ls_file_close(fd);
    free(path);
    return unless_gone(rc);
}

/* It may have been filled before its watch began. */
static enum ls_rc sync_new_subdir(struct ls_unsynced *u, const char *name, struct ls_error *err)
{
    const char *dir = watch_subdir(u, name);
    struct ls_file_list names;

    if (dir == NULL) {
        return LS_OK;
    }
    enum ls_rc rc = ls_file_list_dir(dir, "", "", &names, err);
    for (size_t i = 0; rc == LS_OK && i < names.count; i++) {
        rc = u->skips(names.names[i]) ? LS_OK : sync_file(dir, names.names[i], err);
    }
    ls_file_list_free(&names);
    return unless_gone(rc == LS_OK ? ls_file_sync_dir(dir, err) : rc);
}

static enum ls_rc sync_change(struct ls_unsynced *u, const struct change *c, struct ls_error *err)
{
    const char *dir = path_of(u, c->watch);

    if (dir == NULL) {
        return LS_OK;
    }
    if (c->name[0] == '\0') {
        return unless_gone(ls_file_sync_dir(dir, err));
    }
    return dir == u->dir ? sync_new_subdir(u, c->name, err) : sync_file(dir, c->name, err);
}

static enum ls_rc sync_file_systems(struct ls_unsynced *u, struct ls_error *err)
{
    struct stat top, s;

    if (stat(u->dir, &top) != 0) {
        return ls_error_errno(err, errno, "cannot sync %s", u->dir);
    }
    enum ls_rc rc = watch_subdirs(u, err);
    for (size_t i = 0; rc == LS_OK && i < u->subdir_count; i++) {
        if (stat(u->subdirs[i].path, &s) != 0 || s.st_dev != top.st_dev) {
            rc = unless_gone(ls_file_sync_all(u->subdirs[i].path, err));
        }
    }
    return rc == LS_OK ? ls_file_sync_all(u->dir, err) : rc;
}

static enum ls_rc sync_taken(struct ls_unsynced *u, struct ls_error *err)
{
    enum ls_rc rc = u->taken.incomplete ? sync_file_systems(u, err) : LS_OK;

    for (size_t i = 0; rc == LS_OK && i < u->taken.count; i++) {
        rc = sync_change(u, &u->taken.list[i], err);
    }
    /* Forgets the directories that are gone, before they are the majority. */
    if (rc == LS_OK && u->subdir_count > 2 * u->subdirs_listed + CHANGES_MAX) {
        rc = watch_subdirs(u, err);
    }
    return rc;
}

enum ls_rc ls_unsynced_sync(struct ls_unsynced *u, enum ls_unsynced_scope scope,
                            struct ls_error *err)
{
    ls_mutex_lock(&u->sync_lock);
    if (u->failure.code == LS_OK) {
        ls_unsynced_collect(u);
        take(u, scope);
        u->failure.code = sync_taken(u, &u->failure);
    }
    enum ls_rc rc = u->failure.code;
    if (rc != LS_OK && err != NULL) {
        *err = u->failure;
    }
    if (rc == LS_E_NOFILES) { /* no sync has failed, so the next call makes up for it */
        u->failure.code = LS_OK;
        ls_mutex_lock(&u->pending_lock);
        u->pending.incomplete = true;
        ls_mutex_unlock(&u->pending_lock);
    }
    ls_mutex_unlock(&u->sync_lock);
    return rc;
}

struct ls_unsynced *ls_unsynced_watch(const char *dir, bool (*skips)(const char *name))
{
    struct ls_unsynced *u = ls_alloc(sizeof(*u));

    u->dir = ls_strdup(dir);
    u->skips = skips;
    ls_mutex_init(&u->pending_lock);
    ls_mutex_init(&u->sync_lock);
    u->top_watch = -1;
    if (ls_watch_open(&u->queue, NULL) != LS_OK ||
        ls_watch_add(u->queue, dir, LS_WATCH_NO_EXTRA, &u->top_watch, NULL) != LS_OK) {
        go_blind(u, dir, errno);
    }
    u->pending.incomplete = sync_file_systems(u, NULL) != LS_OK; /* then the next sync tries */
    return u;
}

void ls_unsynced_end(struct ls_unsynced *u)
{
    ls_file_close(u->queue);
    forget_subdirs(u);
    ls_mutex_destroy(&u->pending_lock);
    ls_mutex_destroy(&u->sync_lock);
    free(u->subdirs);
    free(u->dir);
    free(u);
}
