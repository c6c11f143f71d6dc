/* Checked reads of the write-set log, and leaving the cluster when it is corrupt. */
#ifndef LS_ENGINE_CORRUPTION_H
#define LS_ENGINE_CORRUPTION_H

#include "gcomm/engine/internal.h"

#define LOG_DAMAGED "the write-set log is damaged"
/* Loop thread, or before there is one. False also when an entry, a position or its payload, which
 * must be in the log, cannot be read: that is noted, and this node leaves. */
bool engine_corruption_entry_get(struct ls_engine *e, uint64_t index, struct ls_entry *out);
/* As the first, and with the payload of a write-set, which that may leave out. */
bool engine_corruption_payload_get(struct ls_engine *e, uint64_t index, struct ls_entry *out);
bool engine_corruption_find_seqno(struct ls_engine *e, int64_t seqno, struct ls_log_pos *out);
bool engine_corruption_found(const struct ls_engine *e);
void engine_corruption_tick(struct ls_engine *e); /* at each tick */

#endif
