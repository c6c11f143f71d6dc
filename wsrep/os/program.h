/* Reads the running program in memory, because an update may have replaced its file. It also reads
 * the build ID, and looks into the shared libraries that the process has loaded. */
#ifndef LS_WSREP_OS_PROGRAM_H
#define LS_WSREP_OS_PROGRAM_H

#include <limits.h>
#include <stddef.h>
#include <stdint.h>

typedef void ls_program_part_fn(void *ctx, const char *bytes, size_t size);

/* Calls fn for each segment that is loaded read-only. Those have the program's constant texts. */
void ls_program_each_constant_part(ls_program_part_fn *fn, void *ctx);

/* Returns a hash of the code and the constants of the program, and of the library that has this
 * function. It is the same in each run of these two files. */
uint64_t ls_program_hash(void);

/* Whether this address lies in that library. */
bool ls_program_is_own(const void *address);
/* Writes the absolute path of that library's file. False: it has none now. */
bool ls_program_own_library(char out[PATH_MAX]);

/* ---- the build ID ---- */

#define LS_BUILD_ID_SIZE 65

/* Writes the linker's build ID in hex, as `readelf -n` prints it; "" if the program has none. */
void ls_build_id_read(char out[LS_BUILD_ID_SIZE]);

/* ---- shared libraries ---- */

typedef void ls_library_symbol_fn(void *ctx, const void *address);

/* Calls fn for each library that exports the symbol. The library stays loaded during that call. */
void ls_libraries_each_with(const char *symbol, ls_library_symbol_fn *fn, void *ctx);

#endif
