/* See hang_up.h. */
#include "wsrep/os/hang_up.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

/* Linux still delivers what arrives after SHUT_RD, so a quick peer could get its next request in
 * before the owner reads. The cork holds the answer back until the owner closes the socket, or for
 * 200 ms. */
bool ls_hang_up_after_answer(int fd)
{
    const int on = 1;
    int unread = 0;

    return ioctl(fd, FIONREAD, &unread) == 0 && unread == 0 &&
           setsockopt(fd, IPPROTO_TCP, TCP_CORK, &on, sizeof(on)) == 0 &&
           shutdown(fd, SHUT_RD) == 0;
}

bool ls_hang_up_any_after_answer(int fd)
{
    return ls_hang_up_after_answer(fd) || shutdown(fd, SHUT_RD) == 0;
}

bool ls_hang_up_is_by_peer(int fd)
{
    char byte;
    const ssize_t got = recv(fd, &byte, 1, MSG_PEEK | MSG_DONTWAIT);

    return got == 0 || (got < 0 && (errno == ECONNRESET || errno == ETIMEDOUT));
}
