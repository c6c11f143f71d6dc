/* The views that a restore shows: of a cluster that has only this server. */
#ifndef LS_PROVIDER_RESTORE_VIEW_H
#define LS_PROVIDER_RESTORE_VIEW_H

#include "wsrep/base/uuid.h"

struct ls_provider;

/* Makes the server Synced. It returns when the storage engines are up; false if they fail. */
bool ls_restore_view_first(struct ls_provider *p, void *recv_ctx);
/* Makes the server store this position, which is of another cluster. */
bool ls_restore_view_of(struct ls_provider *p, void *recv_ctx, const struct ls_gtid *position);
void ls_restore_view_final(struct ls_provider *p, void *recv_ctx);

#endif
