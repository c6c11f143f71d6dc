/* The server copies a write-set that meets an error to a file GRA_*.log, always in clear. A node
 * that encrypts its write-set log must not keep that file. */
#ifndef LS_PROVIDER_APPLY_FAILURE_COPY_H
#define LS_PROVIDER_APPLY_FAILURE_COPY_H

#include <stdint.h>

struct ls_provider;

/* Call it only after an error, since it lists the data directory, and without the provider's lock.
 */
void ls_failure_copy_remove(struct ls_provider *p, int64_t seqno);
/* Removes the copy on any node, because its events are not those of that seqno. */
void ls_failure_copy_discard(struct ls_provider *p, int64_t seqno);

#endif
