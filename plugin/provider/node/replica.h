/* What differs on a node that is a replica (rule 48). */
#ifndef LS_PROVIDER_NODE_REPLICA_H
#define LS_PROVIDER_NODE_REPLICA_H

#include "gcomm/core/config.h"

struct ls_provider;

/* By the last configuration that was delivered with this node in it. Takes no lock. */
bool ls_replica_is(const struct ls_provider *p);
/* [D] After p->cluster.config has changed. `lock` is held. */
void ls_replica_follow(struct ls_provider *p);
/* Returns the client's error for a write, or NULL if this node takes writes. */
const char *ls_replica_refusal(const struct ls_provider *p);
/* Before a client writes, or its write-set is sent. True: it must not, and is told why. */
bool ls_replica_refuses_write(const struct ls_provider *p);
bool ls_replica_refuses_commit(const struct ls_provider *p);
/* Whether no other member of c can have a commit that this node lacks: they are all replicas. */
bool ls_replica_is_only_voter(const struct ls_config *c, const struct ls_uuid *self);

#endif
