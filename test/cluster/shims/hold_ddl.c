/* Preloaded into a server: while its data directory has the file hold_ddl, a thread that renames
 * the file that its first line names waits, and makes hold_ddl.reached. If that line is empty, a
 * thread waits that writes grastate.dat, as a DDL statement does when its turn has come. The
 * server's other threads go on. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#define POLL_US 2000

#define SAVED_STATE "# GALERA saved state"

/* renamed: NULL for grastate.dat. */
static void hold(const char *renamed)
{
    char wanted[256] = "";
    int fd = open("hold_ddl", O_RDONLY | O_CLOEXEC);

    if (fd < 0) {
        return;
    }
    ssize_t size = read(fd, wanted, sizeof(wanted) - 1);
    close(fd);
    wanted[strcspn(wanted, "\n")] = '\0';
    if (size > 0 ? renamed != NULL && strstr(renamed, wanted) != NULL : renamed == NULL) {
        close(open("hold_ddl.reached", O_WRONLY | O_CREAT | O_CLOEXEC, 0644));
        while (access("hold_ddl", F_OK) == 0) {
            usleep(POLL_US);
        }
    }
}

/* NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): the C library's are reserved */
int rename(const char *from, const char *to)
{
    int (*real)(const char *, const char *) = NULL;
    void *found = dlsym(RTLD_NEXT, "rename");

    memcpy((void *)&real, (const void *)&found, sizeof(real));
    hold(from);
    return real(from, to);
}

ssize_t pwritev(int fd, const struct iovec *pieces, int count, off_t offset)
{
    if (count > 0 && pieces[0].iov_len >= strlen(SAVED_STATE) &&
        memcmp(pieces[0].iov_base, SAVED_STATE, strlen(SAVED_STATE)) == 0) {
        hold(NULL);
    }
    return pwritev2(fd, pieces, count, offset, 0);
}
/* NOLINTEND(readability-inconsistent-declaration-parameter-name) */
