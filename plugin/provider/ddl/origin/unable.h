/* Refuses a TOI statement for which a member's server lacks an ability; see rule 70 (members whose
 * servers differ). */
#ifndef LS_PROVIDER_DDL_ORIGIN_UNABLE_H
#define LS_PROVIDER_DDL_ORIGIN_UNABLE_H

#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/hash.h"

struct ls_provider;

/* Checks that all other members can apply these events, which are as they would be sent, and that
 * this server can do what cluster.transparent promises for them. Returns true, with the client's
 * error set, if the statement must not be ordered. */
bool ls_unable_refuses(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                       struct ls_piece events);

#endif
