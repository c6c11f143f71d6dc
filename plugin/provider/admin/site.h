/* The options cluster.site and cluster.take_over (rules 49 and 50). */
#ifndef LS_PROVIDER_ADMIN_SITE_H
#define LS_PROVIDER_ADMIN_SITE_H

#include "gcomm/engine/engine.h"

struct ls_provider;

/* Moves the votes to the named site, and waits for that. */
enum ls_rc ls_site_switch(struct ls_provider *p, struct ls_engine *e, const char *value,
                          struct ls_error *err);
/* Forces a primary component in place of a lost site. The value must name this node's own. */
enum ls_rc ls_site_take_over(struct ls_provider *p, struct ls_engine *e, const char *value,
                             struct ls_error *err);

#endif
