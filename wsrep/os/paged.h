/* Memory that is paged to an encrypted file, for spill.h.
 *
 * The kernel would write a mapped file in clear. So only a few chunks are in memory, and the others
 * are inaccessible. Touching one raises SIGSEGV, whose handler decrypts it and drops the oldest.
 * Any number of threads may use the memory. Its key is random, and is never stored. */
#ifndef LS_OS_PAGED_H
#define LS_OS_PAGED_H

#include <stddef.h>

#define LS_PAGED_CHUNK_BYTES ((size_t)256 << 10)
#define LS_PAGED_RESIDENT_CHUNKS 32

struct ls_paged;

/* Creates `span` bytes of memory that are paged to this file. The span is a multiple of the chunk,
 * and the descriptor stays the caller's. Returns NULL if there is no memory. */
struct ls_paged *ls_paged_create(int fd, size_t span);
void *ls_paged_address(const struct ls_paged *p);
void ls_paged_destroy(struct ls_paged *p);

/* Logs that a part of a write-set cannot be brought back from its file, and aborts the process. */
[[noreturn]] void ls_paged_abort(void);

#endif
