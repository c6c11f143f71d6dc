/* The protection of memory pages. */
#ifndef LS_OS_PROTECTION_H
#define LS_OS_PROTECTION_H

#include <stdbool.h>

/* Makes the page of data with this address writable for good, such as one that the loader has made
 * read-only. False: the system forbids it. */
bool ls_protection_allow_writes(void *address);

#endif
