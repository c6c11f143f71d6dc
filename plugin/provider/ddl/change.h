/* Follows the schema changes that nodes of release 0.8.0 and earlier make each by itself, between
 * two records of the log (rule 39). A finished one is DDL at its end. This node keeps no write off
 * the tables of an open one, so it does not run beside it. plugin/records/change_rule.h decides. */
#ifndef LS_PROVIDER_DDL_CHANGE_H
#define LS_PROVIDER_DDL_CHANGE_H

#include "wsrep/api/wsrep_api.h"
#include "wsrep/writeset/writeset.h"

struct ls_item;
struct ls_provider;
struct ls_remote;

/* This node joins a cluster of this format with a database at `position`. Neither a donor nor an
 * earlier process of this node is known to have brought it there, so it may be a backup from the
 * middle of a change. */
void ls_change_doubt_database(struct ls_provider *p, int64_t position, unsigned format);
/* This node bootstraps, or has received an SST, which no donor gives during a change. */
void ls_change_trust_database(struct ls_provider *p);
/* A timer. True: this node has just learned that its database is not from the middle of one. */
bool ls_change_tick(struct ls_provider *p);
/* For this node's report: a seqno that it has applied, and at which no change was open; 0: it has
 * not caught up, or is inconsistent. */
int64_t ls_change_idle_seqno(struct ls_provider *p);

/* [D] A record has passed certification. */
void ls_change_deliver(struct ls_provider *p, int64_t seqno, const struct ls_ws_view *view);

/* An applier's turn with such a record, when all earlier seqnos are applied. True: the server has
 * had this seqno, as a statement. */
bool ls_change_apply(struct ls_provider *p, void *recv_ctx, const struct ls_item *item,
                     struct ls_remote *remote, wsrep_bool_t *exit_loop);

#endif
