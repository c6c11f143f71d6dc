/* Finds the connection that keeps this server's clients from writing. */
#ifndef LS_PROVIDER_MARIADB_SERVER_LOCKS_BLOCKER_H
#define LS_PROVIDER_MARIADB_SERVER_LOCKS_BLOCKER_H

#include "plugin/provider/mariadb/server/session/client_socket.h"

struct ls_blocker {
    unsigned long id;
    /* The lock that is in the way. These addresses are only compared, since it may be gone. */
    unsigned long holder;
    const void *key, *ticket, *type;
};

/* These may be called on any thread while appliers run. An id is a CONNECTION_ID(), or 0: there is
 * none, or the server's locks cannot be read. Replication's own connections are never named: in
 * their place comes the client that they wait for. */

/* Finds the client whose lock another client waits for in order to write or commit. */
struct ls_blocker ls_blocker_of_writers(void);
/* Whether that lock is still there, with the same type, even if no client waits for it now. */
bool ls_blocker_stays(const struct ls_blocker *b);
/* Returns `id` if that is a client's connection, or else the client that it waits for. */
unsigned long ls_blocker_behind(unsigned long id);

/* Where a client has connected from, and where the other clients that hold or await locks have. */
struct ls_blocker_address {
    bool known;
    char ip[LS_CLIENT_IP_SIZE]; /* empty: it has not used TCP */
    bool any_same, any_other;   /* of those that have used TCP */
};

/* Adds to *a what the locks show now of this client. */
void ls_blocker_compare_address(unsigned long id, struct ls_blocker_address *a);

#endif
