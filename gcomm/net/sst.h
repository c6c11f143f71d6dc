/* What an SST needs from the network: progress reports on the main connection, and a connection of
 * its own for sst.transport=group. The donor dials that one. It passes the allow list, TLS and the
 * handshake like any other, and then leaves this loop for the SST's thread.
 *
 * As in net.h, everything runs on the loop thread. */
#ifndef LS_NET_SST_H
#define LS_NET_SST_H

#include "wsrep/base/error.h"
#include "wsrep/base/uuid.h"

#include <stdint.h>

struct ls_net;
struct ls_tcp_detached;

/* An ordered SST request, as one of its two nodes sees it. */
struct ls_net_sst_id {
    struct ls_uuid peer;
    uint64_t incarnation; /* the peer's */
    uint64_t index;       /* of the request in the log */
    bool encrypted; /* the connection has TLS; to dial: it must, whatever socket.dynamic allows */
};

/* The callbacks must not block. */
struct ls_net_sst {
    uint32_t methods; /* for HELLO: the SST methods that this node wants over this port */
    /* A peer has called ls_net_sst_report(). */
    void (*reported)(void *ctx, const struct ls_uuid *peer, uint64_t bytes);
    /* A donor has dialled. LS_OK accepts; LS_E_BUSY means not yet; err says why not. */
    enum ls_rc (*expects)(void *ctx, const struct ls_net_sst_id *id, struct ls_error *err);
    /* On both sides. The callee owns the connection. */
    void (*connected)(void *ctx, const struct ls_net_sst_id *id, struct ls_tcp_detached *tcp);
    /* refused: by the peer, its machine or our allow list, and not only for the moment. */
    void (*not_connected)(void *ctx, const struct ls_net_sst_id *id, const char *why, bool refused);
    void *ctx;
};

/* What a peer's HELLO says. */
struct ls_net_sst_peer {
    uint64_t incarnation;
    uint32_t methods;
};
/* False: it is not connected. */
bool ls_net_sst_peer(struct ls_net *net, const struct ls_uuid *peer, struct ls_net_sst_peer *out);

/* Sends the other side of an SST its size (from the donor) or its progress (from the joiner). The
 * report is discarded if that peer is not connected. */
void ls_net_sst_report(struct ls_net *net, const struct ls_uuid *peer, uint64_t bytes);

/* One attempt. After true, connected() or not_connected() follows. */
bool ls_net_sst_dial(struct ls_net *net, const struct ls_net_sst_id *id, struct ls_error *err);

#endif
