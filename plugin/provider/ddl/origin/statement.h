/* The wsrep calls around a local TOI statement (DDL). */
#ifndef LS_PROVIDER_DDL_ORIGIN_STATEMENT_H
#define LS_PROVIDER_DDL_ORIGIN_STATEMENT_H

#include "wsrep/api/wsrep_api.h"

#include <stddef.h>
#include <stdint.h>

wsrep_status_t ls_toi_start(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_key_t *keys,
                            size_t keys_num, const wsrep_buf_t *action, size_t count,
                            uint32_t flags, wsrep_trx_meta_t *meta);
wsrep_status_t ls_toi_end(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_buf_t *error);

struct ls_provider;

/* Orders a statement of the provider's own, which an applier executes on this node too. Returns its
 * seqno; LS_SEQNO_UNDEFINED: it may not have been ordered. locked: the client still holds the locks
 * of its statement. */
int64_t ls_toi_order_for_appliers(struct ls_provider *p, const wsrep_key_t *key,
                                  const wsrep_buf_t *event, const wsrep_buf_t *note, bool locked);

#endif
