/* See protection.h. */
#include "wsrep/os/protection.h"

#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

bool ls_protection_allow_writes(void *address)
{
    const size_t size = (size_t)sysconf(_SC_PAGESIZE);

    return mprotect((char *)address - (uintptr_t)address % size, size, PROT_READ | PROT_WRITE) == 0;
}
