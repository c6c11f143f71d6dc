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
/* Where the database is, even if grastate.dat does not vouch for it; may run position recovery.
 * The seqno is undefined if that is unknown. Fails if the server cannot start as configured. */
enum ls_rc ls_start_position_stored(struct ls_provider *p, struct ls_gtid *out,
                                    struct ls_error *err);
/* For a database that no log continues (rule 31): the storage engine's position, else the file's,
 * and the last view that it has stored, if that can be read. Fails if the server cannot start as it
 * is configured. */
struct ls_lineage;
enum ls_rc ls_start_position_lineage(struct ls_provider *p, struct ls_lineage *out,
                                     struct ls_error *err);

#endif
