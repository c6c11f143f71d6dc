/* Reads the settings from which a commit is planned (order/commit_plan.h). */
#ifndef LS_PROVIDER_NODE_COMMIT_SETTINGS_H
#define LS_PROVIDER_NODE_COMMIT_SETTINGS_H

#include "plugin/provider/order/commit_plan.h"

struct ls_provider;

/* Plans a commit with these traits under the present settings. It takes no lock. */
struct ls_commit_plan ls_node_plan_commit(const struct ls_provider *p,
                                          const struct ls_commit_traits *commit);
/* Plans a commit without traits, to learn what follows from the settings alone. */
struct ls_commit_plan ls_node_plan_any_commit(const struct ls_provider *p);

#endif
