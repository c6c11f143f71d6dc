/* What mirror.h has found out, for server.c and session.c. They cannot include that header, because
 * mirror.c calls them. */
#ifndef LS_PROVIDER_MARIADB_SERVER_ABI_MIRROR_FACTS_H
#define LS_PROVIDER_MARIADB_SERVER_ABI_MIRROR_FACTS_H

#include <stdatomic.h>
#include <stdint.h>

/* All zero on a node with all patches. */
struct ls_mirror_facts {
    bool is_open;
    atomic_bool knows_replicas, replica_runs; /* the SQL thread of an asynchronous replica */
    _Atomic(const char *) write_obstacle;     /* as ls_session_write_obstacle() returns it */
    /* Sets wsrep_gtid_domain_id, as soon as the server can execute SQL. False: it never can. */
    bool (*set_gtid_domain)(uint32_t domain);
};

extern struct ls_mirror_facts ls_mirror_facts;

#endif
