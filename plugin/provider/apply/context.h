/* The state that applying and voting keep. */
#ifndef LS_PROVIDER_APPLY_CONTEXT_H
#define LS_PROVIDER_APPLY_CONTEXT_H

#include "plugin/provider/apply/ballot.h"
#include "plugin/provider/order/clearances.h"
#include "plugin/provider/order/outcomes.h"

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct ls_provider;

struct ls_voting {
    struct ls_ballot ballot;
    int64_t since_us; /* when it was first heard of */
    bool failed;      /* `own` is its error here; else it is not applied yet, or had none */
    uint64_t own;
    struct ls_uuid writer; /* of what failed here */
    bool asks;             /* and that needs a result */
    uint32_t looks;        /* of ls_votes_ask_again() at it */
    bool awaited;          /* for which a thread waits */
    bool answered;         /* the log may have our vote soon */
    bool decided;
    uint64_t result;
    uint64_t result_index; /* where the log has it */
    bool marks;            /* it holds the mark in grastate.dat until it is judged */
    bool judged;           /* what came of it here was compared with the result */
};

/* Guarded by the provider's `lock`, but for `next`. */
struct ls_votes {
    _Atomic int64_t next; /* the lowest seqno that is to be looked at once it is applied here:
                             somebody asks, or there is a result; INT64_MAX: none */
    /* What is at or below `before` was applied by an earlier process, or is in a copy. What came of
     * it is what this member has said, if anything. It knew the results up to this index. */
    int64_t before;
    struct ls_uuid by;
    uint64_t known_upto;
    int64_t excused_upto;    /* no result up to it counts against the recovery source */
    uint64_t recovery_index; /* of another node's RECOVERED entry that is still queued; 0: none */
    int64_t forgotten_upto;  /* what came of some of them here is not known any more */
    struct ls_voting *held;  /* in no order */
    size_t count, room;
};

struct ls_apply_context {
    struct ls_votes votes;
    struct ls_clearances clearances; /* guarded by the provider's `lock`, like the next */
    struct ls_outcomes outcomes;
    _Atomic int64_t unlogged_error; /* ls_outcomes_first_unlogged(), for threads without the lock */
    /* Shows the server a non-primary view ahead of its place in the queue (clearance.h). */
    void (*show_cut_off)(struct ls_provider *p, void *recv_ctx);
    /* Write-sets up to it may have been applied before a crash. Written by the applier that holds
     * the barrier item. */
    int64_t reapply_upto;
    /* The same for the table of a CREATE TABLE ... SELECT, also in a copy (ctas.h). INT64_MAX from
     * an SST until the log has this node's word that it has ended. */
    _Atomic int64_t tables_upto;
    _Atomic int exits_owed; /* appliers that the server has told to exit */
};

struct ls_apply_context *ls_apply_context_create(void);
void ls_apply_context_destroy(struct ls_apply_context *c);

#endif
