/* Frees a local variable when its scope ends, so that a function can return at its first failure:
 *
 *     LS_AUTO char *path = ls_ctl_format("%s/grastate.dat", dir);
 *
 * Initialise it where it is declared, and never return or store it. The same goes for jansson's
 * json_auto_t, LS_AUTO_BUF in text.h, and LS_AUTO_NODE and LS_AUTO_RESULT in cluster/node.h. */
#ifndef LS_CTL_CLI_SCOPE_H
#define LS_CTL_CLI_SCOPE_H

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
