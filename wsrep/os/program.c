/* Walks the program's ELF segments. */
#include "wsrep/os/program.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/hash.h"

#include <dlfcn.h>
#include <link.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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

/* ---- the build ID ---- */

/* Reads the ELF notes in memory, because an update may have replaced the file. */

static size_t round_up(size_t size, size_t unit)
{
    return (size + unit - 1) / unit * unit;
}

static void read_notes(const unsigned char *notes, size_t size, size_t unit, char *out)
{
    ElfW(Nhdr) note;

    for (size_t at = 0; at + sizeof(note) <= size;) {
        memcpy(&note, notes + at, sizeof(note));
        const size_t name = at + sizeof(note), value = round_up(name + note.n_namesz, unit);

        at = round_up(value + note.n_descsz, unit);
        if (at > size || note.n_type != NT_GNU_BUILD_ID || note.n_namesz != sizeof(ELF_NOTE_GNU) ||
            memcmp(notes + name, ELF_NOTE_GNU, sizeof(ELF_NOTE_GNU)) != 0) {
            continue;
        }
        for (size_t i = 0; i < note.n_descsz && i < LS_BUILD_ID_SIZE / 2; i++) {
            snprintf(out + 2 * i, 3, "%02x", notes[value + i]);
        }
    }
}

/* The program is the first object, so this ends the iteration. */
static int read_program(struct dl_phdr_info *info, size_t size, void *out)
{
    for (size_t i = 0; i < info->dlpi_phnum; i++) {
        const ElfW(Phdr) *part = &info->dlpi_phdr[i];

        if (part->p_type == PT_NOTE) {
            /* NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives addresses as numbers */
            const void *notes = (const void *)(info->dlpi_addr + part->p_vaddr);

            read_notes(notes, part->p_memsz, part->p_align == 8 ? 8 : 4, out);
        }
    }
    return 1;
}

void ls_build_id_read(char out[LS_BUILD_ID_SIZE])
{
    out[0] = '\0';
    (void)dl_iterate_phdr(read_program, out);
}

/* ---- shared libraries ---- */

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
