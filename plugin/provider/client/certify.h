/* The wsrep calls that carry a transaction from its first key to its certification result. */
#ifndef LS_PROVIDER_CLIENT_CERTIFY_H
#define LS_PROVIDER_CLIENT_CERTIFY_H

#include "wsrep/api/wsrep_api.h"

#include <stddef.h>
#include <stdint.h>

struct ls_provider;
struct ls_trx;

wsrep_status_t ls_certify_append_key(wsrep_t *self, wsrep_ws_handle_t *handle,
                                     const wsrep_key_t *keys, size_t count, wsrep_key_type_t type,
                                     wsrep_bool_t copy);
wsrep_status_t ls_certify_append_data(wsrep_t *self, wsrep_ws_handle_t *handle,
                                      const wsrep_buf_t *data, size_t count, wsrep_data_type_t type,
                                      wsrep_bool_t copy);
wsrep_status_t ls_certify_transaction(wsrep_t *self, wsrep_conn_id_t conn,
                                      wsrep_ws_handle_t *handle, uint32_t flags,
                                      wsrep_trx_meta_t *meta);
wsrep_status_t ls_certify_transaction_v1(wsrep_t *self, wsrep_conn_id_t conn,
                                         wsrep_ws_handle_t *handle, uint32_t flags,
                                         wsrep_trx_meta_t *meta, const wsrep_seq_cb_t *seq_cb);

/* Whether the transaction is this thread's last CREATE TABLE ... SELECT. */
bool ls_certify_is_creation(wsrep_trx_id_t id);
/* Forgets that transaction. Returns it if it is this connection's and was never released. */
struct ls_trx *ls_certify_take_creation(struct ls_provider *p);

#endif
