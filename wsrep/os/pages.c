/* Anonymous mappings. The address sanitizer checks the bounds only of what malloc() gives. */
#include "wsrep/os/pages.h"

#include <stdlib.h>
#include <sys/mman.h>

struct ls_pages ls_pages_alloc(size_t size)
{
#ifdef __SANITIZE_ADDRESS__
    return (struct ls_pages){calloc(1, size), size};
#else
    void *at = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

    return (struct ls_pages){at != MAP_FAILED ? at : NULL, size};
#endif
}

void ls_pages_free(struct ls_pages *pages)
{
#ifdef __SANITIZE_ADDRESS__
    free(pages->at);
#else
    if (pages->at != NULL) {
        (void)munmap(pages->at, pages->size);
    }
#endif
    pages->at = NULL;
}
