/* Keeps a local TOI statement and a backup apart. On a donor the statement waits for the backup.
 * Elsewhere the backup pauses the node, and waits for a statement that has its lock. */
#include "plugin/provider/ddl/origin/calls.h"

#include "plugin/provider/client/submit.h"
#include "plugin/provider/ddl/origin/statement.h"
#include "plugin/provider/mariadb/backup_lock.h"
#include "plugin/provider/mariadb/server.h"
#include "plugin/provider/node/backup_hold.h"
#include "plugin/provider/node/gate.h"
#include "plugin/provider/node/node.h"

static _Thread_local bool delays_pause;

static void release_pause(struct ls_provider *p)
{
    if (delays_pause) {
        delays_pause = false;
        ls_gate_statement_end(p);
    }
}

static wsrep_status_t refuse(struct ls_provider *p, wsrep_trx_meta_t *meta, const char *reason)
{
    release_pause(p);
    ls_submit_clear_meta(meta);
    ls_server_fail_statement(reason);
    return WSREP_NOT_ALLOWED;
}

wsrep_status_t ls_donor_toi_start(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_key_t *keys,
                                  size_t keys_num, const wsrep_buf_t *action, size_t count,
                                  uint32_t flags, wsrep_trx_meta_t *meta)
{
    struct ls_provider *p = ls_node_of(self);

    if (ls_backup_lock_is_held()) {
        delays_pause = ls_gate_statement_begin(p);
        if (!delays_pause) {
            return refuse(p, meta, "This node is being paused. No node executes the statement");
        }
    }
    if (!ls_backup_hold_unordered(p)) {
        return refuse(
            p, meta,
            "Killed while it waited for the backup of an SST. No node executes the statement");
    }
    wsrep_status_t rc = ls_toi_start(self, conn, keys, keys_num, action, count, flags, meta);
    if (rc == WSREP_OK) { /* the node may have become a donor meanwhile */
        ls_backup_hold_ordered(p, meta->gtid.seqno);
    } else {
        ls_backup_hold_end();
        release_pause(p);
    }
    return rc;
}

wsrep_status_t ls_donor_toi_end(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_buf_t *error)
{
    ls_backup_hold_end(); /* the server has stored the position */
    wsrep_status_t rc = ls_toi_end(self, conn, error);
    release_pause(ls_node_of(self));
    return rc;
}
