/* The follower: appends and acknowledges. */
#ifndef LS_CORE_FOLLOWER_H
#define LS_CORE_FOLLOWER_H

#include "gcomm/core/internal.h"

#define STALE_ACK_US 100000

void core_follower_become(struct ls_core *c, const struct ls_uuid *leader);
void core_follower_set_term(struct ls_core *c, uint64_t term);
/* Whose log equals whose, as acknowledged: it is found out anew. */
void core_follower_forget_matches(struct ls_core *c);
void core_follower_on_append(struct ls_core *c, const struct ls_uuid *from, const struct ls_msg *m,
                             bool payload_here);
/* Our log contains this position. */
bool core_follower_prev_fits(struct ls_core *c, const struct ls_log_pos *prev);
/* More of a long APPEND of the leader has come in. */
void core_follower_arriving(struct ls_core *c);
void core_follower_flush(struct ls_core *c);
void core_follower_tick(struct ls_core *c);
/* Appends what is new of the message's entries, truncating what contradicts them. False at an entry
 * that cannot be taken: bytes that do not fit, or (with *need_payload) a big payload not held. */
bool core_follower_take_entries(struct ls_core *c, const struct ls_msg *m, bool payload_here,
                                bool *need_payload);

#endif
