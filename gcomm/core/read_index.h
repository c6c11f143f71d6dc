/* Read index for causal reads (rule 25). */
#ifndef LS_CORE_READ_INDEX_H
#define LS_CORE_READ_INDEX_H

#include "gcomm/core/internal.h"

constexpr int64_t READ_RETRY_US = 300'000;

void core_read_index_on_event(struct ls_core *c, uint64_t token);
void core_read_index_on_request(struct ls_core *c, const struct ls_uuid *from,
                                const struct ls_msg *m);
void core_read_index_on_response(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_read_index_progress(struct ls_core *c);
void core_read_index_fail(struct ls_core *c);
/* Sends one request of a round. lease.c and read_lease.c have rounds of their own. */
struct ls_msg *core_read_index_ask(struct ls_core *c, const struct peer *p, uint64_t round);
void core_read_index_tick(struct ls_core *c);

#endif
