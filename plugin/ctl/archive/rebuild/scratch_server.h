/* A server on the directory that is being restored. It has no network socket and runs no events.
 * The account that this process uses is gone at the end. */
#ifndef LS_CTL_ARCHIVE_REBUILD_SCRATCH_SERVER_H
#define LS_CTL_ARCHIVE_REBUILD_SCRATCH_SERVER_H

#include "plugin/ctl/archive/rebuild/feeder.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/host/service.h"
#include "wsrep/base/error.h"

#define LS_SCRATCH_USER "lockstep_restore"

struct ls_scratch {
    const char *datadir;
    const struct ls_backup *backup;
    const struct ls_ctl_list *options; /* the user's */
    struct ls_ctl_node *node;
    struct ls_feeder *feeder;
    int64_t reached_s; /* the latest time of a transaction that was replayed; 0: none was */

    char *dir, *output; /* temporary */
    char *zone;         /* for its environment */
    struct ls_temp_server process;
};

/* With the settings and the time zone that the backup has recorded. */
enum ls_rc ls_scratch_start(struct ls_scratch *s, struct ls_error *err);
/* Gives s->node a new session, which does not replicate. */
enum ls_rc ls_scratch_log_in(struct ls_scratch *s, struct ls_error *err);
/* Makes the database the only node of a new cluster, whose state UUID it returns, and stops it. */
enum ls_rc ls_scratch_finish(struct ls_scratch *s, struct ls_uuid *uuid, struct ls_error *err);
/* Kills the server if it still runs. May be repeated. */
void ls_scratch_close(struct ls_scratch *s);

/* Checks that a restored server can read its tables. A server starts without the plugin or the key
 * that a table needs, and fails only when a client opens that table.
 * Warns of each table that cannot be read, and appends its name to the array. */
enum ls_rc ls_readable_check(struct ls_ctl_node *n, json_t *unreadable, struct ls_error *err);

#endif
