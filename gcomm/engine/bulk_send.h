/* Sends this node's large write-sets to the members (rule 1). */
#ifndef LS_ENGINE_BULK_SEND_H
#define LS_ENGINE_BULK_SEND_H

#include "gcomm/engine/internal.h"

constexpr int64_t BULK_SEND_RETRY_US = 200'000; /* a broken transfer starts again */
/* Bytes in flight to one peer; one write-set that is larger comes on top. */
#define BULK_SEND_PEER_MAX (UINT64_C(32) << 20)

void engine_bulk_send_start(struct ls_engine *e, const struct ls_uuid *to, uint64_t id);
void engine_bulk_send_retry(struct ls_engine *e);
void engine_bulk_send_destroy(struct ls_engine *e);

#endif
