/* A server on the directory that is being restored. It takes no clients from the network, and the
 * account that this process uses is gone at the end. */
#ifndef LS_CTL_ARCHIVE_REBUILD_SCRATCH_SERVER_H
#define LS_CTL_ARCHIVE_REBUILD_SCRATCH_SERVER_H

#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cluster/node.h"

#define LS_SCRATCH_USER "lockstep_restore"

struct ls_scratch {
    const char *datadir;
    const struct ls_backup *backup;
    const struct ls_ctl_list *options; /* the user's */
    struct ls_ctl_node *node;

    char *dir, *output; /* temporary */
    char *zone;         /* for its environment */
    int pid;            /* 0: it does not run */
};

/* With the settings and the time zone that the backup has recorded. */
enum ls_rc ls_scratch_start(struct ls_scratch *s, struct ls_error *err);
/* Gives s->node a new session. */
enum ls_rc ls_scratch_log_in(struct ls_scratch *s, struct ls_error *err);
/* Makes the database the only node of a new cluster, whose state UUID it returns, and stops it. */
enum ls_rc ls_scratch_finish(struct ls_scratch *s, struct ls_uuid *uuid, struct ls_error *err);
/* Kills the server if it still runs. May be repeated. */
void ls_scratch_close(struct ls_scratch *s);

#endif
