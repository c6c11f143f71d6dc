/* Exchanges the excerpts of plugin/problems/peers.h with the other members, in the reports. Those
 * that have arrived are the list lockstep_peer_row_NN. */
#ifndef LS_PROVIDER_STATS_EXCERPTS_H
#define LS_PROVIDER_STATS_EXCERPTS_H

#include "plugin/provider/stats/members.h"

/* Calls fn for each variable of one prefix, which its names lack. 0, or -1: there are none. */
typedef int ls_excerpts_source(void (*fn)(void *ctx, const char *name, const char *value),
                               void *ctx);

/* Starts and stops the thread that makes this node's excerpt of wsrep_% and lockstep_%. */
void ls_excerpts_start(ls_excerpts_source *wsrep, ls_excerpts_source *own);
void ls_excerpts_stop(void);

void ls_excerpts_add_rows(const struct ls_members *all, struct ls_status_rows *rows);

/* The replication engine's callbacks. */
bool ls_excerpts_own(void *ctx, char out[LS_REPORT_EXCERPT_SIZE]);
void ls_excerpts_received(void *ctx, const struct ls_uuid *from, const char *text, size_t size);

#endif
