/* Lists who waits for whose metadata lock. */
#ifndef LS_PROVIDER_STATS_METADATA_WAITS_H
#define LS_PROVIDER_STATS_METADATA_WAITS_H

#include "plugin/provider/stats/rows.h"

/* Adds a row of the kind "metadata" for each holder and table, with the waiters. Where the server's
 * locks cannot be read, it adds one of the kind "unreadable", and one of the kind "locked" for each
 * table that is known to be under LOCK TABLES. This thread must have a connection to read them. */
void ls_metadata_waits_add_rows(struct ls_status_rows *rows);

#endif
