/* Probes the known peers before a bootstrap. */
#ifndef LS_ENGINE_BOOTSTRAP_H
#define LS_ENGINE_BOOTSTRAP_H

#include "gcomm/engine/internal.h"

/* Starts the probe. LS_EV_BOOTSTRAP follows at a tick, unless an answer forbids it. */
void engine_bootstrap_start(struct ls_engine *e);
void engine_bootstrap_tick(struct ls_engine *e);
void engine_bootstrap_on_message(struct ls_engine *e, const struct ls_uuid *peer,
                                 const struct ls_msg *msg);

#endif
