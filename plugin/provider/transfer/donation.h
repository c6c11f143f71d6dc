/* The donor's side of an SST. */
#ifndef LS_PROVIDER_TRANSFER_DONATION_H
#define LS_PROVIDER_TRANSFER_DONATION_H

#include "plugin/provider/order/queue.h"
#include "wsrep/api/wsrep_api.h"

struct ls_provider;

void ls_donation_begin(struct ls_provider *p, void *recv_ctx, struct ls_item *item);
wsrep_status_t ls_donation_sst_sent(wsrep_t *self, const wsrep_gtid_t *id, int rcode);
/* Ends a donation that has not begun. */
void ls_donation_cancel(struct ls_provider *p);

#endif
