/* See argv.h. */
#include "plugin/ctl/host/argv.h"

#include "wsrep/base/alloc.h"

#include <stdlib.h>

void ls_argv_add(struct ls_argv *a, const char *fmt, ...)
{
    struct ls_ctl_buf word = {};
    va_list args;

    va_start(args, fmt);
    ls_ctl_buf_vadd(&word, fmt, args);
    va_end(args);
    a->items = ls_resize_array(a->items, a->count + 2, sizeof(*a->items));
    a->items[a->count++] = word.text;
    a->items[a->count] = NULL;
}

void ls_argv_add_all(struct ls_argv *a, const char *const *words)
{
    for (; *words != NULL; words++) {
        ls_argv_add(a, "%s", *words);
    }
}

void ls_argv_free(struct ls_argv *a)
{
    while (a->count > 0) {
        free((void *)(uintptr_t)a->items[--a->count]);
    }
    free(a->items);
    a->items = NULL;
}
