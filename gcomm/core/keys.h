/* Brings the members' keys and the requests to remove a node into the configuration (rule 52). */
#ifndef LS_CORE_KEYS_H
#define LS_CORE_KEYS_H

#include "gcomm/core/internal.h"

/* This node's key is another one from now on. */
void core_keys_set_own(struct ls_core *c, const struct ls_key_id *key);
/* Goes before a JOIN, so that the admitting entry has the key. */
void core_keys_offer(struct ls_core *c, const struct peer *p);
void core_keys_tick(struct ls_core *c);
void core_keys_request_removal(struct ls_core *c, const struct ls_node_key *node);
/* False if the CHANGE is of another kind. */
bool core_keys_on_message(struct ls_core *c, struct peer *p, const struct ls_msg *m);

/* Leader: whether core_keys_record() has something to add. */
bool core_keys_have_news(const struct ls_core *c);
/* Once the members and the missing nodes of `next` are final. */
void core_keys_record(struct ls_core *c, struct ls_config *next);

#endif
