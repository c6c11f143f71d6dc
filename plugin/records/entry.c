/* See entry.h. */
#include "plugin/records/entry.h"

bool ls_result_decode(const void *data, size_t size, struct ls_result *out)
{
    out->kind = (enum ls_result_kind)(size > 0 ? *(const uint8_t *)data : 0);
    switch (out->kind) {
    case LS_RESULT_VOTE:
        return ls_vote_decode(data, size, &out->vote, NULL) == LS_OK;
    case LS_RESULT_CLEARANCE:
        return ls_clearance_decode(data, size, &out->clearance);
    case LS_RESULT_OUTCOME:
        return ls_outcome_decode(data, size, &out->outcome);
    case LS_RESULT_DIGESTS:
        return ls_digest_report_decode(data, size, &out->digests);
    case LS_RESULT_SURVEY:
        return ls_survey_decode(data, size, &out->survey);
    case LS_RESULT_SEQUENCE:
        return ls_sequence_report_decode(data, size, &out->sequence);
    case LS_RESULT_BUILD:
        return ls_build_report_decode(data, size, &out->build);
    case LS_RESULT_LOCK:
        return ls_lock_record_decode(data, size, &out->lock);
    }
    return false;
}
