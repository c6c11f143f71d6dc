/* Finds the seqno that the database is at when the server starts. */
#ifndef LS_PROVIDER_START_POSITION_H
#define LS_PROVIDER_START_POSITION_H

#include "gcomm/core/start.h"
#include "gcomm/options/provider_options.h"
#include "wsrep/base/uuid.h"

struct ls_provider;

/* Opens grastate.dat, reconciles it with the storage engine's position and logs the result.
 * *position has an undefined seqno if the node needs an SST. */
enum ls_rc ls_start_position_open(struct ls_provider *p, const struct ls_provider_settings *s,
                                  struct ls_gtid *position, struct ls_error *err);
/* What is known of the database without asking the storage engine. */
struct ls_start_data ls_start_position_evidence(struct ls_provider *p);
/* Asks it, as struct ls_engine_state describes; ctx is the provider. May run the server's program.
 * Fails if the server cannot start as it is configured. */
enum ls_rc ls_start_position_ask(void *ctx, enum ls_start_action what, struct ls_start_data *data,
                                 struct ls_error *err);

#endif
