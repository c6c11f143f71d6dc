/* Preloaded into all processes of a host: while the file /run/slow_alter exists, an ALTER TABLE in
 * the database `day` waits before it writes the new definition. That stands for a slower disk. */
#define _GNU_SOURCE
#include <linux/fcntl.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define POLL_US 50000

int open(const char *path, int flags, unsigned mode);
int open64(const char *path, int flags, unsigned mode);

int open(const char *path, int flags, unsigned mode)
{
    while ((flags & O_CREAT) != 0 && strstr(path, "/day/#sql-alter") != NULL &&
           strstr(path, ".frm") != NULL && access("/run/slow_alter", F_OK) == 0) {
        usleep(POLL_US);
    }
    return (int)syscall(SYS_openat, AT_FDCWD, path, flags, mode);
}

int open64(const char *path, int flags, unsigned mode)
{
    return open(path, flags, mode);
}
