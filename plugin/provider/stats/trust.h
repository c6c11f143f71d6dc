/* The keys in use and the revoked ones (rule 52), as rows of the status. */
#ifndef LS_PROVIDER_STATS_TRUST_H
#define LS_PROVIDER_STATS_TRUST_H

#include "gcomm/core/config.h"
#include "plugin/provider/stats/rows.h"

void ls_trust_add_rows(const struct ls_trust *t, struct ls_status_rows *rows);

#endif
