/* Asks order/group_rule.h about this server and its tables, on a node and in a restore alike. */
#ifndef LS_PROVIDER_APPLY_GROUP_FACTS_H
#define LS_PROVIDER_APPLY_GROUP_FACTS_H

#include "wsrep/base/hash.h"

#include <stdint.h>

/* Looks the server's variables up; at init, while no plugin is being installed. */
void ls_group_facts_find(void);

/* Whether the server can take a group now. */
bool ls_group_facts_allow(void);
/* Whether a write-set with these flags and events may be a member. It never waits. The answer
 * counts only once all DDL before the write-set is applied. */
bool ls_group_facts_admit(uint32_t flags, struct ls_piece events);

#endif
