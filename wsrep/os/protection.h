/* The protection of memory pages. */
#ifndef LS_OS_PROTECTION_H
#define LS_OS_PROTECTION_H

#include <stddef.h>
#include <stdint.h>

struct ls_protected {
    const void *start; /* NULL: there is none */
    size_t size;
};

/* Returns the part of the main program that the loader has made read-only after it filled in
 * addresses. If the program is linked with -z now, those of the functions that it imports are
 * there. */
struct ls_protected ls_protection_of_program(void);
/* The address of pwrite64, as it stands there. */
extern ptrdiff_t (*const ls_imported_pwrite)(int fd, const void *buf, size_t size, int64_t offset);

/* Whether the address is in the executable part of the program or of a library. */
bool ls_protection_is_code(const void *address);

/* Makes the page of data with this address writable, such as one that the loader has made
 * read-only. False: the system forbids it. */
bool ls_protection_allow_writes(void *address);
/* Makes such a page read-only again, if the system permits it. */
void ls_protection_forbid_writes(void *address);

#endif
