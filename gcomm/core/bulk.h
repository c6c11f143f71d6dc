/* Large write-sets, which travel apart from the log (rule 1). */
#ifndef LS_CORE_BULK_H
#define LS_CORE_BULK_H

#include "gcomm/core/internal.h"

#define BIG_DONE 256
constexpr int64_t BULK_TRANSIT_US =
    200'000; /* plus 0.2 us a byte: it may be in flight when it is ordered */
constexpr int64_t BULK_TRANSIT_MAX_US = 3'000'000;
constexpr int64_t BULK_ASK_US =
    5'000'000; /* the leader asks the origin about one that makes no progress */
constexpr int64_t BULK_LIMIT_US =
    30'000'000; /* a buffered payload that is never submitted is dropped */
#define WRITE_BYTES_PER_US                                                                         \
    200 /* a node that writes a large payload to its log is silent for so long */

void core_bulk_on_held_event(struct ls_core *c, const struct ls_event *ev);
void core_bulk_on_held(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_bulk_send_status(struct ls_core *c, const struct ls_sub_id *sub, const struct ls_uuid *to,
                           bool here);
bool core_bulk_is_of_member(const struct ls_core *c, const struct ls_sub_id *sub);
void core_bulk_submitted(struct ls_core *c, const struct ls_sub_id *sub, uint32_t size,
                         uint64_t hash);
void core_bulk_forget(struct ls_core *c, const struct ls_sub_id *sub);
void core_bulk_report(struct ls_core *c);
uint64_t core_bulk_bytes(const struct ls_core *c);
void core_bulk_tick(struct ls_core *c);
void core_bulk_origin_gone(struct ls_core *c, const struct ls_config *config);
void core_bulk_withdraw(struct ls_core *c, const struct ls_uuid *origin);
void core_bulk_peer_up(struct ls_core *c, const struct ls_uuid *id);
bool core_bulk_is_held(struct ls_core *c, const struct ls_sub_id *sub, const struct ls_uuid *by);
bool core_bulk_is_coming(struct ls_core *c, const struct ls_sub_id *sub, const struct ls_uuid *to);
void core_bulk_lost(struct ls_core *c, const struct ls_sub_id *sub, const struct ls_uuid *by);
void core_bulk_new_term(struct ls_core *c);
/* An entry found in the log at start. */
void core_bulk_loaded(struct ls_core *c, const struct ls_entry *e);
void core_bulk_appended(struct ls_core *c, const struct ls_entry *e);
void core_bulk_truncated(struct ls_core *c, uint64_t index);
void core_bulk_committed(struct ls_core *c, uint64_t index);
void core_bulk_drop_own(struct ls_core *c);

#endif
