/* The network's part of an SST: see sst.h. */
#include "gcomm/net/internal.h"

void ls_net_sst_report(struct ls_net *net, const struct ls_uuid *peer, uint64_t bytes)
{
    if (ls_net_peer_version(net, peer) >= LS_NET_SST_VERSION) {
        ls_conn_signal(ls_peer_find(net, peer)->main, LS_FRAME_SST_BYTES, bytes);
    }
}
