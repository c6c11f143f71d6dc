/* Flags the events of a transaction whose session has sql_log_bin=0, so that its own node does not
 * log it when it applies it after a crash. The flag is an obsolete flag of the first event, which
 * servers and earlier releases ignore. The events must have no checksums. */
#ifndef LS_BINLOG_UNLOGGED_H
#define LS_BINLOG_UNLOGGED_H

#include <stddef.h>

/* Sets the flag, unless there is no event. */
void ls_unlogged_set_flag(void *events, size_t size);
/* Whether these events, which may be any bytes, have the flag. */
bool ls_unlogged_has_flag(const void *events, size_t size);

#endif
