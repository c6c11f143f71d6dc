/* Walks the program's ELF segments. */
#include "wsrep/os/program.h"

#include <link.h>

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
