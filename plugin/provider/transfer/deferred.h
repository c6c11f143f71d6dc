/* Holds donations back while a table is built ahead (rule 62). Delivery thread only. */
#ifndef LS_PROVIDER_TRANSFER_DEFERRED_H
#define LS_PROVIDER_TRANSFER_DEFERRED_H

#include "plugin/provider/order/queue.h"

struct ls_provider;

/* Queues a DONATE item, at once or at the end of the build. */
void ls_deferred_donate(struct ls_provider *p, const struct ls_item *item);
/* A view is in force. A donation whose joiner has gone is cancelled, so that this node does not
 * stay a donor for as long as the build takes. */
void ls_deferred_check_joiners(struct ls_provider *p);
/* A word is delivered. If it ends a build, the donations follow it. */
void ls_deferred_release(struct ls_provider *p, int64_t seqno);

#endif
