/* Forcing a primary component with the commits that only an arbitrator has (rule 36). */
#ifndef LS_CORE_ARBITRATOR_H
#define LS_CORE_ARBITRATOR_H

#include "gcomm/core/internal.h"

/* A start that was meant as a bootstrap. It ends in a primary component or in LS_ACT_LEFT. */
void core_arbitrator_start_fetch(struct ls_core *c, const struct ls_uuid *arbitrator);
/* At pc.bootstrap: the attempt fails unless an arbitrator that is heard now answers. */
void core_arbitrator_await(struct ls_core *c);
void core_arbitrator_tick(struct ls_core *c);
/* The arbitrator of either has not answered in this election, or is no longer heard. */
bool core_arbitrator_is_awaited(const struct ls_core *c);
/* Of the last members, this node hears an arbitrator and none that has data. */
bool core_arbitrator_is_all_that_is_left(const struct ls_core *c);
/* As far as this node knows. */
bool core_arbitrator_is(const struct ls_core *c, const struct ls_uuid *id);

#endif
