/* Looks into the shared libraries that this process has loaded. */
#ifndef LS_OS_LIBRARIES_H
#define LS_OS_LIBRARIES_H

typedef void ls_library_symbol_fn(void *ctx, const void *address);

/* Calls fn for each library that exports the symbol. The library stays loaded during that call. */
void ls_libraries_each_with(const char *symbol, ls_library_symbol_fn *fn, void *ctx);

#endif
