/* Holds donations back while a schema change is open (rule 39). A joiner whose data came from the
 * middle of one would know neither the change nor which definition it has. Delivery thread only. */
#ifndef LS_PROVIDER_TRANSFER_DEFERRED_H
#define LS_PROVIDER_TRANSFER_DEFERRED_H

#include "plugin/provider/order/queue.h"
#include "wsrep/writeset/writeset.h"

struct ls_provider;

/* Queues a DONATE item, at once or at the end of the change. */
void ls_deferred_donate(struct ls_provider *p, const struct ls_item *item);
/* A view is in force. A donation whose joiner has gone is cancelled, so that this node does not
 * stay a donor for as long as the change takes. */
void ls_deferred_check_joiners(struct ls_provider *p);
/* A record has passed certification, and is not queued yet. */
void ls_deferred_follow(struct ls_provider *p, const struct ls_ws_view *view);
/* That record is queued, or a word is delivered. If it ends the change or a build (rule 62), the
 * donations follow it. */
void ls_deferred_release(struct ls_provider *p, int64_t seqno);

#endif
