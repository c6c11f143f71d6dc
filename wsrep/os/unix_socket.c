/* Listens at, answers on and reads from Unix sockets, always under a time limit. */
#include "wsrep/os/unix_socket.h"

#include "wsrep/os/clock.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#define BACKLOG 16

/* A non-blocking socket and the address of path; -1 with errno. */
static int open_socket(const char *path, struct sockaddr_un *address)
{
    size_t size = strlen(path);

    *address = (struct sockaddr_un){.sun_family = AF_UNIX};
    if (size >= sizeof(address->sun_path)) {
        errno = ENAMETOOLONG;
        return -1;
    }
    memcpy(address->sun_path, path, size);
    return socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
}

static int close_failed(int fd)
{
    int saved = errno;

    close(fd);
    errno = saved;
    return -1;
}

static int dial(const char *path)
{
    struct sockaddr_un address;
    int fd = open_socket(path, &address);

    if (fd >= 0 && connect(fd, (struct sockaddr *)&address, sizeof(address)) != 0) {
        return close_failed(fd);
    }
    return fd;
}

static bool is_abandoned(const char *path)
{
    int fd = dial(path);

    if (fd >= 0) {
        close(fd);
    }
    return fd < 0 && errno == ECONNREFUSED;
}

enum ls_rc ls_unix_listen(const char *path, int *fd, struct ls_error *err)
{
    struct sockaddr_un address;
    struct stat st;

    *fd = -1;
    if (lstat(path, &st) == 0 &&
        (!S_ISSOCK(st.st_mode) || !is_abandoned(path) || unlink(path) != 0)) {
        return ls_error_set(err, LS_E_EXISTS, "%.200s is in use", path);
    }
    *fd = open_socket(path, &address);
    /* The file gets the socket's mode less the umask, which mariadbd changes for a while. */
    if (*fd >= 0 &&
        (fchmod(*fd, 0660) != 0 || bind(*fd, (struct sockaddr *)&address, sizeof(address)) != 0 ||
         listen(*fd, BACKLOG) != 0)) {
        *fd = close_failed(*fd);
    }
    return *fd >= 0 ? LS_OK : ls_error_errno(err, errno, "cannot listen at %.200s", path);
}

static bool await(int fd, short events, int64_t deadline_us)
{
    struct pollfd p = {.fd = fd, .events = events};
    int64_t left_us;

    while ((left_us = deadline_us - ls_clock_us()) > 0) {
        if (poll(&p, 1, left_us < 60000000 ? (int)(left_us / 1000 + 1) : 60000) > 0) {
            return true;
        }
    }
    return false;
}

void ls_unix_answer(int connection, const char *text, size_t size, int64_t timeout_us)
{
    int64_t deadline_us = ls_clock_us() + timeout_us;

    while (size > 0 && await(connection, POLLOUT, deadline_us)) {
        ssize_t sent = send(connection, text, size, MSG_NOSIGNAL);

        if (sent < 0 && errno != EAGAIN && errno != EINTR) {
            break;
        }
        text += sent > 0 ? sent : 0;
        size -= sent > 0 ? (size_t)sent : 0;
    }
    close(connection);
}

static enum ls_rc read_all(int fd, char *text, size_t cap, int64_t deadline_us, const char *path,
                           struct ls_error *err)
{
    for (size_t size = 0; size < cap;) {
        ssize_t got;

        if (!await(fd, POLLIN, deadline_us)) {
            return ls_error_set(err, LS_E_TIMEOUT, "no answer at %.200s", path);
        }
        got = recv(fd, text + size, cap - size, 0);
        if (got == 0) {
            text[size] = '\0';
            return LS_OK;
        }
        if (got < 0 && errno != EAGAIN && errno != EINTR) {
            return ls_error_errno(err, errno, "cannot read from %.200s", path);
        }
        size += got > 0 ? (size_t)got : 0;
    }
    return ls_error_set(err, LS_E_TOOBIG, "the answer at %.200s is too long", path);
}

enum ls_rc ls_unix_fetch(const char *path, size_t cap, int64_t timeout_us, char **text,
                         struct ls_error *err)
{
    return ls_unix_ask(path, "", cap, timeout_us, text, err);
}

enum ls_rc ls_unix_ask(const char *path, const char *request, size_t cap, int64_t timeout_us,
                       char **text, struct ls_error *err)
{
    int fd = dial(path);
    enum ls_rc rc;

    *text = NULL;
    if (fd >= 0 && request[0] != '\0' && send(fd, request, strlen(request), MSG_NOSIGNAL) < 0) {
        fd = close_failed(fd);
    }
    if (fd < 0) {
        bool absent = errno == ENOENT || errno == ECONNREFUSED || errno == ENAMETOOLONG;

        rc = ls_error_errno(err, errno, "cannot connect to %.200s", path);
        return absent ? LS_E_NOTFOUND : rc;
    }
    *text = malloc(cap + 1);
    rc = *text != NULL ? read_all(fd, *text, cap, ls_clock_us() + timeout_us, path, err)
                       : ls_error_set(err, LS_E_NOMEM, "out of memory");
    close(fd);
    if (rc != LS_OK) {
        free(*text);
        *text = NULL;
    }
    return rc;
}

enum ls_rc ls_unix_connect(const char *path, int *connection, struct ls_error *err)
{
    *connection = dial(path);
    return *connection >= 0 ? LS_OK : ls_error_errno(err, errno, "cannot connect to %.200s", path);
}

enum ls_rc ls_unix_pair(int *one, int *other, struct ls_error *err)
{
    int ends[2];

    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
        return ls_error_errno(err, errno, "cannot make a pair of sockets");
    }
    *one = ends[0];
    *other = ends[1];
    return LS_OK;
}

static bool count_moved(ssize_t moved, size_t *count)
{
    *count = moved > 0 ? (size_t)moved : 0;
    return moved > 0 || (moved < 0 && (errno == EAGAIN || errno == EINTR));
}

bool ls_unix_send(int connection, const void *bytes, size_t size, int64_t timeout_us, size_t *count)
{
    (void)await(connection, POLLOUT, ls_clock_us() + timeout_us);
    return count_moved(send(connection, bytes, size, MSG_NOSIGNAL | MSG_DONTWAIT), count);
}

bool ls_unix_receive(int connection, void *bytes, size_t size, int64_t timeout_us, size_t *count)
{
    (void)await(connection, POLLIN, ls_clock_us() + timeout_us);
    return count_moved(recv(connection, bytes, size, MSG_DONTWAIT), count);
}

bool ls_unix_take_request(int connection, char *out, size_t size, int64_t timeout_us)
{
    const int64_t deadline_us = ls_clock_us() + timeout_us;
    struct ucred peer;
    socklen_t peer_size = sizeof(peer);
    size_t used = 0, got = 0;

    if (getsockopt(connection, SOL_SOCKET, SO_PEERCRED, &peer, &peer_size) != 0 ||
        (peer.uid != 0 && peer.uid != geteuid())) {
        return false;
    }
    while (
        used < size && ls_clock_us() < deadline_us &&
        ls_unix_receive(connection, out + used, size - used, deadline_us - ls_clock_us(), &got)) {
        char *end = memchr(out + used, '\n', got);

        if (end != NULL) {
            *end = '\0';
            return true;
        }
        used += got;
    }
    return false;
}
