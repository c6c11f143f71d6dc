/* See disk_reads.h. */
#include "wsrep/os/disk_reads.h"

#include <sys/resource.h>

#define BLOCK_BYTES 512

uint64_t ls_disk_reads_of_thread(void)
{
    struct rusage used;

    return getrusage(RUSAGE_THREAD, &used) == 0 ? (uint64_t)used.ru_inblock * BLOCK_BYTES : 0;
}
