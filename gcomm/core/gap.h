/* Skips the seqnos that a database may have committed early and the logs have lost (rule 58). */
#ifndef LS_CORE_GAP_H
#define LS_CORE_GAP_H

#include "gcomm/core/internal.h"

/* For each entry that is appended, or loaded at a start. */
void core_gap_note(struct ls_core *c, const struct ls_entry *e);
/* A new leader, before any other entry of its term. */
void core_gap_fill(struct ls_core *c);
/* Whether the seqno in force at this index was skipped. */
bool core_gap_contains(struct ls_core *c, const struct ls_log_pos *pos);

#endif
