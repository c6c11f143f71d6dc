/* Barrier items of the apply queue, except donations: shows views to the server. */
#ifndef LS_PROVIDER_RECV_VIEWS_H
#define LS_PROVIDER_RECV_VIEWS_H

#include "plugin/provider/order/queue.h"

struct ls_provider;

void ls_views_connected(struct ls_provider *p, void *recv_ctx, struct ls_item *item);
/* Called before the first write-set after a restart: the server starts its storage engines only
 * when it is shown a primary view. */
void ls_views_wake_server(struct ls_provider *p, void *recv_ctx);
void ls_views_primary(struct ls_provider *p, void *recv_ctx, struct ls_item *item);
void ls_views_nonprimary(struct ls_provider *p, void *recv_ctx, struct ls_item *item);
void ls_views_synced(struct ls_provider *p, void *recv_ctx, struct ls_item *item);
void ls_views_final(struct ls_provider *p, void *recv_ctx, struct ls_item *item);

#endif
