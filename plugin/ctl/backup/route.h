/* Chooses the backup and the timeline for a restore, and checks every entry that it will replay. */
#ifndef LS_CTL_BACKUP_ROUTE_H
#define LS_CTL_BACKUP_ROUTE_H

#include "plugin/ctl/backup/endings.h"
#include "plugin/ctl/backup/store.h"

struct ls_restore_goal {
    const char *store, *key_file;
    int64_t seqno;      /* the last to restore; INT64_MAX: by time */
    int64_t time_s;     /* it ends before the first transaction of this time or later; INT64_MAX
                           with the above: at the end of the newest timeline */
    const char *backup; /* NULL: any */
    int timeline;       /* 0: any */
    const struct ls_rulings *rulings;
};

struct ls_route {
    const struct ls_backup *backup;
    int timeline;           /* 0: the backup is at the goal, and needs no log */
    int64_t seqno;          /* where it ends */
    struct ls_hash128 mark; /* identifies the history up to its last transaction */
    int64_t count;          /* of transactions to replay */
    json_t *last, *next;    /* described: the last of them, and the first that stays out; or NULL */
};

/* Free the route in any case. */
enum ls_rc ls_route_find(const struct ls_restore_goal *goal, const struct ls_backups *backups,
                         struct ls_route *out, struct ls_error *err);
void ls_route_free(struct ls_route *route);

#endif
