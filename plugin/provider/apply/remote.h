/* The state of one remote write-set while it is applied. */
#ifndef LS_PROVIDER_APPLY_REMOTE_H
#define LS_PROVIDER_APPLY_REMOTE_H

#include "plugin/provider/ddl/applier.h"
#include "plugin/provider/order/queue.h"
#include "plugin/provider/order/trx.h"

/* A remote event on its way through the server; opaque points to it. */
struct ls_remote {
    enum ls_handle_kind kind;
    int64_t seqno;
    struct ls_log_pin *pin; /* of its payload, or NULL */
    struct ls_uuid writer;
    uint64_t incarnation; /* of its process */
    bool statement;       /* a TOI statement, not rows */
    bool fragment;
    bool commits_stream;  /* a certified commit fragment */
    void *applier;        /* the server's connection, set for fragments */
    bool after_crash;     /* rows that ls_reapply_covers() */
    bool must_vote;       /* those have failed, and ls_reapply_failed() has asked for a vote */
    struct ls_piece rows; /* its events, while the server applies them */
    bool needs_sync;      /* they are not safe to apply twice (reapply.h) */
    bool owes_sync;       /* and the server makes no sync */
    bool repeats_rows;    /* ls_other_engines_may_repeat() */
    struct ls_remote_toi toi;
    struct {
        unsigned members; /* 0: it is a single write-set */
        int64_t earlier;  /* how many seqnos before `seqno` belong to it */
        bool is_taken_back;
    } group;      /* group.h */
    bool no_vote; /* an error is the caller's to deal with */
    bool voted;   /* the server has passed an error */
    bool left;    /* commit order was left */
};

/* Whether this thread has been an applier, and is none any more. After a failed write-set the
 * server can then still pass that handle, whose event no longer exists. */
bool ls_remote_is_gone(void);
/* Notes that this thread has stopped being an applier, or is one again. */
void ls_remote_set_gone(bool is);

#endif
