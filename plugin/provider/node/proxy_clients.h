/* The clients that come through a proxy. A proxy is known by the address from which it checks
 * /writer, so any other client on its machine counts too. All functions may be called on any
 * thread. */
#ifndef LS_PROVIDER_NODE_PROXY_CLIENTS_H
#define LS_PROVIDER_NODE_PROXY_CLIENTS_H

#include <jansson.h>

/* Remembers that the proxies at these numeric addresses, separated by spaces, check this node. */
void ls_proxy_clients_note_proxies(const char *addresses);

/* Whether a proxy at this numeric address checks this node. */
bool ls_proxy_clients_come_from(const char *address);

/* Notes which node is the writer, and which connections were opened while this one was. Call it
 * several times a second. */
void ls_proxy_clients_follow(bool is_writer, bool other_is_writer);

/* Notes a commit of this thread's client, if it comes from a proxy long after the writer has
 * moved. */
void ls_proxy_clients_note_commit(void);

/* Has the server close this thread's connection after its answer, if a proxy opened it for a writer
 * that has since moved away, and it is between two transactions then. Call it after the commit of
 * a write. */
void ls_proxy_clients_hand_over(void);

/* Whether clients of a proxy keep committing here, although another node has long been the writer.
 */
bool ls_proxy_clients_are_split(void);

/* Describes the connections that proxies opened while this node was last the writer, for
 * json_decref(): those from the addresses `proxies` with ids above `after`, and up to `until` if
 * the role has ended. A proxy sends no readers to the writer while it has another node for them.
 * Under the PROXY protocol the server shows other addresses and ports. Such a connection is known
 * by a port that is not among `direct_ports`, which is absent if those are too many.
 * `closed` counts those that were handed over. NULL: there are none. */
json_t *ls_proxy_clients_of_writer(void);

#endif
