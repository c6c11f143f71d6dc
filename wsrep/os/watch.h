/* Reports the names that appear in directories and vanish from them, and writes, on inotify.
 *
 * The kernel queues an event before the call that causes it returns. A reader that finds the queue
 * empty has therefore seen all earlier changes that this machine has made. */
#ifndef LS_OS_WATCH_H
#define LS_OS_WATCH_H

#include "wsrep/base/error.h"

enum ls_watch_event {
    LS_WATCH_CREATED,
    LS_WATCH_MOVED_IN,
    LS_WATCH_REMOVED, /* or moved away */
    LS_WATCH_WRITTEN,
    LS_WATCH_CLOSED, /* after it was open for writing */
    LS_WATCH_ENDED,  /* the directory is gone, and the name is "" */
    LS_WATCH_LOST,   /* events are missing, or a directory has another name now */
};

/* What a watch reports beside the names. */
enum ls_watch_extra {
    LS_WATCH_NO_EXTRA,
    LS_WATCH_OWN_MOVE, /* a new name of the directory itself, as LS_WATCH_LOST */
    LS_WATCH_WRITES,   /* LS_WATCH_WRITTEN and LS_WATCH_CLOSED */
};

typedef void ls_watch_fn(void *ctx, int directory, enum ls_watch_event event, const char *name,
                         bool is_directory);

/* Opens a queue, which ls_file_close() closes. *fd is -1 on failure. Without err, this
 * and the next leave errno as the kernel has set it. */
enum ls_rc ls_watch_open(int *fd, struct ls_error *err);
/* Watches a directory, and gives the number by which events name it. Links are followed.
 * LS_E_NOTFOUND if the path leads to no directory that this user may read. */
enum ls_rc ls_watch_add(int fd, const char *path, enum ls_watch_extra extra, int *directory,
                        struct ls_error *err);
/* Whether no event is queued. Any thread may ask, also while another one reads. */
bool ls_watch_is_empty(int fd);
/* Passes each queued event to fn, and does not wait for more. */
void ls_watch_read(int fd, ls_watch_fn *fn, void *ctx);

#endif
