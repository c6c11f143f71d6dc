/* The value of lockstep_ddl_builds. */
#ifndef LS_PROVIDER_STATS_BUILDS_H
#define LS_PROVIDER_STATS_BUILDS_H

#include <jansson.h>

struct ls_provider;

/* Returns a new array with the newest builds, as many as a status variable holds. */
json_t *ls_stats_builds(struct ls_provider *p);

#endif
