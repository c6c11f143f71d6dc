/* The digest of an object's definition, as the server shows it. What a node sets for itself is left
 * out: times, counters, grantors, an event's status, and what only one server series has. So equal
 * definitions have equal digests on all nodes. What is hashed is part of the cluster format. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_DIGEST_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_DIGEST_H

#include "plugin/provider/mariadb/server/schema/objects.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"

/* No definition has one of these. */
#define LS_DIGEST_MISSING 0
#define LS_DIGEST_UNREADABLE 1 /* the server answers with an error that does not pass by itself */

/* False: the query was killed or met a lock, and is to be repeated. */
bool ls_digest_read(struct ls_own_session *s, const struct ls_object *o, uint64_t *out);

#endif
