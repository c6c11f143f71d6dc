/* Memory straight from the kernel, which gets it back at once.
 *
 * For a large buffer that is needed briefly. Once free() has had a block of up to 32 MiB, glibc
 * takes blocks of that size from its heap, and keeps their pages. A buffer that is larger than any
 * ordinary segment of the log is spilled (spill.h). */
#ifndef LS_OS_PAGES_H
#define LS_OS_PAGES_H

#include <stddef.h>
#include <stdint.h>

struct ls_pages {
    uint8_t *at; /* NULL: no memory */
    size_t size;
};

/* Allocates `size` bytes, which must be more than 0. */
struct ls_pages ls_pages_alloc(size_t size);
/* Returns the pages to the kernel. pages->at may be NULL, and is NULL afterwards. */
void ls_pages_free(struct ls_pages *pages);

#endif
