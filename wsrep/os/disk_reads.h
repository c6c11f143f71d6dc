/* Counts what a thread has had to read from a disk. */
#ifndef LS_OS_DISK_READS_H
#define LS_OS_DISK_READS_H

#include <stdint.h>

/* Returns the bytes since this thread began. Those from the page cache do not count. */
uint64_t ls_disk_reads_of_thread(void);

#endif
