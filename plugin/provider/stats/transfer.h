/* The status variable lockstep_transfer_table. */
#ifndef LS_PROVIDER_STATS_TRANSFER_H
#define LS_PROVIDER_STATS_TRANSFER_H

#include <jansson.h>

struct ls_provider;

/* This node's SST or IST; JSON null if there is none. */
json_t *ls_transfer_table(struct ls_provider *p);

#endif
