/* Makes changed options take effect on a running node. */
#ifndef LS_PROVIDER_SET_OPTION_H
#define LS_PROVIDER_SET_OPTION_H

#include "gcomm/core/core.h"

struct ls_provider;

/* The core's current parameters. `lock` is held, or no thread runs yet. */
void ls_set_option_fill_params(const struct ls_provider *p, struct ls_core_params *params);
/* Called for each option that SET GLOBAL wsrep_provider_options changes. */
enum ls_rc ls_set_option_hook(void *ctx, const char *name, const char *value, struct ls_error *err);
void ls_set_option_take_settings(struct ls_provider *p);

#endif
