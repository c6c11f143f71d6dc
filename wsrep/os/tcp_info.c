/* Reads TCP_INFO. This is apart from tcp.c because the kernel's header, which has the complete
 * struct tcp_info, conflicts with glibc's. */
#include <linux/tcp.h>
#include <netinet/in.h>
#include <stdint.h>
#include <sys/socket.h>

#include "wsrep/os/tcp_info.h"

uint32_t ls_tcp_info_lost(int fd)
{
    struct tcp_info info = {};
    socklen_t len = sizeof(info);
    uint32_t lost = 0;

    if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &len) != 0) {
        return 0;
    }
    /* A retransmission that was needless, because the ACK was only late, is reported by a DSACK. */
    if (info.tcpi_total_retrans > info.tcpi_dsack_dups) {
        lost = info.tcpi_total_retrans - info.tcpi_dsack_dups;
    }
    return lost + info.tcpi_rcv_ooopack;
}

bool ls_tcp_info_awaits_ack(int fd, uint64_t *acked_bytes)
{
    struct tcp_info info = {};
    socklen_t len = sizeof(info);

    (void)getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &len);
    *acked_bytes = info.tcpi_bytes_acked;
    /* A zero window is an answer: the peer's process does not read. An unanswered probe of it
     * proves nothing, because Linux answers at most two a second (tcp_invalid_ratelimit). With an
     * open window, probes mean that data cannot be sent for lack of a route. */
    return info.tcpi_snd_wnd > 0 && (info.tcpi_unacked > 0 || info.tcpi_probes > 0);
}

int64_t ls_tcp_info_round_trip_us(int fd)
{
    struct tcp_info info = {};
    socklen_t len = sizeof(info);

    (void)getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &len);
    return info.tcpi_rtt;
}
