/* See voted_down.h. */
#include "plugin/provider/client/voted_down.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/node/node.h"

void ls_voted_down_refuse_ok(struct ls_provider *p, bool was_voted_down)
{
    if (was_voted_down) {
        (void)ls_server_fail_statement("The other nodes could not apply this commit, and have "
                                       "voted it down. This node leaves the cluster");
    } else if (atomic_load_explicit(&p->state.inconsistent, memory_order_relaxed)) {
        (void)ls_server_fail_statement("This node has left the cluster, which may have voted this "
                                       "commit down. Check its outcome on another node");
    }
}
