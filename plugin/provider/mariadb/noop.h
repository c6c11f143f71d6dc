/* Makes a TOI write-set one that takes its GTID, changes nothing and stays out of the binary log.
 */
#ifndef LS_PROVIDER_MARIADB_NOOP_H
#define LS_PROVIDER_MARIADB_NOOP_H

#include <stddef.h>

/* A copy of these binary log events, for free(). It ends before an event that does not fit. */
void *ls_noop_events(const void *events, size_t size, size_t *copy_size);

#endif
