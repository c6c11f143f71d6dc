/* Returns at the first failure, from a function whose locals the scope frees (cli/scope.h). */
#ifndef LS_CTL_ARCHIVE_BUCKET_TRY_H
#define LS_CTL_ARCHIVE_BUCKET_TRY_H

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cluster/node.h"
#include "wsrep/os/file.h"

#define LS_TRY(call)                                                                               \
    do {                                                                                           \
        enum ls_rc ls_try_rc = (call);                                                             \
        if (ls_try_rc != LS_OK) {                                                                  \
            return ls_try_rc;                                                                      \
        }                                                                                          \
    } while (0)

#define LS_AUTO_FD LS_AUTO_BY(ls_scope_close_file) /* initialise it with -1 */

static inline void ls_scope_close_file(const int *fd)
{
    ls_file_close(*fd);
}

static inline enum ls_rc ls_check_interrupt(struct ls_error *err)
{
    return ls_ctl_interrupted() ? ls_error_set(err, LS_E_INTERRUPTED, "interrupted") : LS_OK;
}

static inline enum ls_rc ls_check_query(bool done, const struct ls_ctl_node *n,
                                        struct ls_error *err)
{
    return done ? LS_OK : ls_error_set(err, LS_E_IO, "%.400s", n->error);
}

#endif
