/* The state of the provider in a restore. Of struct ls_provider, only the server's arguments,
 * `innodb`, the options and the two monitors are set up then. */
#ifndef LS_PROVIDER_RESTORE_CONTEXT_H
#define LS_PROVIDER_RESTORE_CONTEXT_H

#include "plugin/records/feed.h"
#include "wsrep/base/uuid.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>

#define LS_RESTORE_FIRST_VIEW 1 /* its seqno; the items of the feed take the following ones */

struct ls_restore_context {
    int feed;
    struct ls_uuid self, origin;     /* the second stands for all nodes of the old cluster */
    struct ls_uuid group;            /* changes only while nothing is applied */
    atomic_bool has_first;           /* the first applier has begun */
    atomic_bool failed;              /* nothing more is applied */
    char doubted[LS_FEED_TEXT_SIZE]; /* for the next answer; used by items that run alone */

    ls_mutex reading; /* one applier at a time reads the feed; it guards the next five */
    int64_t taken;    /* the seqno of the last item */
    bool ended;
    int64_t first_commit; /* in the log, of those to InnoDB; 0: none was taken yet */
    size_t at, size;      /* of the buffer */
    uint8_t buffer[1 << 16];

    ls_mutex lock;
    ls_cond changed;
    bool closing;
};

#endif
