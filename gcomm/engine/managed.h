/* cluster.managed: lets a client wait until every node's log has its commit (rule 59). */
#ifndef LS_ENGINE_MANAGED_H
#define LS_ENGINE_MANAGED_H

#include "gcomm/engine/internal.h"

void engine_managed_init(struct ls_engine *e);
void engine_managed_destroy(struct ls_engine *e);
void engine_managed_turn(struct ls_engine *e);

#endif
