/* The leader: appends, replicates and tracks progress. */
#ifndef LS_CORE_LEADER_H
#define LS_CORE_LEADER_H

#include "gcomm/core/internal.h"

#define PROBE_LIMIT_US 500000
#define REPROBE_US 5000000

void core_leader_propose(struct ls_core *c, enum ls_entry_type type, const struct ls_sub_id *sub,
                         uint8_t flags, uint32_t size, uint64_t hash, const void *payload);
void core_leader_heartbeat(struct ls_core *c, struct peer *p);
/* Goes on with what has waited for the log to be read. */
void core_leader_resume(struct ls_core *c);
/* Sends the peers what they lack, but no entry from held_from on, unless that is 0. */
void core_leader_flush(struct ls_core *c, uint64_t held_from);
void core_leader_track(struct ls_core *c, struct peer *p, uint64_t from);
void core_leader_tick(struct ls_core *c);
void core_leader_on_ack(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_leader_on_nack(struct ls_core *c, struct peer *p, const struct ls_msg *m);
/* On the arbitrator: notes how far it may purge its log (rule 15). */
void core_leader_on_spare(struct ls_core *c, const struct peer *p, const struct ls_msg *m);

#endif
