/* Carries wsrep_gtid_domain_id over an outage of all nodes.
 *
 * A server takes the domain from its own setting when it bootstraps, and otherwise from a donor.
 * After a full outage there is neither a bootstrap nor a donor, so each node stores the domain. */
#ifndef LS_PROVIDER_TRANSFER_GTID_DOMAIN_H
#define LS_PROVIDER_TRANSFER_GTID_DOMAIN_H

#include "wsrep/base/uuid.h"

struct ls_provider;

/* Stores the server's domain if it has changed: when its storage engines come up, before
 * grastate.dat gets a position, and then once a second. */
void ls_gtid_domain_save(struct ls_provider *p);
/* Gives a starting server, which has no donor, the domain that it had in this cluster. */
void ls_gtid_domain_restore(struct ls_provider *p, const struct ls_uuid *cluster);

#endif
