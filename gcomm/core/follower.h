/* The follower: appends and acknowledges. */
#ifndef LS_CORE_FOLLOWER_H
#define LS_CORE_FOLLOWER_H

#include "gcomm/core/internal.h"

constexpr int64_t STALE_ACK_US = 100'000;

void core_follower_become(struct ls_core *c, const struct ls_uuid *leader);
void core_follower_set_term(struct ls_core *c, uint64_t term);
/* Forgets how far our log matches the leader's, and what the peers have acknowledged. */
void core_follower_forget_matches(struct ls_core *c);
void core_follower_on_append(struct ls_core *c, const struct ls_uuid *from, const struct ls_msg *m,
                             bool payload_here);
/* Whether our log contains this position. */
bool core_follower_prev_fits(struct ls_core *c, const struct ls_log_pos *prev);
/* More bytes of a long APPEND have arrived from the leader. */
void core_follower_arriving(struct ls_core *c);
void core_follower_send_ack(struct ls_core *c, const struct ls_uuid *to,
                            const struct ls_log_pos *pos);
void core_follower_flush(struct ls_core *c);
void core_follower_tick(struct ls_core *c);
/* Appends the message's new entries, and truncates conflicting ones. Returns false at an entry that
 * does not fit, or (with *need_payload) at a large one whose payload is not here. */
bool core_follower_take_entries(struct ls_core *c, const struct ls_msg *m, bool payload_here,
                                bool *need_payload);

#endif
