/* Switches wsrep_ready while the server has left it to the provider. */
#include "plugin/provider/mariadb/ready.h"

#include "plugin/provider/mariadb/server.h"

#include "wsrep/base/logger.h"

void ls_ready_init(struct ls_ready *r)
{
    *r = (struct ls_ready){0};
    ls_mutex_init(&r->lock);
}

void ls_ready_destroy(struct ls_ready *r)
{
    ls_mutex_destroy(&r->lock);
}

void ls_ready_take(struct ls_ready *r)
{
    ls_mutex_lock(&r->lock);
    r->ours = true;
    ls_mutex_unlock(&r->lock);
}

void ls_ready_give_back(struct ls_ready *r)
{
    ls_mutex_lock(&r->lock);
    r->ours = r->refusing = false;
    ls_mutex_unlock(&r->lock);
}

void ls_ready_follow(struct ls_ready *r, bool minority)
{
    /* A replica's thread that is refused a statement waits for a view, and none may come.
     * Appliers go on meanwhile, and must not take wsrep_ready=OFF for an IST. */
    bool refuse = minority && !ls_server_restarts_replica() && !ls_server_skips_foreign_keys();

    ls_mutex_lock(&r->lock);
    bool changed = r->ours && (refuse || r->refusing) && ls_server_set_ready(!refuse);
    r->refusing = refuse && (r->refusing || changed);
    ls_mutex_unlock(&r->lock);
    if (changed && refuse) {
        ls_info("This node has lost quorum: new statements get error 1047. Commits in flight wait "
                "for the other nodes until evs.suspect_timeout expires. Check the network and the "
                "other nodes");
    } else if (changed && !minority) {
        ls_info("This node has quorum again, and accepts statements");
    }
}
