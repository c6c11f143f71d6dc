/* See protection.h. */
#include "wsrep/os/protection.h"

#include <link.h>
#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

ptrdiff_t (*const ls_imported_pwrite)(int, const void *, size_t, int64_t) = pwrite64;

static size_t page_size(void)
{
    return (size_t)sysconf(_SC_PAGESIZE);
}

/* The main program comes first. The loader leaves a last, partial page writable. */
static int find_protected(struct dl_phdr_info *object, size_t size, void *out)
{
    for (size_t i = 0; i < object->dlpi_phnum; i++) {
        const uintptr_t start = object->dlpi_addr + object->dlpi_phdr[i].p_vaddr;
        const uintptr_t end = (start + object->dlpi_phdr[i].p_memsz) / page_size() * page_size();

        if (object->dlpi_phdr[i].p_type == PT_GNU_RELRO && end > start &&
            start % sizeof(void *) == 0) {
            *(struct ls_protected *)out = (struct ls_protected){(const void *)start, end - start};
        }
    }
    return 1;
}

struct ls_protected ls_protection_of_program(void)
{
    struct ls_protected found = {};

    (void)dl_iterate_phdr(find_protected, &found);
    return found;
}

static int has_code_at(struct dl_phdr_info *object, size_t size, void *address)
{
    for (size_t i = 0; i < object->dlpi_phnum; i++) {
        const uintptr_t start = object->dlpi_addr + object->dlpi_phdr[i].p_vaddr;

        if (object->dlpi_phdr[i].p_type == PT_LOAD && (object->dlpi_phdr[i].p_flags & PF_X) != 0 &&
            (uintptr_t)address - start < object->dlpi_phdr[i].p_memsz) {
            return 1;
        }
    }
    return 0;
}

bool ls_protection_is_code(const void *address)
{
    return address != NULL && dl_iterate_phdr(has_code_at, (void *)address) != 0;
}

static bool protect(void *address, int access)
{
    return mprotect((char *)address - (uintptr_t)address % page_size(), page_size(), access) == 0;
}

bool ls_protection_allow_writes(void *address)
{
    return protect(address, PROT_READ | PROT_WRITE);
}

void ls_protection_forbid_writes(void *address)
{
    (void)protect(address, PROT_READ);
}
