/* The state that applying and voting keep. */
#ifndef LS_PROVIDER_APPLY_CONTEXT_H
#define LS_PROVIDER_APPLY_CONTEXT_H

#include "plugin/provider/apply/snapshots.h"
#include "plugin/provider/ddl/rules/outcomes.h"
#include "plugin/provider/order/ballot.h"

#include "plugin/records/step.h"
#include "wsrep/base/hash.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

struct ls_provider;

/* One vote, as this node sees it. */
struct ls_voting {
    struct ls_ballot ballot;
    int64_t since_us; /* when this node first learned of it */
    bool failed;      /* `own` is this node's error; else it is not applied yet, or had none */
    uint64_t own;
    struct ls_uuid writer; /* the origin of the rows that failed here, unless it was restarted */
    struct ls_ballot_origin origin; /* of any write-set that failed here */
    bool asks;                      /* this node has started the vote, and needs a result */
    uint32_t visits;                /* how often ls_votes_ask_again() has visited it */
    bool awaited;                   /* a thread waits for the result */
    bool answered;                  /* this node's vote may be on its way to the log */
    bool decided;
    uint64_t result;
    uint64_t result_index; /* the log index of the result */
    bool marks;            /* it holds the DDL mark in grastate.dat until it is compared */
    bool compared;         /* this node's outcome was compared with the result */
};

#define LS_VOTES_DROPPED 1024

/* Guarded by the provider's `lock`, but for `next`. */
struct ls_votes {
    /* The lowest seqno that needs action once it is applied here, because a node asks about it or
     * it has a result. INT64_MAX: none. */
    _Atomic int64_t next;
    /* Write-sets at or below `before` were applied by an earlier process, or came with an SST. This
     * process does not know their outcomes. It takes the votes of the member `by` (this node, or
     * the donor) for its own, and success if there is none. That member knew the results up to the
     * log index `known_upto`. */
    int64_t before;
    struct ls_uuid by;
    uint64_t known_upto;
    int64_t excused_upto;    /* no result up to it counts against the recovery source */
    uint64_t recovery_index; /* of another node's RECOVERED entry that is still queued; 0: none */
    int64_t forgotten_upto;  /* up to this seqno, this node may have forgotten its outcome */
    struct ls_voting *held;  /* in no order */
    size_t count, capacity;
    int64_t dropped[LS_VOTES_DROPPED]; /* the last seqnos of ls_votes_note_dropped(); a ring */
    size_t dropped_count;
};

/* See group.h. */
struct ls_apply_groups {
    atomic_bool is_enabled;      /* apply.groups */
    _Atomic uint64_t read_bytes; /* from the disk, for each of the recent write-sets */
    _Atomic uint64_t applied, members, taken_back;
};

struct ls_hidden_rows {
    ls_mutex lock;    /* held while a table is checked */
    uint64_t *tables; /* the names of those that were; for free() */
    size_t count;
};

struct ls_apply_context {
    struct ls_votes votes;
    struct ls_apply_groups groups;
    _Atomic int64_t seen_upto; /* [D] the highest last_seen of a write-set */
    struct ls_ddls ddls;       /* guarded by the provider's `lock`, like the next */
    struct ls_outcomes outcomes;
    struct ls_uuid mismatch_group;  /* the cluster that the mismatches belong to; under `lock` */
    ls_mutex mismatch_files;        /* held while they are written; taken before `lock` */
    _Atomic int64_t unlogged_error; /* ls_outcomes_first_unlogged(), for threads without the lock */
    struct ls_discarded *discarded; /* discarded.h */
    struct ls_compare *compare;     /* ddl/compare.h */
    struct ls_surveys *surveys;     /* ddl/surveys.h */
    struct ls_builds *builds;       /* ddl/build/builds.h */
    /* Shows the server a non-primary view ahead of its place in the queue (ddl/driver.h). */
    void (*show_cut_off)(struct ls_provider *p, void *recv_ctx);
    /* Write-sets up to it may have been applied before a crash. Written by the applier that holds
     * the barrier item. */
    int64_t reapply_upto;
    /* The view that admitted this node after a crash, unless it took an SST (reapply.h). Written
     * likewise. */
    int64_t crash_upto;
    int64_t started_at; /* the view that admitted this process. Written likewise */
    struct ls_snapshots snapshots;
    struct ls_hidden_rows hidden_rows;
    /* Since then, a commit has been re-applied that moves InnoDB's position (reapply.c); one
     * that also has rows outside InnoDB (other_engines.c). Written in the order of seqnos. */
    bool has_passed_crash, has_passed_other_engines;
    /* As reapply_upto, for the table of a CREATE TABLE ... SELECT, which an SST may also bring
     * (ctas.h). INT64_MAX from an SST until this node's report of its end is in the log. */
    _Atomic int64_t tables_upto;
    _Atomic int64_t unapplied; /* the seqno at which a stalled node has ended (retry.h); 0: none */
    /* A statement that has failed on its origin, this node, for a local reason. Its position is
     * stored and its DDL mark is set, and the applier takes both back. 0: none. */
    _Atomic int64_t left_by_origin;
    _Atomic int exits_owed; /* appliers that the server has asked to exit */
};

struct ls_apply_context *ls_apply_context_create(void);
void ls_apply_context_destroy(struct ls_apply_context *c);

#endif
