/* The table of refusals. The status decides the client's error:
 *
 *   WSREP_TRX_FAIL        1213, which clients retry
 *   WSREP_CONN_FAIL       1180, with our text; but 1213 for a fragment that leaves its stream open
 *   WSREP_SIZE_EXCEEDED   1105, the only other error that such a fragment can have */
#include "plugin/provider/order/objections.h"

#include "wsrep/base/assert.h"

wsrep_status_t ls_objections_status_of_append(enum ls_rc rc)
{
    if (rc == LS_E_TOOBIG || rc == LS_E_NOSPC) {
        return WSREP_SIZE_EXCEEDED;
    }
    return rc == LS_OK ? WSREP_OK : WSREP_NODE_FAIL;
}

struct ls_write_refusal ls_objections_judge(const struct ls_objections *o)
{
    const struct {
        bool applies;
        struct ls_write_refusal refusal;
    } rows[] = {
        {o->is_on_replica, {WSREP_CONN_FAIL, LS_TELL_NOTHING, NULL}},
        {o->follows_failure, {WSREP_TRX_FAIL, LS_TELL_NOTHING, NULL}},
        {o->append_rc != LS_OK,
         {ls_objections_status_of_append(o->append_rc), LS_TELL_UNBUILT, NULL}},
        {o->takes_back_sent, {WSREP_TRX_FAIL, LS_TELL_NOTHING, NULL}},
        {o->returns_before_first,
         {WSREP_TRX_FAIL, LS_TELL_STREAM_LOG,
          "the other nodes cannot roll back to a savepoint from before its first write"}},
        {o->is_cut,
         {WSREP_TRX_FAIL, LS_TELL_LOG,
          "the server has cut its row events in the wrong place, after a failed statement or "
          "ROLLBACK TO SAVEPOINT in a stream"}},
        {o->applier_fault != NULL, {WSREP_CONN_FAIL, LS_TELL_CLIENT, o->applier_fault}},
        {o->definition != NULL, {WSREP_CONN_FAIL, LS_TELL_CLIENT, o->definition}},
        {o->repeatable_ids != NULL, {WSREP_CONN_FAIL, LS_TELL_CLIENT, o->repeatable_ids}},
        {o->unreserved != NULL, {WSREP_CONN_FAIL, LS_TELL_CLIENT, o->unreserved}},
        {o->difference != NULL && !o->reports_unsafe,
         {WSREP_CONN_FAIL, LS_TELL_DIFFERENCE, o->difference}},
        {o->may_miss_conflict, {WSREP_TRX_FAIL, LS_TELL_CONFLICT, NULL}},
        {o->is_inconsistent, {WSREP_NODE_FAIL, LS_TELL_NOTHING, NULL}},
        {o->takes_no_commits, {WSREP_CONN_FAIL, LS_TELL_NOTHING, NULL}},
        {o->is_xa,
         {WSREP_SIZE_EXCEEDED, LS_TELL_UNSUPPORTED, "XA transactions are not supported."}},
        {o->may_not_stream,
         {WSREP_SIZE_EXCEEDED, LS_TELL_UNSUPPORTED,
          "a node without patches (server.patches) does not stream transactions. Set "
          "wsrep_trx_fragment_size=0 and wsrep_load_data_splitting=OFF."}},
        /* These let it pass, and so stay last. */
        {o->difference != NULL, {WSREP_OK, LS_TELL_WARNING, o->difference}},
        {true, {WSREP_OK, LS_TELL_NOTHING, NULL}},
    };
    size_t i = 0;

    while (!rows[i].applies) {
        i++;
    }
    /* Nothing is sent that another node could not apply, or would apply differently unannounced. */
    if (rows[i].refusal.status == WSREP_OK) {
        LS_ASSERT(o->append_rc == LS_OK && !o->is_cut && o->applier_fault == NULL);
        LS_ASSERT(o->difference == NULL ||
                  (o->reports_unsafe && rows[i].refusal.report == LS_TELL_WARNING));
    }
    return rows[i].refusal;
}
