/* Applied positions feed the commit cut and votes; the queue length feeds flow control. */
#include "plugin/provider/apply/progress.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/node/fills.h"
#include "plugin/provider/node/node.h"

/* Several threads report. A thread that stores an outdated position notices that, and stores
 * again. */
void ls_progress_report(struct ls_provider *p, struct ls_engine *e)
{
    int64_t position, unlogged;

    ls_node_fills_applied(p);
    do {
        if (atomic_load(&p->state.inconsistent)) {
            return; /* seqnos still advance, but nothing is applied */
        }
        position = ls_monitor_position(&p->apply_order);
        int64_t limit = ls_pending_limit(&p->pending, &p->apply_order);
        unlogged = atomic_load(&p->apply->unlogged_error); /* set before its seqno has passed */
        ls_engine_applied(e, unlogged != 0 && unlogged <= limit ? unlogged - 1 : limit);
        ls_engine_applied_to(e, position);
    } while (position != ls_monitor_position(&p->apply_order) ||
             unlogged != atomic_load(&p->apply->unlogged_error));
}

void ls_progress_applied(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);

    if (e != NULL) {
        ls_progress_report(p, e);
        ls_node_drop_engine(p);
    }
    ls_votes_applied(p);
}

void ls_progress_committed(struct ls_provider *p, int64_t seqno)
{
    struct ls_engine *e = ls_node_use_engine(p);

    if (e != NULL) {
        ls_progress_report(p, e);
        ls_votes_applied(p);
        if (ls_engine_awaits_applied(e, seqno)) {
            void *connection = ls_server_leave_connection();
            ls_engine_await_applied(e, seqno);
            ls_server_enter_connection(connection);
        }
        ls_node_drop_engine(p);
    }
}

/* Repeats for the same reason: flow control that an outdated length keeps on would stall the
 * cluster. */
void ls_progress_queue(struct ls_provider *p, struct ls_engine *e)
{
    uint64_t length;

    do {
        length = ls_queue_length(&p->queue);
        ls_engine_recv_queue(e, length < UINT32_MAX ? (uint32_t)length : UINT32_MAX);
    } while (length != ls_queue_length(&p->queue));
}

void ls_progress_taken(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);

    if (e != NULL) {
        ls_progress_queue(p, e);
        ls_node_drop_engine(p);
    }
}
