/* What the kernel knows of a connection. Apart from tcp.c, since the kernel's own header, which has
 * all of struct tcp_info, does not go with glibc's. */
#include <linux/tcp.h>
#include <netinet/in.h>
#include <stdint.h>
#include <sys/socket.h>

#include "wsrep/os/tcp_info.h"

uint32_t ls_tcp_info_lost(int fd)
{
    struct tcp_info info = {0};
    socklen_t len = sizeof(info);
    uint32_t lost = 0;

    if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &len) != 0) {
        return 0;
    }
    /* What was sent again for nothing, since an answer took its time, comes back as a DSACK. */
    if (info.tcpi_total_retrans > info.tcpi_dsack_dups) {
        lost = info.tcpi_total_retrans - info.tcpi_dsack_dups;
    }
    return lost + info.tcpi_rcv_ooopack;
}

bool ls_tcp_info_awaits_ack(int fd, uint64_t *acked_bytes)
{
    struct tcp_info info = {0};
    socklen_t len = sizeof(info);

    (void)getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &len);
    *acked_bytes = info.tcpi_bytes_acked;
    /* A closed window is an answer: its process does not read. That a probe of it gets none says
     * nothing, Linux answers two a second at most (tcp_invalid_ratelimit). With an open one, probes
     * stand for what cannot leave for want of a route. */
    return info.tcpi_snd_wnd > 0 && (info.tcpi_unacked > 0 || info.tcpi_probes > 0);
}

int64_t ls_tcp_info_round_trip_us(int fd)
{
    struct tcp_info info = {0};
    socklen_t len = sizeof(info);

    (void)getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &len);
    return info.tcpi_rtt;
}
