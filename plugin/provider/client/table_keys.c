/* See table_keys.h. */
#include "plugin/provider/client/table_keys.h"

#include "plugin/binlog/rows.h"
#include "plugin/provider/order/trx.h"

enum ls_rc ls_table_keys_add(struct ls_trx *trx, const struct ls_piece names[2])
{
    const size_t position = ls_ws_key_count(trx->builder);
    const enum ls_rc rc = ls_ws_add_key(trx->builder, names, 2, LS_KEY_SHARED);

    if (ls_ws_key_count(trx->builder) > position) {
        ls_key_names_add(&trx->key_names, position,
                         &(struct ls_key_name){.schema = names[0], .table = names[1]});
    }
    return rc;
}

enum ls_rc ls_table_keys_add_mapped(struct ls_trx *trx)
{
    const struct ls_piece data = ls_ws_ordered_data(trx->builder);
    struct ls_reader events = ls_reader_init(data.data, data.len);
    struct ls_piece names[2];
    enum ls_rc rc = LS_OK;

    while (rc == LS_OK && ls_table_maps_next(&events, names)) {
        rc = ls_table_keys_add(trx, names);
    }
    return rc;
}

bool ls_table_keys_any_mapped(const struct ls_trx *trx, bool (*is)(const struct ls_piece names[2]))
{
    const struct ls_piece data = ls_ws_ordered_data(trx->builder);
    struct ls_reader events = ls_reader_init(data.data, data.len);
    struct ls_piece names[2];

    while (ls_table_maps_next(&events, names)) {
        if (is(names)) {
            return true;
        }
    }
    return false;
}
