/* Rows that fail while a node catches up after a crash (rule 26). The crash may have damaged the
 * same table on all nodes, and a vote would then discard commits that clients have seen succeed. */
#ifndef LS_PROVIDER_APPLY_REAPPLY_H
#define LS_PROVIDER_APPLY_REAPPLY_H

#include <stdint.h>

struct ls_provider;

/* Whether rows with this seqno were ordered before this node returned from a crash. */
bool ls_reapply_covers(const struct ls_provider *p, int64_t seqno);
/* Such rows have failed, and hold the commit order. True: they go to the vote. False: this node
 * leaves for an SST. If the server has not `stored` their position yet, the process may exit
 * instead, so that the next start applies them again. */
bool ls_reapply_failed(struct ls_provider *p, int64_t seqno, bool stored);

#endif
