/* Closes a file when its variable's scope ends, as LS_AUTO frees memory (wsrep/base/scope.h). The
 * same rules hold for it, for jansson's json_auto_t, for LS_AUTO_BUF in text.h, and for
 * LS_AUTO_NODE and LS_AUTO_RESULT in cluster/node.h. */
#ifndef LS_CTL_CLI_SCOPE_H
#define LS_CTL_CLI_SCOPE_H

#include "wsrep/base/scope.h"
#include "wsrep/os/file.h"

#define LS_AUTO_FD LS_AUTO_BY(ls_scope_close_file) /* initialise it with -1 */

static inline void ls_scope_close_file(const int *fd)
{
    ls_file_close(*fd);
}

#endif
