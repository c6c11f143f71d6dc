/* See unsafe_writes.h. */
#include "plugin/provider/client/unsafe_writes.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/logged_statements.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"

#include "wsrep/base/logger.h"

#include <stdio.h>
#include <string.h>

#define TEXT_SIZE 512 /* the server cuts an error there */

struct keys {
    struct ls_trx *trx;
    enum ls_rc rc;
};

static bool has_written(void *ctx, uint64_t table)
{
    return ls_trx_rows_have_table(&((struct keys *)ctx)->trx->rows, table);
}

static void add_table(void *ctx, const char *db, const char *table)
{
    struct keys *k = ctx;
    const struct ls_piece names[] = {{db, strlen(db)}, {table, strlen(table)}};
    const size_t position = ls_ws_key_count(k->trx->builder);

    k->rc = k->rc == LS_OK ? ls_ws_add_key(k->trx->builder, names, 2, LS_KEY_EXCLUSIVE) : k->rc;
    if (ls_ws_key_count(k->trx->builder) > position) {
        ls_key_names_add(&k->trx->key_names, position,
                         &(struct ls_key_name){.schema = names[0], .table = names[1]});
    }
}

enum ls_rc ls_unsafe_writes_check_statements(struct ls_trx *trx, const char **difference)
{
    static _Thread_local char text[TEXT_SIZE];
    struct keys keys = {trx, LS_OK};
    const char *hazard = ls_logged_statements_find_hazard(&(struct ls_logged_transaction){
        trx->session, ls_ws_ordered_data(trx->builder), has_written, add_table, &keys});

    if (hazard != NULL) {
        snprintf(text, sizeof(text),
                 "The other nodes would execute a statement's text, whose result depends on %s. "
                 "Repeat the transaction after SET SESSION binlog_format=ROW. If its table is "
                 "versioned by transaction ids, version it by timestamps",
                 hazard);
        *difference = text;
    }
    return keys.rc;
}

const char *ls_unsafe_writes_refusal(struct ls_provider *p, const char *difference)
{
    static _Thread_local char text[TEXT_SIZE];

    ls_mutex_lock(&p->lock);
    const bool reports = p->settings.ddl_reports_unsafe;
    ls_mutex_unlock(&p->lock);
    if (reports) {
        ls_warn("Committing an unsafe transaction of connection %lu, because of ddl.unsafe=report. "
                "Compare the nodes with lockstepctl verify. %s",
                ls_server_connection_id(), difference);
        return NULL;
    }
    snprintf(text, sizeof(text), "Rolled back, and no node has changed. %s", difference);
    return text;
}
