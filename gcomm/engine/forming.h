/* Carries out rule 41 on the loop's thread; gcomm/core/forming.h decides. */
#ifndef LS_ENGINE_FORMING_H
#define LS_ENGINE_FORMING_H

#include "gcomm/engine/internal.h"

/* Before the loop runs: keeps the entries of wsrep_cluster_address. */
void engine_forming_start(struct ls_engine *e, const char *const *peers, size_t count);
void engine_forming_destroy(struct ls_engine *e);
/* This node is empty and has cluster.bootstrap_expect. Its core stays idle until a cluster is
 * announced or this node bootstraps one. */
bool engine_forming_is_active(const struct ls_engine *e);
void engine_forming_tick(struct ls_engine *e);
/* Before the core gets the message. */
void engine_forming_on_message(struct ls_engine *e, const struct ls_uuid *peer,
                               const struct ls_msg *msg);

#endif
