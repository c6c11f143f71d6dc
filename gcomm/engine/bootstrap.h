/* Probes the known peers before a bootstrap. */
#ifndef LS_ENGINE_BOOTSTRAP_H
#define LS_ENGINE_BOOTSTRAP_H

#include "gcomm/engine/internal.h"

/* A member dials a missing address after a second at the latest (gcomm/net/internal.h), when the
 * attempt before has failed: where a machine answers, that is at once. The rest is for slow ones.
 */
#define BOOTSTRAP_LISTEN_US 1500000

/* Starts the probe. LS_EV_BOOTSTRAP follows at a tick, unless an answer forbids it. */
void engine_bootstrap_start(struct ls_engine *e);
/* Bootstraps without a probe. */
void engine_bootstrap_now(struct ls_engine *e);
void engine_bootstrap_tick(struct ls_engine *e);
void engine_bootstrap_on_message(struct ls_engine *e, const struct ls_uuid *peer,
                                 const struct ls_msg *msg);

#endif
