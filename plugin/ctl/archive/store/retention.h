/* Decides which backups and log a prune keeps. It reads nothing, and believes no single clock. */
#ifndef LS_CTL_ARCHIVE_STORE_RETENTION_H
#define LS_CTL_ARCHIVE_STORE_RETENTION_H

#include "plugin/ctl/archive/store/pieces.h"
#include "plugin/ctl/archive/store/store.h"

struct ls_retention {
    int64_t keep;    /* this many of the newest backups; -1: 2, or 1 with keep_s */
    int64_t keep_s;  /* and all that a restore to a moment of this period needs; -1: no period */
    int64_t every_s; /* the planned time between backups */
    int64_t now_s;
};

struct ls_prune_plan {
    size_t first_kept; /* the backups before this one go */
    size_t doubted;    /* of those that stay: they have expired only if every clock was right */
};

struct ls_prune_plan ls_prune_plan(const struct ls_backups *backups,
                                   const struct ls_retention *rule);

/* How a timeline relates to the position of a backup. */
struct ls_prune_link {
    enum ls_relation relation;
    bool damaged;         /* the timeline cannot be read there, so the relation is unknown, */
    bool continued_later; /* but a later timeline has the position */
};

/* In a directory: the first part of a timeline that stays; log->count if none does. There is a link
 * for each backup. */
size_t ls_prune_first_part(const struct ls_backups *backups, size_t first_kept,
                           const struct ls_prune_link *links, const struct ls_log_files *log,
                           bool is_newest);
/* An unfinished backup is removed at any age. */
bool ls_prune_removes_backup(const struct ls_backups *backups, size_t first_kept, size_t i);

/* In a bucket: the first piece of a timeline that stays; p->count if none does. */
size_t ls_prune_first_piece(const struct ls_backups *backups, size_t first_kept,
                            const struct ls_pieces *p, bool is_newest);
/* Whether a backup from `first` on may need this folder of a bucket's data/. */
bool ls_backups_use_folder(const struct ls_backups *backups, size_t first, const char *folder);
bool ls_prune_removes_folder(const struct ls_backups *backups, size_t first_kept,
                             const char *folder);

#endif
