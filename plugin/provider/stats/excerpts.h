/* Exchanges the excerpts of plugin/problems/peers.h with the other members, in the reports. Those
 * that have arrived are the list lockstep_peer_row_NN. */
#ifndef LS_PROVIDER_STATS_EXCERPTS_H
#define LS_PROVIDER_STATS_EXCERPTS_H

#include "plugin/provider/stats/members.h"

/* Starts and stops the thread that makes this node's excerpt from the exported status. */
void ls_excerpts_start(void);
void ls_excerpts_stop(void);

void ls_excerpts_add_rows(const struct ls_members *all, struct ls_status_rows *rows);

/* The replication engine's callbacks. */
bool ls_excerpts_own(void *ctx, char out[LS_REPORT_EXCERPT_SIZE]);
void ls_excerpts_received(void *ctx, const struct ls_uuid *from, const char *text, size_t size);

#endif
