/* An applier in a restore: takes items from the feed (plugin/records/feed.h) and answers them. */
#ifndef LS_PROVIDER_RESTORE_APPLIER_H
#define LS_PROVIDER_RESTORE_APPLIER_H

#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/uuid.h"

struct ls_provider;

/* Returns when the feed has ended. */
void ls_restore_apply(struct ls_provider *p, void *recv_ctx);

wsrep_status_t ls_restore_order_enter(wsrep_t *self, const wsrep_ws_handle_t *handle,
                                      const wsrep_trx_meta_t *meta);
wsrep_status_t ls_restore_order_leave(wsrep_t *self, const wsrep_ws_handle_t *handle,
                                      const wsrep_trx_meta_t *meta, const wsrep_buf_t *error);
/* Gives a stand-in to each storage engine that needs one (mariadb/hooks/stand_in.h). If that fails,
 * ends the feed and returns false. No statement may be running. */
bool ls_restore_confine(struct ls_provider *p);

/* ---- views ---- */

/* The views that a restore shows: of a cluster that has only this server. */

/* Makes the server Synced. It returns when the storage engines are up; false if they fail. */
bool ls_restore_view_first(struct ls_provider *p, void *recv_ctx);
/* Makes the server store this position, which is of another cluster. */
bool ls_restore_view_of(struct ls_provider *p, void *recv_ctx, const struct ls_gtid *position);
void ls_restore_view_final(struct ls_provider *p, void *recv_ctx);

#endif
