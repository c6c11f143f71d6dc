/* See early.h. Nothing is early with log_bin, because an asynchronous replica reads the binary log
 * at once. */
#include "plugin/provider/client/early.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/mariadb/server/server.h"
#include "plugin/provider/mariadb/server/session.h"
#include "plugin/provider/node/node.h"

bool ls_early_is_allowed(struct ls_provider *p, uint32_t flags)
{
    return atomic_load(&p->commits_early) && !ls_ws_is_fragment(flags) &&
           (flags & (LS_WS_ISOLATION | LS_WS_CHANGE)) == 0 &&
           !atomic_load(&p->client->causal.any) && ls_server_can_withhold_answer() &&
           !ls_server_has_binlog() && !ls_session_creates_table();
}
