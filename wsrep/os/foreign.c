/* Lets the kernel read uncertain memory: a write to a pipe fails where a load would crash. */
#include "wsrep/os/foreign.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define BLOCK 4096 /* divides every page size, and fits every pipe */

size_t ls_foreign_peek(const void *address, void *out, size_t size)
{
    size_t done = 0;
    int ends[2];

    memset(out, 0, size);
    if ((uintptr_t)address < BLOCK || pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) {
        return 0;
    }
    while (done < size) {
        const uintptr_t at = (uintptr_t)address + done;
        const size_t in_block = BLOCK - at % BLOCK;
        const size_t len = in_block < size - done ? in_block : size - done;

        /* Not write(): a sanitizer takes its place, and would look at that address itself. */
        if (syscall(SYS_write, ends[1], at, len) != (long)len ||
            read(ends[0], (char *)out + done, len) != (ssize_t)len) {
            break;
        }
        done += len;
    }
    close(ends[0]);
    close(ends[1]);
    return done;
}

bool ls_foreign_lock(void *lock)
{
    return pthread_rwlock_wrlock(lock) == 0;
}

void ls_foreign_unlock(void *lock)
{
    pthread_rwlock_unlock(lock);
}

bool ls_foreign_lock_knows_owner(void)
{
    pthread_rwlock_t lock = PTHREAD_RWLOCK_INITIALIZER;
    const struct timespec long_ago = {};

    if (pthread_rwlock_wrlock(&lock) != 0) {
        return false;
    }
    const bool knows = pthread_rwlock_timedwrlock(&lock, &long_ago) == EDEADLK;
    pthread_rwlock_unlock(&lock);
    return knows;
}
