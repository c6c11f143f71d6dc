/* Memory and locks that belong to the program which has loaded this library. */
#ifndef LS_OS_FOREIGN_H
#define LS_OS_FOREIGN_H

#include <stddef.h>

/* Copies up to `size` bytes from an address that may be invalid, and zeroes the rest of `out`.
 * Returns how many were readable. It takes several system calls. */
size_t ls_foreign_peek(const void *address, void *out, size_t size);

/* Takes a POSIX read-write lock for writing. Returns false if this thread holds it already. */
bool ls_foreign_lock(void *lock);
void ls_foreign_unlock(void *lock);
/* Whether the C library detects that a thread already holds the lock. If not, ls_foreign_lock()
 * would wait for ever in that case. */
bool ls_foreign_lock_knows_owner(void);

#endif
