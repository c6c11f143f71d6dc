/* How a starting node rejoins: by IST, or on request by an SST with a way back (rule 45). */
#ifndef LS_PROVIDER_TRANSFER_REJOIN_H
#define LS_PROVIDER_TRANSFER_REJOIN_H

#include "plugin/provider/order/item.h"

struct ls_provider;

/* Before grastate.dat is read: puts the database back if the last start's SST has failed. */
enum ls_rc ls_rejoin_settle(struct ls_provider *p, const char *state_dir, struct ls_error *err);
/* For a node that could catch up by IST. True: rejoin.method asks for an SST, and nothing rules it
 * out. It first waits for the write-sets that the node lacks, because the answer to its request
 * comes behind them. With rejoin.method=auto it only says when an SST would be much faster. */
bool ls_rejoin_takes_sst(struct ls_provider *p, const struct ls_join *join);
/* Before a donor is asked for any SST: grastate.dat loses its position, and files that are kept
 * leave the data directory. Aborts if that fails. */
void ls_rejoin_begin(struct ls_provider *p);
/* An SST is complete and recorded. */
void ls_rejoin_end(struct ls_provider *p);

#endif
