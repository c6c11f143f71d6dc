/* How a TOI statement has ended on a node, where no vote shows that (rule 33). */
#ifndef LS_RECORDS_OUTCOME_H
#define LS_RECORDS_OUTCOME_H

#include "gcomm/core/config.h"

#define LS_OUTCOME_SIZE_MAX (16 + LS_NAME_SIZE)

enum ls_outcome_kind {
    LS_OUTCOME_FAILED,    /* seqno failed on `node` with `error` */
    LS_OUTCOME_MISMATCH,  /* the same, and it succeeded on another node; may be repeated */
    LS_OUTCOME_DISMISSED, /* the mismatches up to seqno are settled */
    LS_OUTCOME_RECOVERED, /* its origin was admitted by the view with this seqno */
    LS_OUTCOME_ABSENT,    /* as FAILED, on a node that now has none of the tables named */
    LS_OUTCOME_KINDS,
};

/* Payload of an LS_ENTRY_RECORD: u8 record kind (3), u8 kind, i64 seqno, u32 error, string node. */
struct ls_outcome {
    enum ls_outcome_kind kind;
    int64_t seqno;
    uint32_t error;
    char node[LS_NAME_SIZE];
};

static inline bool ls_outcome_is_failure(enum ls_outcome_kind kind)
{
    return kind == LS_OUTCOME_FAILED || kind == LS_OUTCOME_ABSENT;
}

/* Returns the size. */
size_t ls_outcome_encode(const struct ls_outcome *o, uint8_t out[LS_OUTCOME_SIZE_MAX]);
/* False for any other bytes, such as a vote. */
bool ls_outcome_decode(const void *data, size_t size, struct ls_outcome *out);

#endif
