/* Probes the known peers before a bootstrap. */
#ifndef LS_ENGINE_BOOTSTRAP_H
#define LS_ENGINE_BOOTSTRAP_H

#include "gcomm/engine/internal.h"

/* How long an empty node listens for running members. A member redials a missing address at most a
 * second after a failed attempt (gcomm/net/internal.h), and an attempt fails at once if the machine
 * is up. The rest is a margin for slow members. */
constexpr int64_t BOOTSTRAP_LISTEN_US = 1'500'000;

/* Starts the probe. LS_EV_BOOTSTRAP follows at a tick, unless an answer forbids it. */
void engine_bootstrap_start(struct ls_engine *e);
/* Bootstraps without a probe. former: NULL, or as for LS_EV_BOOTSTRAP. */
void engine_bootstrap_now(struct ls_engine *e, const struct ls_config *former);
void engine_bootstrap_tick(struct ls_engine *e);
void engine_bootstrap_on_message(struct ls_engine *e, const struct ls_uuid *peer,
                                 const struct ls_msg *msg);
/* Whether an operator has said that this bootstrap is a takeover (rule 50). */
bool engine_bootstrap_takes_over(const struct ls_engine *e);
/* A peer refuses this node as removed (rule 52). False if no bootstrap is probing. */
bool engine_bootstrap_on_refusal(struct ls_engine *e, const char *addr, const char *text);

#endif
