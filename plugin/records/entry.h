/* Decodes a *record*: the payload of an LS_ENTRY_RECORD, by which a node tells all nodes something
 * in the order of the log. gcomm/core/entry.h numbers the kinds. */
#ifndef LS_RECORDS_ENTRY_H
#define LS_RECORDS_ENTRY_H

#include "gcomm/core/entry.h"
#include "plugin/records/build_report.h"
#include "plugin/records/clearances.h"
#include "plugin/records/digest_report.h"
#include "plugin/records/lock.h"
#include "plugin/records/outcome.h"
#include "plugin/records/reservation.h"
#include "plugin/records/survey.h"
#include "plugin/records/vote.h"

struct ls_record {
    enum ls_record_kind kind;
    union {
        struct ls_vote vote;
        struct ls_clearance clearance;
        struct ls_outcome outcome;
        struct ls_digest_report digests;
        struct ls_survey survey;
        struct ls_sequence_report sequence;
        struct ls_build_report build;
        struct ls_lock_record lock;
    };
};

/* Decodes a record of any kind. Returns false if the kind is unknown, or the bytes are no valid
 * record of that kind. */
bool ls_record_decode(const void *data, size_t size, struct ls_record *out);

#endif
