/* Anonymous mappings. The address sanitizer checks the bounds only of what malloc() gives. */
#include "wsrep/os/pages.h"

#include "wsrep/os/spill.h"

#include <stdlib.h>
#include <sys/mman.h>

#ifdef __SANITIZE_ADDRESS__
#define MAPPED_BYTES_MAX ((size_t)0)
#else
#define MAPPED_BYTES_MAX ((size_t)40 << 20)
#endif

struct ls_pages ls_pages_alloc(size_t size)
{
    if (size > MAPPED_BYTES_MAX) {
        return (struct ls_pages){ls_spill_alloc(size), size};
    }
    void *at = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

    return (struct ls_pages){at != MAP_FAILED ? at : NULL, size};
}

void ls_pages_free(struct ls_pages *pages)
{
    if (pages->size > MAPPED_BYTES_MAX) {
        ls_spill_free(pages->at);
    } else if (pages->at != NULL) {
        (void)munmap(pages->at, pages->size);
    }
    pages->at = NULL;
}
