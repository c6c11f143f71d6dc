/* The state that the appliers keep about the views that the server has seen. */
#ifndef LS_PROVIDER_RECV_CONTEXT_H
#define LS_PROVIDER_RECV_CONTEXT_H

#include "gcomm/core/config.h"
#include "plugin/provider/mariadb/server/session/cluster_status.h"
#include "wsrep/base/uuid.h"

#include <stdatomic.h>
#include <stdint.h>

struct ls_id_set {
    uint32_t count;
    struct ls_uuid ids[2 * LS_MAX_MEMBERS]; /* of two successive views */
};

/* See stream_views.h. The delivery thread writes it until `complete`, which `lock` guards. */
struct ls_origins {
    int64_t above; /* the position at which the connection began */
    struct ls_id_set set;
    bool complete;
};

struct ls_recv_context {
    struct ls_ready ready;
    struct ls_origins origins;
    _Atomic bool view_owed; /* the server must see a view of its position before anything else */
    /* What last_committed_id answers inside the callback of an old view; -2: the apply order. */
    _Atomic int64_t shown_position;
    _Atomic int64_t transparent_since; /* as far as the server has followed; -1: not yet at all */

    /* Guarded by `lock`. */
    uint32_t receivers; /* threads inside recv */
    bool waking;        /* one is inside the view callback that starts the storage engines */
    /* Losses of the primary component that the server was shown, and those of them after which this
     * node has announced again that its state is complete. */
    uint64_t losses_shown, losses_met;

    /* Written by the applier that holds the barrier item. */
    bool announced; /* connected_cb was called since connect */
    struct ls_uuid announced_group;
    bool bootstraps;             /* the next view is the first since the server has bootstrapped */
    int64_t skip_upto;           /* the database has everything up to it */
    bool rejoin;                 /* this node must announce again that it has its state */
    atomic_bool no_state;        /* the SST or the start was cancelled: nothing more is applied */
    int64_t left_at;             /* seqno of the view that this node left with; 0: none */
    struct ls_config *last_view; /* the one in force at the position; NULL: not known */
    bool return_skipped;         /* the view that readmitted this node came with an SST */
    bool shown_out; /* the server has seen a non-primary view, and since then only old ones */
};

struct ls_recv_context *ls_recv_context_create(int64_t position);
/* Before each connection. `lock` is held. */
void ls_recv_context_reset(struct ls_recv_context *c, int64_t position);
void ls_recv_context_destroy(struct ls_recv_context *c);

#endif
