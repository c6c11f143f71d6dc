/* See early.h. An asynchronous replica reads the binary log at once. With log_bin, only InnoDB's
 * prepare therefore comes early, which is where it syncs. */
#include "plugin/provider/client/early.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/mariadb/server/server.h"
#include "plugin/provider/mariadb/server/session.h"
#include "plugin/provider/node/node.h"

/* A prepared transaction must commit when quorum is lost, or no view could follow it. That is more
 * than sync_binlog=1 allows. InnoDB recovers whatever the binary log then keeps, so a start notices
 * if the cluster has dropped it. */
static bool suits_binlog(const struct ls_provider *p)
{
    return !ls_server_has_binlog() ||
           (ls_innodb_syncs_prepares(&p->innodb) && !ls_session_syncs_binlog());
}

bool ls_early_is_allowed(struct ls_provider *p, uint32_t flags)
{
    return atomic_load(&p->commits_early) && !ls_ws_is_fragment(flags) &&
           (flags & (LS_WS_ISOLATION | LS_WS_CHANGE)) == 0 &&
           !atomic_load(&p->client->causal.any) && ls_server_can_withhold_answer() &&
           suits_binlog(p) && !ls_session_creates_table();
}

void ls_early_hold_binlog(struct ls_provider *p, const struct ls_trx *trx)
{
    struct ls_engine *e = trx->early && ls_server_has_binlog() ? ls_node_use_engine(p) : NULL;

    if (e != NULL) {
        (void)ls_engine_await_committed(e, trx->index); /* answer.c asks again */
        ls_node_drop_engine(p);
    }
}
