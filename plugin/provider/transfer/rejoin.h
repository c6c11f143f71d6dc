/* Takes the faster way back at a start: IST, or an SST with a way back to the IST (rule 45). */
#ifndef LS_PROVIDER_TRANSFER_REJOIN_H
#define LS_PROVIDER_TRANSFER_REJOIN_H

#include "plugin/provider/order/item.h"

struct ls_provider;

/* Before grastate.dat is read: puts the database back if the last start chose an SST that failed.
 */
enum ls_rc ls_rejoin_settle(struct ls_provider *p, const char *state_dir, struct ls_error *err);
/* For a node that could catch up by IST. True: it is to receive an SST. While that seems faster, it
 * waits for the write-sets that the node lacks, because the answer to its request comes behind
 * them. */
bool ls_rejoin_prefers_sst(struct ls_provider *p, const struct ls_join *join);
/* Before a donor is asked for any SST: grastate.dat loses its position, and files that are kept
 * leave the data directory. Aborts if that fails. */
void ls_rejoin_begin(struct ls_provider *p);
/* An SST is complete and recorded. */
void ls_rejoin_end(struct ls_provider *p);

#endif
