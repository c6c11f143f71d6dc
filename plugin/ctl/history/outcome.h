/* Decides from the log alone what became of a write-set that passed certification. A clearance
 * (rule 29) or a vote (rule 26) behind it can still take it back. A node orders those before it
 * counts the write-set as applied, so none follows a commit cut that covers it. */
#ifndef LS_CTL_HISTORY_OUTCOME_H
#define LS_CTL_HISTORY_OUTCOME_H

#include "gcomm/core/entry.h"
#include "wsrep/base/error.h"

enum ls_fate {
    LS_FATE_OPEN, /* later entries will say */
    LS_FATE_COMMITTED,
    LS_FATE_EXECUTED, /* a TOI statement that all nodes ran; the log omits errors that all ignored
                       */
    LS_FATE_FAILED,   /* on a majority. A TOI statement may have taken effect in part */
    LS_FATE_REFUSED,
    LS_FATE_DROPPED, /* CREATE OR REPLACE TABLE only dropped the old table */
};

/* All zero: no entry was seen. */
struct ls_fates {
    struct ls_fate_note *notes;
    size_t count;
    int64_t cut;
    int64_t view, settled_view; /* the seqnos of the last view, and of the last below the cut */
};

void ls_fates_clear(struct ls_fates *f);
/* The entries whose payloads ls_fates_note() needs. */
bool ls_fates_need(const struct ls_entry *e);
/* Takes the next of those. A payload that cannot be decoded is an error. */
enum ls_rc ls_fates_note(struct ls_fates *f, const struct ls_entry *e, struct ls_error *err);

/* flags: the write-set's. at_end: no more entries are to be had; rows then count as committed
 * unless a vote is open, as they did for their client. Forgets all lower seqnos. */
enum ls_fate ls_fates_decide(struct ls_fates *f, int64_t seqno, uint32_t flags, bool at_end);

#endif
