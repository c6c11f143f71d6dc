/* The problems that one node's variables show. */
#ifndef LS_PROBLEMS_NODE_H
#define LS_PROBLEMS_NODE_H

#include "plugin/problems/facts.h"
#include "plugin/problems/list.h"

#define LS_STATE_DONOR 2 /* of wsrep_local_state */
#define LS_STATE_SYNCED 4

/* Whether and how well it serves now. */
void ls_problems_of_node(struct ls_problems *p, const struct ls_facts *f);
/* Adds the problems that take no node out of rotation: those of its certificate and its server, and
 * the writer's moves. */
void ls_problems_of_setup(struct ls_problems *p, const struct ls_facts *f);
/* DDL that blocks writes, has failed on some nodes or has left them different; and
 * discarded commits. What several nodes show alike is listed once. */
void ls_problems_of_statements(struct ls_problems *p, const struct ls_facts *f);
void ls_problems_add_replica_lag(struct ls_problems *p, const char *node, double seconds);

#endif
