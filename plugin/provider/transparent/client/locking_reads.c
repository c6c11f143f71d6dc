/* See locking_reads.h. An earlier fragment has no claims, because a post must follow the moment at
 * which the rows become visible. */
#include "plugin/provider/transparent/client/locking_reads.h"

#include "plugin/provider/mariadb/hooks/locking_reads.h"
#include "plugin/provider/mariadb/server/transparent/row_claims.h"
#include "plugin/provider/order/trx.h"

#include <string.h>

static bool commits(uint32_t flags)
{
    return (flags & (LS_WS_TRX_END | LS_WS_ROLLBACK | LS_WS_ISOLATION | LS_WS_CHANGE)) ==
           LS_WS_TRX_END;
}

bool ls_locking_reads_are_overtaken(const struct ls_trx *trx, uint32_t flags)
{
    ls_locking_reads_flush();
    return commits(flags) && ls_row_claims_are_overtaken(trx->id);
}

void ls_locking_reads_add_keys(struct ls_trx *trx, uint32_t flags)
{
    const struct ls_row_locks *locks = commits(flags) ? ls_row_claims_of(trx->id) : NULL;

    for (size_t i = 0; locks != NULL && i < locks->capacity && trx->append_rc == LS_OK; i++) {
        const struct ls_row_claim *claim = &locks->slots[i];

        if (claim->key == 0) {
            continue;
        }
        const struct ls_ws_key key = ls_row_claim_key(claim);
        const char *schema = locks->tables[claim->table].names;
        const char *table = schema + strlen(schema) + 1;

        ls_key_names_add(&trx->key_names, ls_ws_key_count(trx->builder),
                         &(struct ls_key_name){.schema = {schema, strlen(schema)},
                                               .table = {table, strlen(table)}});
        trx->append_rc = ls_ws_add_entry(trx->builder, &key);
    }
}
