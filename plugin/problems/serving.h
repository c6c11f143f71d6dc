/* The rule for whether a node may serve clients. The health endpoint answers its checks by it, and
 * the provider shows its result in wsrep_local_state. */
#ifndef LS_PROBLEMS_SERVING_H
#define LS_PROBLEMS_SERVING_H

#include "plugin/problems/list.h"

#define LS_SERVING_BIT(code) LS_PROBLEM_BIT(LS_PROBLEM_##code)

/* With these problems a node can serve no session at all, not even as the writer. */
#define LS_SERVING_BROKEN                                                                          \
    (LS_SERVING_BIT(NO_ANSWER) | LS_SERVING_BIT(NO_PROVIDER) | LS_SERVING_BIT(INCONSISTENT) |      \
     LS_SERVING_BIT(STARTING) | LS_SERVING_BIT(DISCONNECTED) | LS_SERVING_BIT(FENCED) |            \
     LS_SERVING_BIT(NO_QUORUM) | LS_SERVING_BIT(NOT_READY) | LS_SERVING_BIT(REJECTS_QUERIES))
/* Its data are LS_LAG_LIMIT_S old, or may be. */
#define LS_SERVING_LAGS                                                                            \
    (LS_SERVING_BIT(BEHIND) | LS_SERVING_BIT(REPLICA_LAG) | LS_SERVING_BIT(LAGGING))

/* Returns why a node with these problems must get no clients, as a static text; NULL if it may
 * serve. `problems` is the field `found` of its list, without the bits that the caller excuses. */
const char *ls_serving_obstacle(uint64_t problems, bool is_replica);

#endif
