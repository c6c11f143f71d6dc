/* See entry.h. */
#include "plugin/records/entry.h"

bool ls_record_decode(const void *data, size_t size, struct ls_record *out)
{
    out->kind = (enum ls_record_kind)(size > 0 ? *(const uint8_t *)data : 0);
    switch (out->kind) {
    case LS_RECORD_KIND_VOTE:
        return ls_vote_decode(data, size, &out->vote, NULL) == LS_OK;
    case LS_RECORD_KIND_CLEARANCE:
        return ls_clearance_decode(data, size, &out->clearance);
    case LS_RECORD_KIND_OUTCOME:
        return ls_outcome_decode(data, size, &out->outcome);
    case LS_RECORD_KIND_DIGESTS:
        return ls_digest_report_decode(data, size, &out->digests);
    case LS_RECORD_KIND_SURVEY:
        return ls_survey_decode(data, size, &out->survey);
    case LS_RECORD_KIND_SEQUENCE:
        return ls_sequence_report_decode(data, size, &out->sequence);
    case LS_RECORD_KIND_BUILD:
        return ls_build_report_decode(data, size, &out->build);
    case LS_RECORD_KIND_LOCK:
        return ls_lock_record_decode(data, size, &out->lock);
    }
    return false;
}
