/* Walks the program's ELF segments. */
#include "wsrep/os/program.h"

#include "wsrep/base/hash.h"

#include <dlfcn.h>
#include <link.h>
#include <stdlib.h>

struct walk {
    ls_program_part_fn *fn;
    void *ctx;
};

/* The program is the first object, so this ends the iteration. */
static int visit_program(struct dl_phdr_info *info, size_t size, void *arg)
{
    const struct walk *w = arg;

    for (size_t i = 0; i < info->dlpi_phnum; i++) {
        const ElfW(Phdr) *part = &info->dlpi_phdr[i];

        if (part->p_type == PT_LOAD && (part->p_flags & (PF_R | PF_W)) == PF_R) {
            /* NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives addresses as numbers */
            w->fn(w->ctx, (const char *)(info->dlpi_addr + part->p_vaddr), part->p_memsz);
        }
    }
    return 1;
}

void ls_program_each_constant_part(ls_program_part_fn *fn, void *ctx)
{
    (void)dl_iterate_phdr(visit_program, &(struct walk){fn, ctx});
}

static Dl_info own_library(void)
{
    static const char anchor;
    Dl_info info = {};

    (void)dladdr(&anchor, &info);
    return info;
}

struct hashing {
    uint64_t hash;
    size_t objects;
};

static int hash_object(struct dl_phdr_info *info, size_t size, void *arg)
{
    struct hashing *h = arg;
    const bool counts = h->objects++ == 0 || ls_program_is_own(info->dlpi_phdr);

    for (size_t i = 0; counts && i < info->dlpi_phnum; i++) {
        const ElfW(Phdr) *part = &info->dlpi_phdr[i];

        if (part->p_type == PT_LOAD && (part->p_flags & (PF_R | PF_W)) == PF_R) {
            /* NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives addresses as numbers */
            h->hash = ls_hash64_seeded((const void *)(info->dlpi_addr + part->p_vaddr),
                                       part->p_filesz, h->hash);
        }
    }
    return 0;
}

uint64_t ls_program_hash(void)
{
    struct hashing h = {};

    (void)dl_iterate_phdr(hash_object, &h);
    return h.hash;
}

bool ls_program_is_own(const void *address)
{
    Dl_info info;

    return dladdr(address, &info) != 0 && info.dli_fbase == own_library().dli_fbase;
}

bool ls_program_own_library(char out[PATH_MAX])
{
    const char *name = own_library().dli_fname;

    return name != NULL && realpath(name, out) != NULL;
}
