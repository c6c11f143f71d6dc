/* Joining, leaving and loss of quorum (rules 8 to 11). */
#ifndef LS_CORE_MEMBERS_H
#define LS_CORE_MEMBERS_H

#include "gcomm/core/internal.h"

constexpr int64_t REFUSE_INTERVAL_US = 200'000;
constexpr int64_t REFUSAL_LOG_US = 5'000'000;
constexpr int64_t JOIN_INTERVAL_US = 200'000;
constexpr int64_t LEAVE_INTERVAL_US = 100'000;
constexpr int64_t WELCOME_RETRY_US = 2'000'000;
constexpr int64_t LEAVE_LIMIT_US = 4'000'000;

void core_members_propose_config(struct ls_core *c, struct ls_config *next, bool is_view,
                                 bool is_bootstrap);
void core_members_rebase_voters(struct ls_core *c);
void core_members_start_join(struct ls_core *c, bool need_state);
void core_members_send_join(struct ls_core *c);
/* No other member could commit the removal of this one: they are replicas, or there is none. */
bool core_members_is_last(const struct ls_core *c);
void core_members_start_leave(struct ls_core *c, bool inconsistent);
void core_members_sample_commit(struct ls_core *c); /* leader's tick: for promotions */
void core_members_tick(struct ls_core *c);          /* join and leave requests, loss of quorum */
void core_members_on_join(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_members_on_welcome(struct ls_core *c, const struct ls_uuid *from, const struct ls_msg *m);
void core_members_on_refuse(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_members_on_leave(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_members_refuse(struct ls_core *c, struct peer *p, uint8_t reason, const char *text);
void core_members_config_committed(struct ls_core *c, const struct ls_config *before,
                                   uint64_t index);
void core_members_left(struct ls_core *c, const char *text);
/* Leaves with an error. This process cannot rejoin, but a new one can. */
void core_members_failed(struct ls_core *c, const char *text);
void core_members_nonprimary(struct ls_core *c);
/* Leader: transfers leadership to the voter with data whose log reaches furthest, if there is
 * one. */
void core_members_transfer_to_best(struct ls_core *c);

#endif
