/* The wsrep calls that carry a transaction through the commit order to its release. */
#ifndef LS_PROVIDER_CLIENT_COMMIT_H
#define LS_PROVIDER_CLIENT_COMMIT_H

#include "wsrep/api/wsrep_api.h"

struct ls_provider;
struct ls_trx;

wsrep_status_t ls_commit_order_enter(wsrep_t *self, const wsrep_ws_handle_t *handle,
                                     const wsrep_trx_meta_t *meta);
wsrep_status_t ls_commit_order_leave(wsrep_t *self, const wsrep_ws_handle_t *handle,
                                     const wsrep_trx_meta_t *meta, const wsrep_buf_t *error);
wsrep_status_t ls_commit_release(wsrep_t *self, wsrep_ws_handle_t *handle);
/* The server has no transaction on this connection: releases one that it has forgotten. */
void ls_commit_release_forgotten(struct ls_provider *p);

/* Takes a replayed transaction that has no rows through the commit order. */
void ls_commit_pass_empty(struct ls_provider *p, struct ls_trx *trx);
/* Puts a stream to the vote that the server cannot replay, because DDL has removed its fragments.
 * Returns WSREP_OK if no node commits it. */
wsrep_status_t ls_commit_vote_on_lost_stream(struct ls_provider *p, struct ls_trx *trx);

#endif
