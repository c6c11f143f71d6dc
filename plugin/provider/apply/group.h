/* Applies consecutive small write-sets as one transaction of the server; see rule 73 (groups).
 * order/group_rule.h lists which. */
#ifndef LS_PROVIDER_APPLY_GROUP_H
#define LS_PROVIDER_APPLY_GROUP_H

#include "plugin/provider/apply/remote.h"

#include "wsrep/base/hash.h"

#include <stdint.h>

struct ls_provider;

/* Applies this item like ls_apply_item(), and with it those that wait right behind it in the queue
 * and may share its transaction. It ends the latter itself. */
void ls_group_apply(struct ls_provider *p, void *recv_ctx, struct ls_item *item,
                    wsrep_bool_t *exit_loop);

/* Call it when the server enters the commit order. Returns true if `r` is a group that the server
 * has rolled back. That neither takes its turn nor stores a position. */
bool ls_group_takes_back(struct ls_remote *r);

/* ---- what may be grouped ---- */

/* Asks order/group_rule.h about this server and its tables, on a node and in a restore alike. */

/* Looks the server's variables up; at init, while no plugin is being installed. */
void ls_group_facts_find(void);

/* Whether the server can take a group now. */
bool ls_group_facts_allow(void);
/* Whether a write-set with these flags and events may be a member. It never waits. The answer
 * counts only once all DDL before the write-set is applied. */
bool ls_group_facts_admit(uint32_t flags, struct ls_piece events);

#endif
