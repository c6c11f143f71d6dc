/* Enters namespaces, as root or through a user namespace; see namespace.h. */
#include "test/unit/namespace.h"

#include <fcntl.h>
#include <net/if.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

static bool write_setting(const char *path, const char *text)
{
    int fd = open(path, O_WRONLY | O_CLOEXEC);

    if (fd < 0) {
        return false;
    }
    bool written = write(fd, text, strlen(text)) == (ssize_t)strlen(text);
    close(fd);
    return written;
}

bool namespace_enter(int kind)
{
    char user[32], group[32];

    if (unshare(kind) == 0) {
        return true;
    }
    /* Unless its ids are mapped, the process can create no file on a disk that it mounts. */
    snprintf(user, sizeof(user), "%u %u 1", geteuid(), geteuid());
    snprintf(group, sizeof(group), "%u %u 1", getegid(), getegid());
    return unshare(CLONE_NEWUSER | kind) == 0 && write_setting("/proc/self/setgroups", "deny") &&
           write_setting("/proc/self/uid_map", user) && write_setting("/proc/self/gid_map", group);
}

int namespace_enter_network(void **state)
{
    struct ifreq loopback = {.ifr_name = "lo", .ifr_flags = IFF_UP};

    if (!namespace_enter(CLONE_NEWNET)) {
        perror("a network namespace needs root or user namespaces");
        return -1;
    }
    int fd = socket(AF_INET, SOCK_DGRAM, 0);
    if (fd < 0) {
        return -1;
    }
    int rc = ioctl(fd, SIOCSIFFLAGS, &loopback);
    close(fd);
    return rc;
}
