/* See libraries.h. */
#include "wsrep/os/libraries.h"

#include "wsrep/base/alloc.h"

#include <dlfcn.h>
#include <link.h>
#include <stdlib.h>

struct paths {
    char **at;
    size_t count;
};

/* It runs under the loader's lock, so nothing may be opened here. */
static int note_path(struct dl_phdr_info *info, size_t size, void *arg)
{
    struct paths *all = arg;

    (void)size;
    if (info->dlpi_name != NULL && info->dlpi_name[0] != '\0') {
        all->at = ls_resize_array((void *)all->at, all->count + 1, sizeof(*all->at));
        all->at[all->count++] = ls_strdup(info->dlpi_name);
    }
    return 0;
}

void ls_libraries_each_with(const char *symbol, ls_library_symbol_fn *fn, void *ctx)
{
    struct paths all = {};

    (void)dl_iterate_phdr(note_path, &all);
    for (size_t i = 0; i < all.count; i++) {
        void *library = dlopen(all.at[i], RTLD_LAZY | RTLD_NOLOAD);
        const void *address = library != NULL ? dlsym(library, symbol) : NULL;

        if (address != NULL) {
            fn(ctx, address);
        }
        if (library != NULL) {
            dlclose(library);
        }
        free(all.at[i]);
    }
    free((void *)all.at);
}
