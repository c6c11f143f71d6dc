/* Blocks like those of malloc(), of which the large ones live in a file without a name.
 *
 * Every buffer that grows with a write-set comes from here. The server and our own readers need a
 * write-set at one address, so the file is mapped: directly, or through paged.h if it must be
 * encrypted. The file ends with its block or with the process.
 *
 * Pass such a block to the kernel only through file.h and tcp.h, which bring its pages in. */
#ifndef LS_OS_SPILL_H
#define LS_OS_SPILL_H

#include "wsrep/base/error.h"

#include <stddef.h>

/* A block up to this size is on the heap. */
#define LS_SPILL_BYTES ((size_t)4 << 20)
/* The files leave so much of their disk free, which is more than a node needs to stay a member. */
#define LS_SPILL_MARGIN_BYTES ((size_t)128 << 20)
/* Without disk space, ls_spill_reserve() still puts a block up to this size on the heap. */
#define LS_SPILL_HEAP_BYTES ((size_t)32 << 20)

enum ls_spill_use {
    LS_SPILL_TRANSIENT,
    LS_SPILL_FOR_LOG, /* it is written to the same disk next, so its size stays free there too */
};

/* Sets where this process creates the files from now on. Until then all blocks are on the heap. */
void ls_spill_set_place(const char *dir, bool encrypted);

/* Resizes a block as realloc() does. The block may be NULL, or from malloc(). It is for work that
 * cannot be refused, and so takes the heap if the disk has no space. */
void *ls_spill_resize(void *block, size_t size, enum ls_spill_use use);
/* Allocates a transient block, as malloc() does. */
void *ls_spill_alloc(size_t size);
/* Resizes *block for work that can be refused. Returns LS_E_NOSPC if it gets no file. After a
 * failure *block is unchanged. */
enum ls_rc ls_spill_reserve(void **block, size_t size, enum ls_spill_use use);
/* Frees a block from here or from malloc(), as free() does. */
void ls_spill_free(void *block);
bool ls_spill_is_in_file(const void *block);

/* Returns the capacity that follows this one in a growing buffer. Disk space is taken in small
 * steps. */
static inline size_t ls_spill_next_capacity(size_t capacity)
{
    return capacity + (capacity / 2 < LS_SPILL_BYTES ? capacity / 2 : LS_SPILL_BYTES);
}

#endif
