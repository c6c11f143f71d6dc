/* Keeps the process alive when a mapped file cannot be read.
 *
 * Touching a page beyond the end of a file that was shortened, or one that the disk fails to
 * return, raises SIGBUS. In a guarded mapping such a page reads as zeros from then on, which the
 * reader's checksums find. Any other SIGBUS goes to the handler that was installed before. */
#ifndef LS_OS_MAPPING_H
#define LS_OS_MAPPING_H

#include <stdbool.h>
#include <stddef.h>

/* False: no memory. */
bool ls_mapping_guard(const void *map, size_t size);
/* Before the mapping is removed. With the last one, the former handler is back. */
void ls_mapping_release(const void *map);

#endif
