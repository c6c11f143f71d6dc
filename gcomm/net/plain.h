/* Plain connections of a node that has TLS and `tls_dynamic`. On the loop thread. */
#ifndef LS_NET_PLAIN_H
#define LS_NET_PLAIN_H

#include "gcomm/net/net.h"

enum ls_net_security { LS_NET_UNCONNECTED, LS_NET_PLAIN, LS_NET_ENCRYPTED };

/* Of the main connection. */
enum ls_net_security ls_net_security(struct ls_net *net, const struct ls_uuid *peer);
/* Closes a plain main connection. Both sides redial at once, with TLS first. */
void ls_net_try_tls(struct ls_net *net, const struct ls_uuid *peer);
/* Closes all connections without TLS, and makes or accepts none from now on. */
void ls_net_end_plain(struct ls_net *net);
bool ls_net_admits_plain(const struct ls_net *net);

#endif
