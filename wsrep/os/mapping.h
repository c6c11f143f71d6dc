/* Handles the faults in our own mappings. Any other fault goes to the handler that was installed
 * before.
 *
 * Touching a page beyond the end of a file that was shortened, or one that the disk fails to
 * return, raises SIGBUS. In a guarded mapping such a page reads as zeros from then on, which the
 * reader's checksums find. In a served mapping its owner provides the page. */
#ifndef LS_OS_MAPPING_H
#define LS_OS_MAPPING_H

#include <stddef.h>

struct iovec;

enum ls_fault {
    LS_FAULT_OF_FILE,   /* SIGBUS */
    LS_FAULT_OF_ACCESS, /* SIGSEGV */
    LS_FAULT_KINDS
};

/* Makes the byte at this offset accessible. It runs in the signal handler of the faulting thread.
 */
typedef void ls_fault_server(void *ctx, size_t offset);

/* Guards a mapping of a file. Returns false if there is no memory. */
bool ls_mapping_guard(const void *map, size_t size);
/* Passes the faults of this kind in a mapping to `serve`. Returns false if there is no memory. */
bool ls_mapping_serve(const void *map, size_t size, enum ls_fault kind, ls_fault_server *serve,
                      void *ctx);
/* Stops handling the faults of a mapping. Call it before the mapping is removed. With the last one
 * of its kind, the former handler is back. */
void ls_mapping_release(const void *map);

/* Whether the address lies in a mapping of the kind LS_FAULT_OF_ACCESS, which the kernel cannot
 * read for a system call. */
bool ls_mapping_is_paged(const void *address);
/* Brings in the first pages of these buffers if a system call has failed with EFAULT, which the
 * kernel returns in place of a signal. Returns true if they are in a served mapping, so repeat the
 * call. */
bool ls_mapping_bring_in(const struct iovec *buffers, size_t count, bool for_writing);

#endif
