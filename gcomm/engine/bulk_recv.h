/* Buffers other nodes' large write-sets until they are ordered (rule 1). */
#ifndef LS_ENGINE_BULK_RECV_H
#define LS_ENGINE_BULK_RECV_H

#include "gcomm/engine/internal.h"

/* Buffered bytes of one origin: it may have two of the largest write-sets in flight, behind one
 * that is not committed here yet. */
#define BULK_RECV_ORIGIN_MAX (UINT64_C(6) << 30)
constexpr int64_t BULK_RECV_IDLE_US = 60'000'000;

void engine_bulk_recv_chunk(struct ls_engine *e, const struct ls_uuid *peer,
                            const struct ls_sub_id *sub, uint64_t total, uint64_t payload_hash,
                            uint64_t offset, const void *data, size_t len);
/* The payload, complete and checked, without a new reference; or NULL. */
struct blob *engine_bulk_recv_find(struct ls_engine *e, const struct ls_sub_id *sub, uint64_t size,
                                   uint64_t hash);
/* The entry is in the log. from_buffer: with the buffered payload, not one that came with it. */
void engine_bulk_recv_ordered(struct ls_engine *e, const struct ls_sub_id *sub, bool from_buffer);
/* The log was truncated, so a write-set that was ordered may have to be buffered again. */
void engine_bulk_recv_truncated(struct ls_engine *e);
void engine_bulk_recv_drop(struct ls_engine *e, const struct ls_sub_id *sub);
void engine_bulk_recv_expire(struct ls_engine *e);
void engine_bulk_recv_destroy(struct ls_engine *e);

#endif
