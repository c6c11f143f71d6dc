/* Frees a local variable when its scope ends, so that a function can return at its first failure:
 *
 *     LS_AUTO char *name = strdup(text);
 *
 * Initialise it where it is declared, and never return or store it. */
#ifndef LS_BASE_SCOPE_H
#define LS_BASE_SCOPE_H

#include <stdlib.h>
#include <string.h>

#define LS_AUTO_BY(function) __attribute__((cleanup(function)))
#define LS_AUTO LS_AUTO_BY(ls_scope_free)

/* variable is the address of a pointer to any type. */
static inline void ls_scope_free(const void *variable)
{
    void *memory;

    memcpy(&memory, variable, sizeof(memory));
    free(memory);
}

#endif
