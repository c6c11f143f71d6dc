/* Carries out rule 55 on the loop's thread; gcomm/core/restart.h decides. */
#ifndef LS_ENGINE_RESTART_H
#define LS_ENGINE_RESTART_H

#include "gcomm/engine/internal.h"

/* At a start, once the plan is carried out and before the identity file is written. `before` is
 * what that file has. Keeps the last members of a node that has lost its log to a fault. */
void engine_restart_open(struct ls_engine *e, const struct ls_identity *before);
/* Before the loop runs: dials those members. */
void engine_restart_start(struct ls_engine *e);
void engine_restart_destroy(struct ls_engine *e);
/* Before a configuration is acknowledged: with log.sync=none, stores it. */
void engine_restart_config_changed(struct ls_engine *e);
void engine_restart_tick(struct ls_engine *e);
/* This node makes a statement, and logs for itself what it waits for. */
bool engine_restart_is_active(const struct ls_engine *e);
/* Whether this node has chosen another node as the source. */
bool engine_restart_has_source(const struct ls_engine *e);

#endif
