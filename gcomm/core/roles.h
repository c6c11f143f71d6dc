/* Which nodes are replicas, and changes of that (rule 48). */
#ifndef LS_CORE_ROLES_H
#define LS_CORE_ROLES_H

#include "gcomm/core/internal.h"

/* This node's role: what its log records, or else its option. */
bool core_roles_is_own_replica(const struct ls_core *c);
/* The node is a replica, present or missing, whose vote no pending entry needs. */
bool core_roles_is_replica(const struct ls_core *c, const struct ls_uuid *id);

/* Returns this node as its JOIN to the peer describes it, with the role that it proposes. */
struct ls_member core_roles_propose(const struct ls_core *c, const struct peer *p);
/* Leader: replaces the proposal in a joiner's member by the role that it gets. */
void core_roles_admit(const struct ls_core *c, struct ls_member *m);
/* Logs it if the role with which this node is admitted is not that of its option. */
void core_roles_admitted(struct ls_core *c, const struct ls_config *config);

/* Asks the leader once to change a member's role. */
void core_roles_request(struct ls_core *c, const struct ls_uuid *id, bool replica);
/* Leader: a request ends with the configuration that meets it, or it could undo a later one. */
void core_roles_proposed(struct ls_core *c, const struct ls_config *next);
/* Leader: makes a voter a replica if that was asked for and the rest can go on. */
bool core_roles_demote(struct ls_core *c, struct ls_config *next);
/* Leader: whether a vote was asked for this replica, and it can have one. */
bool core_roles_wants_vote(const struct ls_core *c, const struct ls_member *m);
/* Leader: whether the replica has applied so much that flow control could count it. Its log is
 * checked as that of any learner. */
bool core_roles_can_vote(const struct ls_core *c, const struct ls_member *m);

#endif
