/* Decides whether a database that was found beyond its log is part of a history, by rule 56
 * (a database beyond its log). */
#ifndef LS_CORE_DATABASE_PAST_LOG_H
#define LS_CORE_DATABASE_PAST_LOG_H

#include "gcomm/core/core.h"

/* Compares a database at this seqno with a log that starts after `base` and ends in this epoch.
 * Uses only entry_get() and find_seqno(). */
enum ls_lineage_result ls_ahead_check(const struct ls_ahead *ahead, int64_t seqno,
                                      const struct ls_core_log *log, const struct ls_log_pos *base,
                                      const struct ls_uuid *epoch_id);

#endif
