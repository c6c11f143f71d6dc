/* Holds cluster.other_engines on this node. As in rule 65 (the switch cluster.transparent), the
 * value follows the views as they are applied, and only a statement's origin decides by it. */
#ifndef LS_PROVIDER_TRANSPARENT_ENGINE_CHOICE_H
#define LS_PROVIDER_TRANSPARENT_ENGINE_CHOICE_H

#include "gcomm/core/engine_policy.h"

struct ls_config;
struct ls_provider;

/* Returns the value in force, which is never LS_ENGINES_UNSET. For any thread; takes no lock. */
enum ls_engine_policy ls_engine_choice(void);
/* Whether clients' writes outside InnoDB are refused. For any thread; takes no lock. */
bool ls_engine_choice_refuses_writes(void);

/* Notes the value of a configuration as it is delivered, and begins to refuse by it. */
void ls_engine_choice_deliver(const struct ls_config *c);
/* Sets the value to that of a view. */
void ls_engine_choice_take(enum ls_engine_policy value);
/* Saves a changed value for a bootstrap without a log, and logs it. Call it on the applier that
 * applies a view. */
void ls_engine_choice_follow(struct ls_provider *p);
/* Returns the value for such a bootstrap: the last one that the data have seen, or the option's. */
enum ls_engine_policy ls_engine_choice_seed(struct ls_provider *p);

#endif
