/* Estimates how much of a data directory an SST copies. Directories outside of it, such as
 * innodb_data_home_dir, are not counted. */
#ifndef LS_TRANSPORT_DATA_SIZE_H
#define LS_TRANSPORT_DATA_SIZE_H

#include <stdint.h>

/* On the donor: the bytes that this method sends. */
uint64_t ls_data_size_to_send(const char *dir, const char *method);
/* On the joiner: the bytes in the files that were written since this wall-clock time. */
uint64_t ls_data_size_received(const char *dir, int64_t since_ms);

#endif
