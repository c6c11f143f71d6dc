/* Passes a number from the provider to those of the other members, outside the log. A hint can be
 * lost, so nothing but speed may depend on it. It arrives at ls_engine_options.hint_received. */
#ifndef LS_ENGINE_HINTS_H
#define LS_ENGINE_HINTS_H

#include <stdint.h>

struct ls_engine;

/* Sends it to each connected member with data. [loop] callbacks only. */
void ls_engine_send_hint(struct ls_engine *e, uint64_t value);

#endif
