/* Streaming transactions of the simulated servers, by the rules of plugin/provider/order/streams.h
 * and plugin/provider/recv/stream_views.h. stream_clients.c is the origin's side, stream_apply.c
 * every database's. */
#ifndef LS_SIM_STREAMS_H
#define LS_SIM_STREAMS_H

#include "test/sim/world.h"
#include "wsrep/writeset/writeset.h"

/* ---- the origin ---- */

/* Sends the fragments that are due. */
void ls_stream_clients_turn(struct ls_node *n);
/* Whether a rollback fragment is in flight, for which new write-sets wait. */
bool ls_stream_clients_hold_back(const struct ls_node *n);
/* A submission ends without its entry: it was rejected, or its fate is unknown. */
void ls_stream_clients_unordered(struct ls_node *n, const struct ls_sim_sub *s, enum ls_fate fate);
/* A write-set is delivered. Returns whether a local client takes it, instead of an applier. */
bool ls_stream_clients_delivered(struct ls_node *n, const struct ls_entry *e, bool pass);
/* A view that ends this node's streams is delivered, and later applied. */
void ls_stream_clients_end_undecided(struct ls_node *n);
void ls_stream_clients_abort(struct ls_node *n);

/* ---- the database ---- */

/* Whether the view c at this index ends the streams of a node. */
bool ls_stream_view_ends(const struct ls_config *c, uint64_t index, const struct ls_uuid *origin);
/* Tells the certification index whom the view e admits. */
void ls_stream_admit(struct ls_node *n, const struct ls_entry *e);
/* Applies a write-set or view to the open streams of the database. */
void ls_stream_apply(struct ls_node *n, const struct ls_sim_apply *a);

#endif
