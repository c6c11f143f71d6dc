/* Preloaded into mariadbd: while the file `slow` is in the data directory, each pwrite() begins
 * 20 ms late, as if its thread had been descheduled. It changes no byte. */
#include <sys/syscall.h>
#include <unistd.h>

#define DELAY_US 20000

ssize_t pwrite64(int fd, const void *buf, size_t n, off64_t offset)
{
    if (access("slow", F_OK) == 0) {
        usleep(DELAY_US);
    }
    return syscall(SYS_pwrite64, fd, buf, n, offset);
}
