/* Preloaded into a server: while its data directory has the file hold_ddl, a thread that renames a
 * file waits, and makes hold_ddl.reached. The file's first line names what is renamed; by default
 * the new grastate.dat, which a DDL statement writes when its turn has come. The server's other
 * threads go on. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define POLL_US 2000

static int is_held(const char *from)
{
    char wanted[256] = "";
    int fd = open("hold_ddl", O_RDONLY | O_CLOEXEC);

    if (fd < 0) {
        return 0;
    }
    ssize_t size = read(fd, wanted, sizeof(wanted) - 1);
    close(fd);
    wanted[strcspn(wanted, "\n")] = '\0';
    return strstr(from, size > 0 ? wanted : "grastate.dat.new") != NULL;
}

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): the C library's are reserved
 */
int rename(const char *from, const char *to)
{
    int (*real)(const char *, const char *) = NULL;
    void *found = dlsym(RTLD_NEXT, "rename");

    memcpy((void *)&real, (const void *)&found, sizeof(real));
    if (is_held(from)) {
        close(open("hold_ddl.reached", O_WRONLY | O_CREAT | O_CLOEXEC, 0644));
        while (access("hold_ddl", F_OK) == 0) {
            usleep(POLL_US);
        }
    }
    return real(from, to);
}
