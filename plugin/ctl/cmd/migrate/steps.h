/* The commands that the operator runs on each node after the fence. */
#ifndef LS_CTL_CMD_MIGRATE_STEPS_H
#define LS_CTL_CMD_MIGRATE_STEPS_H

#include "plugin/ctl/cmd/migrate/plan.h"

/* Prints them as text or JSON. in_turn: the nodes are not isolated, so each stop makes a view and
 * their order matters. The first node is the one to bootstrap. */
void ls_migrate_print_steps(const struct ls_ctl_cluster *c, const struct ls_migrate_plan *plan,
                            bool in_turn);
/* Prints the same steps before the fence, with UUID:SEQNO for the position. Returns their JSON. */
json_t *ls_migrate_predict_steps(const struct ls_ctl_cluster *c, enum ls_ctl_provider target,
                                 bool in_turn);

#endif
