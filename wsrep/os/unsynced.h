/* Learns from the kernel (inotify) which files are written in the subdirectories of one directory,
 * and syncs just those. Where that knowledge has a gap, it syncs the whole file system instead,
 * which also waits for what other programs have written there. Any thread may call. */
#ifndef LS_OS_UNSYNCED_H
#define LS_OS_UNSYNCED_H

#include "wsrep/base/error.h"

struct ls_unsynced;

enum ls_unsynced_scope {
    LS_UNSYNCED_CLOSED,  /* the written files that were then closed or renamed */
    LS_UNSYNCED_REMOVED, /* those, and the directories that have lost a name */
    LS_UNSYNCED_WRITTEN, /* all written files, and the directories whose names have changed */
};

/* Begins with a sync of what was written before. A file whose name `skips` accepts is never opened,
 * so this process keeps its locks on it. */
struct ls_unsynced *ls_unsynced_watch(const char *dir, bool (*skips)(const char *name));
void ls_unsynced_end(struct ls_unsynced *u);

/* Makes sure of the watch on a subdirectory that is about to be written. A mount or a link can have
 * led away from it without any report. The next sync then covers all files there. */
void ls_unsynced_renew(struct ls_unsynced *u, const char *name);
/* Empties the kernel's queue, whose overflow would leave a gap. It never waits for a disk. */
void ls_unsynced_collect(struct ls_unsynced *u);
/* After an error other than LS_E_NOFILES all later calls return it too, because the kernel may have
 * dropped the pages. */
enum ls_rc ls_unsynced_sync(struct ls_unsynced *u, enum ls_unsynced_scope scope,
                            struct ls_error *err);

#endif
