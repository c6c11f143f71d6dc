/* The allocator for memory that the program cannot do without. It never returns NULL, also for a
 * size of 0: it logs the size and aborts. free() releases what it returns.
 *
 * A size that a peer, a disk or a user has chosen is checked against its limit first. Where a
 * failure has a way out, as for a large write-set, call malloc() and return an error. */
#ifndef LS_BASE_ALLOC_H
#define LS_BASE_ALLOC_H

#include <stddef.h>

#define LS_NEVER_NULL __attribute__((returns_nonnull, warn_unused_result))

void *ls_alloc(size_t size) LS_NEVER_NULL;                     /* zeroed */
void *ls_alloc_array(size_t count, size_t size) LS_NEVER_NULL; /* zeroed */
void *ls_alloc_raw(size_t size) LS_NEVER_NULL;                 /* not zeroed */

/* As realloc() and reallocarray(): the added bytes are not zeroed. */
void *ls_resize(void *block, size_t size) LS_NEVER_NULL;
void *ls_resize_array(void *array, size_t count, size_t size) LS_NEVER_NULL;

char *ls_strdup(const char *text) LS_NEVER_NULL;

#endif
