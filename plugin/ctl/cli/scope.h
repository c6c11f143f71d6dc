/* Frees a local variable when its scope ends, so that a function can return at its first failure:
 *
 *     LS_AUTO char *path = ls_ctl_format("%s/grastate.dat", dir);
 *
 * Initialise it where it is declared, and never return or store it. The same goes for jansson's
 * json_auto_t, LS_AUTO_BUF in text.h, and LS_AUTO_NODE and LS_AUTO_RESULT in cluster/node.h. */
#ifndef LS_CTL_CLI_SCOPE_H
#define LS_CTL_CLI_SCOPE_H

#include "wsrep/os/file.h"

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

#define LS_AUTO_FD LS_AUTO_BY(ls_scope_close_file) /* initialise it with -1 */

static inline void ls_scope_close_file(const int *fd)
{
    ls_file_close(*fd);
}

/* Returns the failure of a call, which gives the same type as the caller: enum ls_rc or enum
 * ls_ctl_exit. */
#define LS_TRY(call)                                                                               \
    do {                                                                                           \
        typeof(call) ls_try_result = (call);                                                       \
        if (ls_try_result != 0) {                                                                  \
            return ls_try_result;                                                                  \
        }                                                                                          \
    } while (0)

#endif
