/* Applies one remote write-set through the server's callback. */
#ifndef LS_PROVIDER_APPLY_APPLY_H
#define LS_PROVIDER_APPLY_APPLY_H

#include "plugin/provider/apply/remote.h"
#include "plugin/provider/order/monitor.h"
#include "plugin/provider/order/queue.h"
#include "plugin/provider/order/trx.h"
#include "wsrep/api/wsrep_api.h"

#include <stdint.h>

struct ls_provider;

/* Calls the server, on a node and in a restore alike: whatever decides the effect of rows belongs
 * here. flags: the write-set's. It uses only p->server and p->innodb. */
bool ls_apply_present(struct ls_provider *p, void *recv_ctx, const wsrep_ws_handle_t *handle,
                      uint32_t flags, const wsrep_buf_t *data, const wsrep_trx_meta_t *meta,
                      wsrep_bool_t *exit_loop);
/* Has the server replay a local transaction, again and again after an error that does not depend on
 * the data. Returns whether the callback has succeeded. */
bool ls_apply_replay(struct ls_provider *p, void *trx_ctx, const wsrep_ws_handle_t *handle,
                     uint32_t flags, const wsrep_buf_t *data, const wsrep_trx_meta_t *meta);
/* Makes the item's payload readable, or ends the process. It may be called again. */
void ls_apply_load(struct ls_provider *p, struct ls_item *item);
/* Counts the item in the status variables. waited: for its dependencies. */
void ls_apply_count_start(struct ls_provider *p, const struct ls_item *item, bool waited);
/* Releases what the item holds, also of the log. */
void ls_apply_item_done(struct ls_provider *p, struct ls_item *item);
/* Waits until everything up to seqno is applied. Meanwhile this applier applies what was handed
 * over (order/queue.h). */
void ls_apply_wait(struct ls_provider *p, void *recv_ctx, int64_t seqno);
/* Applies the item once its dependencies are, and passes its seqno through both monitors. */
void ls_apply_item(struct ls_provider *p, void *recv_ctx, struct ls_item *item,
                   wsrep_bool_t *exit_loop);
/* Waits until everything up to seqno is applied, and logs a long wait every ten seconds with
 * `what_for`. recv_ctx is NULL on a thread that is no applier. */
void ls_apply_drain(struct ls_provider *p, void *recv_ctx, int64_t seqno, int64_t deadline_us,
                    const char *what_for);
/* Logs such a wait. Call it at this interval. */
constexpr int64_t LS_APPLY_LOG_DRAIN_US = 10'000'000;
void ls_apply_log_drain(struct ls_provider *p, int64_t seqno, const char *what_for);

#endif
