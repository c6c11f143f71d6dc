/* Checked reads of the write-set log, and leaving the cluster when it is corrupt. */
#ifndef LS_ENGINE_CORRUPTION_H
#define LS_ENGINE_CORRUPTION_H

#include "gcomm/engine/internal.h"

#define LOG_DAMAGED "the write-set log is damaged"
/* Called on the loop thread, or before it starts. If an entry, position or payload that must be in
 * the log cannot be read, these return false, note the corruption, and this node leaves. */
bool engine_corruption_entry_get(struct ls_engine *e, uint64_t index, struct ls_entry *out);
/* Also reads the payload of a write-set, which engine_corruption_entry_get() may leave out. */
bool engine_corruption_payload_get(struct ls_engine *e, uint64_t index, struct ls_entry *out);
bool engine_corruption_find_seqno(struct ls_engine *e, int64_t seqno, struct ls_log_pos *out);
bool engine_corruption_found(const struct ls_engine *e);
void engine_corruption_tick(struct ls_engine *e); /* at each tick */

#endif
