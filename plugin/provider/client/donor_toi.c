/* Makes a local TOI statement on a donor wait for the backup. */
#include "plugin/provider/client/donor_toi.h"

#include "plugin/provider/client/submit.h"
#include "plugin/provider/client/toi.h"
#include "plugin/provider/mariadb/server.h"
#include "plugin/provider/node/backup_hold.h"
#include "plugin/provider/node/node.h"

wsrep_status_t ls_donor_toi_start(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_key_t *keys,
                                  size_t keys_num, const wsrep_buf_t *action, size_t count,
                                  uint32_t flags, wsrep_trx_meta_t *meta)
{
    struct ls_provider *p = ls_node_of(self);

    if (!ls_backup_hold_unordered(p)) {
        ls_submit_clear_meta(meta);
        ls_server_fail_statement(
            "Killed while it waited for the backup of an SST. No node executes the statement");
        return WSREP_NOT_ALLOWED;
    }
    wsrep_status_t rc = ls_toi_start(self, conn, keys, keys_num, action, count, flags, meta);
    if (rc == WSREP_OK) { /* the node may have become a donor meanwhile */
        ls_backup_hold_ordered(p, meta->gtid.seqno);
    } else {
        ls_backup_hold_end();
    }
    return rc;
}

wsrep_status_t ls_donor_toi_end(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_buf_t *error)
{
    ls_backup_hold_end(); /* the server has stored the position */
    return ls_toi_end(self, conn, error);
}
