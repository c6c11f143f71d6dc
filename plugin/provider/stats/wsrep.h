/* The wsrep_% status variables, under Galera's names. */
#ifndef LS_PROVIDER_STATS_WSREP_H
#define LS_PROVIDER_STATS_WSREP_H

#include "wsrep/api/wsrep_api.h"

struct wsrep_stats_var *ls_wsrep_stats_get(wsrep_t *self);
void ls_wsrep_stats_free(wsrep_t *self, struct wsrep_stats_var *vars);
void ls_wsrep_stats_reset(wsrep_t *self);

#endif
