/* The views that make every server end the same streaming transactions.
 *
 * By rule 28 a view ends the streams of the nodes that it lacks or admits. The server's
 * (contract 3.9) is another: at each primary view it rolls back the streams of absent nodes, and
 * all streams if the members equal those of the view before. A node keeps its UUID over a restart,
 * so the server would miss a readmission, or take it for an equal view. Two kinds of extra views
 * close the gap:
 *
 *   before a readmission   the same view, with other UUIDs for the readmitted nodes
 *   for a known position   (at start, or after a reconnect) every node that may have an open
 *                          stream, and a placeholder that makes it unlike any other view */
#ifndef LS_PROVIDER_RECV_STREAM_VIEWS_H
#define LS_PROVIDER_RECV_STREAM_VIEWS_H

#include "wsrep/api/wsrep_api.h"

#include <stdint.h>

struct ls_config;
struct ls_entry;
struct ls_id_set;
struct ls_provider;

/* [D] These two collect the origins of the streams that matter at the start position: the
 * members of the first view behind it, and the nodes with a fragment before that view. */
void ls_stream_views_note_fragment(struct ls_provider *p, const struct ls_entry *e);
void ls_stream_views_note_view(struct ls_provider *p, const struct ls_entry *e,
                               const struct ls_config *c);
/* Waits until that view is delivered. False: the node is leaving. */
bool ls_stream_views_await_origins(struct ls_provider *p);
/* Adds the origins (may be NULL) and the placeholder to v, which is reallocated. */
wsrep_view_info_t *ls_stream_views_pad(wsrep_view_info_t *v, const struct ls_id_set *origins);
/* v is the view of c, ordered at this index. Changes the UUIDs of those that it admits and that
 * were in the view before (NULL: not known). False: there are none. */
bool ls_stream_views_hide_readmitted(wsrep_view_info_t *v, const struct ls_config *c,
                                     uint64_t index, const struct ls_config *before);

#endif
