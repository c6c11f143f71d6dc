/* The nodes that grant and honour read leases (rule 32). */
#ifndef LS_CORE_READ_GRANT_H
#define LS_CORE_READ_GRANT_H

#include "gcomm/core/internal.h"

/* The leader honours a lease for this long. */
constexpr int64_t READ_LEASE_US = 500'000;
/* A round trip that is longer by less hardly delays commits. */
constexpr int64_t READ_NEAR_US = 1000;
/* Marks the READ_REQ rounds that ask for one. */
#define READ_LEASE_ROUND (UINT64_C(1) << 62)

/* Whether this member may hold a lease: a voter that is a reader (readers.h). */
bool core_read_grant_is_reader(const struct ls_config *config, const struct ls_uuid *id);
/* Follower: whether the origins of this APPEND's entries may wait for it as a reader. */
bool core_read_grant_is_awaited(const struct ls_core *c, const struct ls_msg *m);
/* Grants the peer a lease, if this node leads and commits would not suffer. */
bool core_read_grant_give(struct ls_core *c, struct peer *p);
/* The same test for a lease of the leader itself. */
bool core_read_grant_suits_leader(struct ls_core *c);
void core_read_grant_elected(struct ls_core *c);
/* Leader: what the reads of all holders but `but` wait for; UINT64_MAX: there is none. */
uint64_t core_read_grant_acked(const struct ls_core *c, const struct peer *but);
/* Leader: whether this peer must honour the lease of another node, this one included. */
bool core_read_grant_binds(const struct ls_core *c, const struct peer *p);
/* How much of the log, up to `index`, every read under another node's lease waits for. */
uint64_t core_read_grant_covered(const struct ls_core *c, uint64_t index);
/* How much of what a quorum holds, up to `index`, may be committed. */
uint64_t core_read_grant_limit(struct ls_core *c, uint64_t index);

#endif
