/* Gives a starting server the cluster's GTID domain and the counter of that domain, by SQL. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_GTID_RESUME_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_GTID_RESUME_H

#include <stdint.h>

struct ls_own_session;

/* Call it after the server's first view, before any write-set. If it cannot set the counter, it
 * leaves the domain alone, which would repeat GTIDs, and logs what to do. */
void ls_gtid_resume(struct ls_own_session *s, uint32_t domain);

#endif
