/* See cluster_status.h. */
#include "plugin/provider/mariadb/server/session/cluster_status.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "plugin/server/constants.h"
#include "wsrep/base/logger.h"

#include <stdatomic.h>

/* ---- wsrep_ready ---- */

/* Switches wsrep_ready while the server has left it to the provider. */

void ls_ready_init(struct ls_ready *r)
{
    *r = (struct ls_ready){};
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

/* The server makes no exception for a replica's threads: error 1047 stops them, and with
 * wsrep_restart_slave they wait for a view that may never come. Appliers go on meanwhile, and must
 * not take wsrep_ready=OFF for an IST. */
static bool may_refuse(const struct ls_ready *r)
{
    if (ls_server_restarts_replica() || ls_server_skips_foreign_keys()) {
        return false;
    }
    enum ls_replicas replicas = ls_server_replicas();
    return replicas == LS_REPLICAS_UNKNOWN ? r->refusing : replicas == LS_REPLICAS_NONE;
}

void ls_ready_follow(struct ls_ready *r, bool minority)
{
    ls_mutex_lock(&r->lock);
    bool refuse = minority && r->ours && may_refuse(r);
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

/* ---- wsrep_local_index ---- */

/* The variable is replaced by the calls with which the server loads and unloads
 * a plugin's status variables. */

static long (*_Atomic provider_index)(void);

static int show(void *connection, struct ls_server_shown *out, void *buffer, void *counters,
                int scope)
{
    long of_view = *ls_symbols.local_index;
    long own = of_view >= 0 ? atomic_load(&provider_index)() : -1;

    out->type = LS_SHOW_ULONG;
    out->value = buffer;
    *(long *)buffer = own >= 0 ? own : of_view;
    return 0;
}

void ls_local_index_show(long (*index)(void))
{
    static struct ls_server_shown list[] = {
        {"wsrep_local_index", {.function = show}, LS_SHOW_SIMPLE_FUNC}, {0}};
    const struct ls_symbols *s = &ls_symbols;

    if (s->local_index != NULL && s->remove_status != NULL && s->add_status != NULL &&
        atomic_exchange(&provider_index, index) == NULL) {
        s->remove_status(list);
        (void)s->add_status(list); /* it needs no memory, since one entry has just gone */
    }
}
