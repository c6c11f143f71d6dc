/* The latest conflicts as lockstep_conflict_row_%. */
#ifndef LS_PROVIDER_STATS_CONFLICTS_H
#define LS_PROVIDER_STATS_CONFLICTS_H

#include "plugin/provider/stats/rows.h"

struct ls_provider;

/* with_keys: the reader may see key values, which are row data. */
void ls_conflict_rows_add(struct ls_provider *p, bool with_keys, struct ls_status_rows *rows);

#endif
