/* The applier loop: takes the next item of the apply queue and dispatches it. */
#include "plugin/provider/recv/recv.h"

#include "plugin/provider/apply/apply.h"
#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/group.h"
#include "plugin/provider/apply/progress.h"
#include "plugin/provider/ddl/build/builder.h"
#include "plugin/provider/ddl/report.h"
#include "plugin/provider/mariadb/server/applier/applier_limits.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/locks/victim.h"
#include "plugin/provider/mariadb/server/session/isolation.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/recv/context.h"
#include "plugin/provider/recv/views.h"
#include "plugin/provider/transfer/donation.h"

#include "wsrep/base/assert.h"

static void do_barrier(struct ls_provider *p, void *recv_ctx, struct ls_item *item)
{
    switch (item->type) {
    case LS_ITEM_CONNECTED:
        ls_views_connected(p, recv_ctx, item);
        break;
    case LS_ITEM_VIEW:
        ls_views_primary(p, recv_ctx, item);
        break;
    case LS_ITEM_NONPRIMARY:
        ls_views_nonprimary(p, recv_ctx, item);
        break;
    case LS_ITEM_DONATE:
        ls_donation_begin(p, recv_ctx, item);
        break;
    case LS_ITEM_SYNCED:
        ls_views_synced(p, recv_ctx, item);
        ls_progress_applied(p); /* after an SST, an idle cluster gives no other occasion */
        break;
    case LS_ITEM_ROLES:
        ls_views_roles(p, item);
        break;
    case LS_ITEM_RECOVERED:
        ls_apply_wait(p, recv_ctx, item->seqno);
        ls_outcome_recovered(p, item, p->recv->skip_upto);
        break;
    case LS_ITEM_FINAL:
        ls_views_final(p, recv_ctx, item);
        break;
    default:
        LS_ASSERT(!"an item that the queue knows");
    }
}

static bool needs_view(const struct ls_provider *p)
{
    return !atomic_load(&p->state.storage_up) || atomic_load(&p->recv->view_owed);
}

/* The first view starts the storage engines, and with them the other appliers, while the callback
 * still runs. Those appliers must wait for it to return, and must not show that view a second
 * time. */
static void wake_server_once(struct ls_provider *p, void *recv_ctx)
{
    ls_mutex_lock(&p->lock);
    while (p->recv->waking) {
        ls_cond_wait(&p->changed, &p->lock);
    }
    bool up = !needs_view(p) || p->recv->no_state;
    p->recv->waking = !up;
    ls_mutex_unlock(&p->lock);
    if (up) {
        return;
    }
    ls_views_wake_server(p, recv_ctx);
    ls_mutex_lock(&p->lock);
    p->recv->waking = false;
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
}

static void do_item(struct ls_provider *p, void *recv_ctx, struct ls_item *item,
                    wsrep_bool_t *exit_loop)
{
    bool over = p->recv->no_state || p->recv->left_at > 0;

    if (item->type == LS_ITEM_LOST) {
        ls_fatal_unreadable(p, ls_monitor_position(&p->apply_order) + 1);
    }
    if (ls_item_is_barrier(item)) {
        if (!over || item->type == LS_ITEM_FINAL) {
            do_barrier(p, recv_ctx, item);
        }
        ls_queue_unblock(&p->queue);
    } else if (!over && item->seqno > p->recv->skip_upto) {
        if (needs_view(p)) {
            wake_server_once(p, recv_ctx);
        }
        if (!p->recv->no_state) {
            ls_applier_limits_lift_by_sql();
            ls_group_apply(p, recv_ctx, item, exit_loop);
        }
    } /* else it is in the database, and passed when the orders were set to its position */
    ls_apply_item_done(p, item);
}

static bool enter(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool ok = p->link.connected;
    if (ok) {
        p->recv->receivers++;
    }
    ls_mutex_unlock(&p->lock);
    return ok;
}

/* The last receiver stays: without one nothing would be delivered any more. */
static bool may_exit(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool ok = p->recv->receivers > 1;
    if (ok) {
        p->recv->receivers--;
        ls_cond_broadcast(&p->changed);
    }
    ls_mutex_unlock(&p->lock);
    return ok;
}

/* The server only counts the appliers that it has asked to exit, so any one may exit in their
 * place. */
static bool is_exit_owed(struct ls_provider *p)
{
    int owed = atomic_load(&p->apply->exits_owed);

    while (owed > 0 && !atomic_compare_exchange_weak(&p->apply->exits_owed, &owed, owed - 1)) {
    }
    return owed > 0;
}

/* Returns true if this thread was started to build a table, and has nothing more to do. A change of
 * wsrep_slave_threads counts a builder as an applier, so it may have to stay. */
static bool was_only_builder(struct ls_provider *p, void *recv_ctx)
{
    wsrep_bool_t exit_loop = false;

    if (!ls_builder_serve(p, recv_ctx, &exit_loop)) {
        return false;
    }
    ls_mutex_lock(&p->lock);
    const bool is_spare =
        !p->link.connected || p->recv->receivers >= ls_isolation_wanted_appliers();
    ls_mutex_unlock(&p->lock);
    return exit_loop || is_spare;
}

static wsrep_status_t receive(struct ls_provider *p, void *recv_ctx)
{
    struct ls_runner me;
    struct ls_item item;
    bool final = false;

    if (was_only_builder(p, recv_ctx)) {
        return WSREP_OK;
    }
    if (!enter(p)) {
        return WSREP_FATAL;
    }
    ls_victim_find_layout();
    ls_table_locks_find_owners();
    ls_running_join(&p->running, &me);
    while (ls_queue_take(&p->queue, &item)) {
        wsrep_bool_t exit_loop = false;
        final = item.type == LS_ITEM_FINAL;
        ls_progress_taken(p);
        do_item(p, recv_ctx, &item, &exit_loop);
        ls_state_check_sync(p);
        ls_queue_done(&p->queue);
        if ((exit_loop || is_exit_owed(p)) && may_exit(p)) {
            ls_running_leave(&p->running, &me);
            return WSREP_OK;
        }
    }
    ls_running_leave(&p->running, &me);
    ls_mutex_lock(&p->lock);
    p->recv->receivers--;
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    return final ? WSREP_OK : WSREP_CONN_FAIL;
}

wsrep_status_t ls_recv_loop(wsrep_t *self, void *recv_ctx)
{
    ls_remote_set_gone(false);
    const wsrep_status_t rc = receive(ls_node_of(self), recv_ctx);
    ls_remote_set_gone(true);
    return rc;
}
