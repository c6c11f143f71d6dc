/* Chooses the backup and the timeline for a restore, and checks every entry that it will replay. */
#ifndef LS_CTL_ARCHIVE_REBUILD_ROUTE_H
#define LS_CTL_ARCHIVE_REBUILD_ROUTE_H

#include "plugin/ctl/archive/history/ancestry.h"
#include "plugin/ctl/archive/log/changes.h"
#include "plugin/ctl/archive/log/history.h"
#include "plugin/ctl/archive/rebuild/ddl_outcomes.h"
#include "plugin/ctl/archive/store/mirror.h"

struct ls_restore_goal {
    const char *store, *key_file;
    struct ls_mirror *mirror; /* not NULL: `store` is its directory */
    int64_t seqno;            /* the last to restore; INT64_MAX: by time */
    int64_t time_s;     /* it ends before the first transaction of this time or later; INT64_MAX
                           with the above: at the end of the newest timeline */
    const char *backup; /* NULL: any */
    int timeline;       /* 0: any */
    const struct ls_rulings *rulings;
    /* The history that the route must be part of; NULL: any. Without a log it is the one that the
     * archive has last. */
    const struct ls_ancestry *ancestry;
    /* Not NULL: it gets the events of each transaction with a statement, on any route that is
     * tried. */
    ls_change_fn *on_statement;
    void *ctx;
};
bool ls_goal_is_latest(const struct ls_restore_goal *goal);

struct ls_route {
    const struct ls_backup *backup;
    int timeline;           /* 0: the backup is at the goal, and needs no log */
    int64_t seqno;          /* where it ends */
    struct ls_log_pos mark; /* of its last transaction, which identifies the history up to there */
    struct ls_log_pos end;  /* the same, or with a seqno as the goal the position of that */
    /* Where it ends without a node's log. If that is less than `seqno`, such a log goes on after
     * log_from. */
    int64_t archived, log_from;
    int64_t open;  /* not 0: it ends before this seqno, whose outcome the log does not show */
    bool misdated; /* it ends before a transaction whose time others contradict */
    int64_t count; /* of transactions to replay */
    struct ls_cluster_settings settings; /* where it ends */
    json_t *last, *next; /* described: the last of them, and the first that stays out; or NULL */
};

/* LS_E_EXISTS: only another history has the point. After that or LS_E_NOTFOUND, out->seqno is where
 * the newest timeline ends if that is before the goal, and otherwise 0. Free the route in any case.
 */
enum ls_rc ls_route_find(const struct ls_restore_goal *goal, const struct ls_backups *backups,
                         struct ls_route *out, struct ls_error *err);
/* Continues a route to the latest point with what a node's log has beyond it. LS_E_NOTFOUND: that
 * log has nothing of the kind. Another error: it has or may have more, which cannot be used. */
enum ls_rc ls_route_extend(const struct ls_restore_goal *goal, const char *log_dir,
                           const char *key_file, struct ls_route *route, struct ls_error *err);
/* Opens the timeline, which of a bucket has only what this backup and the goal need. Close it in
 * any case. */
enum ls_rc ls_route_open(const struct ls_restore_goal *goal, int timeline,
                         const struct ls_backup *b, struct ls_history *h, struct ls_error *err);
void ls_route_free(struct ls_route *route);

#endif
