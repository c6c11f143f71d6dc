/* Finds the seqno that the database is at when the server starts. */
#ifndef LS_PROVIDER_START_POSITION_H
#define LS_PROVIDER_START_POSITION_H

#include "gcomm/options/provider_options.h"
#include "wsrep/base/uuid.h"

struct ls_provider;

/* Opens grastate.dat, reconciles it with the storage engine's position and logs the result.
 * *position has an undefined seqno if the node needs an SST. */
enum ls_rc ls_start_position_open(struct ls_provider *p, const struct ls_provider_settings *s,
                                  struct ls_gtid *position, struct ls_error *err);

#endif
