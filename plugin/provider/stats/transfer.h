/* The status variable lockstep_transfer_table. */
#ifndef LS_PROVIDER_STATS_TRANSFER_H
#define LS_PROVIDER_STATS_TRANSFER_H

#include "gcomm/wire/report.h"

#include <jansson.h>

struct ls_provider;

/* This node's SST or IST; JSON null if there is none. */
json_t *ls_transfer_table(struct ls_provider *p);
/* This node's, for its report to the other nodes. */
struct ls_report_transfer ls_transfer_report(struct ls_provider *p);
/* Another node's, with its line as "text"; NULL if it has none. */
json_t *ls_transfer_reported(const struct ls_report_transfer *t);

#endif
