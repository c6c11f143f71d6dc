/* Reads the running program in memory, because an update may have replaced its file. */
#ifndef LS_WSREP_OS_PROGRAM_H
#define LS_WSREP_OS_PROGRAM_H

#include <stddef.h>

typedef void ls_program_part_fn(void *ctx, const char *bytes, size_t size);

/* Calls fn for each segment that is loaded read-only. Those have the program's constant texts. */
void ls_program_each_constant_part(ls_program_part_fn *fn, void *ctx);

#endif
