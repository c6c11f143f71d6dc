/* See alloc.h. */
#include "wsrep/base/alloc.h"

#include "wsrep/base/logger.h"

#include <stdlib.h>
#include <string.h>

static void *or_abort(void *block, size_t count, size_t size)
{
    if (block == NULL) {
        ls_logger_write(LS_LOGGER_FATAL, "Out of memory: cannot allocate %zu times %zu bytes",
                        count, size);
        abort();
    }
    return block;
}

/* The C library may return NULL for no bytes. */
static size_t at_least_one(size_t n)
{
    return n > 0 ? n : 1;
}

void *ls_alloc(size_t size)
{
    return ls_alloc_array(1, size);
}

void *ls_alloc_array(size_t count, size_t size)
{
    return or_abort(calloc(at_least_one(count), at_least_one(size)), count, size);
}

void *ls_alloc_raw(size_t size)
{
    return or_abort(malloc(at_least_one(size)), 1, size);
}

void *ls_resize(void *block, size_t size)
{
    return ls_resize_array(block, 1, size);
}

void *ls_resize_array(void *array, size_t count, size_t size)
{
    return or_abort(reallocarray(array, at_least_one(count), at_least_one(size)), count, size);
}

char *ls_strdup(const char *text)
{
    return or_abort(strdup(text), 1, strlen(text) + 1);
}
