/* The joiner's side of an SST. */
#ifndef LS_PROVIDER_TRANSFER_JOINER_H
#define LS_PROVIDER_TRANSFER_JOINER_H

#include "plugin/provider/order/queue.h"
#include "wsrep/api/wsrep_api.h"

#include <stdint.h>

struct ls_provider;

/* Marks the local data as diverged until an SST replaces it, also over a restart. False: it was
 * already marked. */
bool ls_joiner_discard_data(struct ls_provider *p);
/* The replication engine's `diverged` callback: the database has commits that the cluster has not.
 */
void ls_joiner_distrust(void *ctx);
/* Receives an SST and stores its position in *seqno; aborts the process if that fails. False:
 * the node is leaving. */
bool ls_joiner_fetch(struct ls_provider *p, const struct ls_join *join, int64_t *seqno);
/* Before an IST with wsrep_gtid_mode: gets the GTID domain from a donor's script. False: the
 * node is leaving. */
bool ls_joiner_greet(struct ls_provider *p, const struct ls_join *join, int64_t *seqno);
wsrep_status_t ls_joiner_sst_received(wsrep_t *self, const wsrep_gtid_t *id,
                                      const wsrep_buf_t *state, int rcode);

#endif
