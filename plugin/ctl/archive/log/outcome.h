/* Decides from the log alone what became of a write-set that passed certification. A clearance
 * (rule 29), a vote (rule 26) or an error (rule 33) behind it can still take it back. A node orders
 * those before it reports the write-set as applied, so none follows a commit cut that covers it. */
#ifndef LS_CTL_ARCHIVE_LOG_OUTCOME_H
#define LS_CTL_ARCHIVE_LOG_OUTCOME_H

#include "gcomm/core/entry.h"
#include "wsrep/base/error.h"

enum ls_fate {
    LS_FATE_OPEN, /* later entries will say */
    LS_FATE_COMMITTED,
    LS_FATE_EXECUTED, /* a TOI statement that all nodes ran, and whose origin logged no error */
    LS_FATE_FAILED, /* by a vote, or on its origin. A TOI statement may have taken effect in part */
    LS_FATE_REFUSED,
    LS_FATE_DROPPED, /* CREATE OR REPLACE TABLE only dropped the old table */
};

/* What the log says of how a TOI statement has ended. All zero: of no error. Below cluster format 4
 * it lacks the errors that the server hides. */
struct ls_ending {
    uint32_t origin_error, other_error; /* hidden ones: its origin's, and another node's first */
    uint64_t vote;                      /* the hash of an error that has won a vote */
    int64_t view;    /* the last view between it and its commit cut: an outage may have hit it */
    bool had_tables; /* a node with a hidden error may have had some of its tables */
};

/* All zero: no entry was seen. */
struct ls_fates {
    struct ls_fate_note *notes;
    size_t count;
    struct ls_fate_report *errors, *doubts; /* FAILED entries; MISMATCH and RECOVERED ones */
    size_t error_count, doubt_count;
    int64_t cut;
    int64_t disputed;           /* the last seqno with rows on which the nodes have voted */
    int64_t view, settled_view; /* the seqnos of the last view, and of the last below the cut */
};

void ls_fates_clear(struct ls_fates *f);
/* The entries whose payloads ls_fates_note() needs. */
bool ls_fates_need(const struct ls_entry *e);
/* Takes the next of those. A payload that cannot be decoded is an error. */
enum ls_rc ls_fates_note(struct ls_fates *f, const struct ls_entry *e, struct ls_error *err);

/* flags: the write-set's. at_end: no more entries are to be had; rows then count as committed
 * unless a vote is open, as they did for their client. Forgets all lower seqnos. */
enum ls_fate ls_fates_decide(struct ls_fates *f, const struct ls_entry *e, uint32_t flags,
                             bool at_end);
/* For the write-set that was just decided. */
struct ls_ending ls_fates_ending(const struct ls_fates *f, const struct ls_entry *e);

/* These two can follow the commit cut, and are never forgotten. A node has reported that the
 * statement succeeded there, in answer to one of these errors. Any other mismatch at its seqno is
 * about a statement that was never ordered. */
bool ls_fates_have_mismatch(const struct ls_fates *f, int64_t seqno, const struct ls_ending *e);
/* A recovery source (rule 22) was admitted after the seqno, and at the latest by this view. */
bool ls_fates_have_recovery(const struct ls_fates *f, int64_t seqno, int64_t view);

#endif
