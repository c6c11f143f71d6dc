/* What an SST needs from the network. As in net.h, everything is for the loop's thread. Only peers
 * of wire version 3 take part. */
#ifndef LS_NET_SST_H
#define LS_NET_SST_H

#include "wsrep/base/uuid.h"

#include <stdint.h>

#define LS_NET_SST_VERSION 3

struct ls_net;

/* The callbacks must not block. */
struct ls_net_sst {
    /* A peer has called ls_net_sst_report(). */
    void (*reported)(void *ctx, const struct ls_uuid *peer, uint64_t bytes);
    void *ctx;
};

/* Tells the other side of an SST its size (from the donor) or its progress (from the joiner). It is
 * lost if that peer is not connected. */
void ls_net_sst_report(struct ls_net *net, const struct ls_uuid *peer, uint64_t bytes);

#endif
