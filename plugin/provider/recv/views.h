/* Barrier items of the apply queue, except donations: shows views to the server. */
#ifndef LS_PROVIDER_RECV_VIEWS_H
#define LS_PROVIDER_RECV_VIEWS_H

#include "plugin/provider/order/queue.h"

struct ls_provider;

void ls_views_connected(struct ls_provider *p, void *recv_ctx, struct ls_item *item);
/* Shows the server a view of its position, before the first write-set of a connection. Only a
 * primary view makes it start its storage engines and recover its open streams. Sets no_state if
 * the node leaves first. */
void ls_views_wake_server(struct ls_provider *p, void *recv_ctx);
void ls_views_primary(struct ls_provider *p, void *recv_ctx, struct ls_item *item);
void ls_views_nonprimary(struct ls_provider *p, void *recv_ctx, struct ls_item *item);
/* Shows the non-primary view on an applier that cannot get to its item, because it waits for a
 * clearance. */
void ls_views_cut_off(struct ls_provider *p, void *recv_ctx);
void ls_views_roles(struct ls_provider *p, const struct ls_item *item);
void ls_views_synced(struct ls_provider *p, void *recv_ctx, struct ls_item *item);
void ls_views_final(struct ls_provider *p, void *recv_ctx, struct ls_item *item);

#endif
