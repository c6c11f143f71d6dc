/* Applies consecutive small write-sets as one transaction of the server; see rule 73 (groups).
 * order/group_rule.h lists which. */
#ifndef LS_PROVIDER_APPLY_GROUP_H
#define LS_PROVIDER_APPLY_GROUP_H

#include "plugin/provider/apply/remote.h"

struct ls_provider;

/* Applies this item like ls_apply_item(), and with it those that wait right behind it in the queue
 * and may share its transaction. It ends the latter itself. */
void ls_group_apply(struct ls_provider *p, void *recv_ctx, struct ls_item *item,
                    wsrep_bool_t *exit_loop);

/* Call it when the server enters the commit order. Returns true if `r` is a group that the server
 * has rolled back. That neither takes its turn nor stores a position. */
bool ls_group_takes_back(struct ls_remote *r);

#endif
