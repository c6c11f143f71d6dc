/* For tcp.c only: the kernel's statistics of a connection. They need <linux/tcp.h>, which clashes
 * with the C library's header in that file. */
#ifndef LS_OS_TCP_INFO_H
#define LS_OS_TCP_INFO_H

#include <stdint.h>

/* Packets that this side retransmitted, plus those that arrived out of order, as they do when the
 * other side retransmits. May fall a little. 0: unknown. */
uint32_t ls_tcp_info_lost(int fd);
/* See ls_tcp_awaits_ack(). */
bool ls_tcp_info_awaits_ack(int fd, uint64_t *acked_bytes);
/* See ls_tcp_round_trip_us(). */
int64_t ls_tcp_info_round_trip_us(int fd);

#endif
