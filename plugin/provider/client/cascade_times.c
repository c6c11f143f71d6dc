/* Finds a statement among the events by the size that the server's cache had while it ran. */
#include "plugin/provider/client/cascade_times.h"

#include "plugin/provider/mariadb/hooks/failed_statement.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/order/trx.h"

#include "plugin/binlog/statement_time.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/spill.h"

#include <stdlib.h>

void ls_cascade_times_note(struct ls_trx *trx)
{
    struct ls_trx_rows *rows = &trx->rows;
    struct ls_statement_time time;
    uint64_t size;

    if (!ls_failed_statement_cache_size(trx->session, &size) || size < trx->sent_size ||
        !ls_session_microseconds(&time.microseconds)) {
        return;
    }
    time.at = (size_t)(size - trx->sent_size);
    /* Drops the times from this offset on. They are of this statement, or of one that has written
     * nothing or was rolled back. */
    while (rows->time_count > 0 && rows->times[rows->time_count - 1].at >= time.at) {
        rows->time_count--;
    }
    if (rows->time_count == rows->time_capacity) {
        rows->time_capacity = rows->time_capacity == 0 ? 4 : 2 * rows->time_capacity;
        rows->times = ls_resize(rows->times, rows->time_capacity * sizeof(time));
    }
    rows->times[rows->time_count++] = time;
}

struct copy {
    struct ls_ws_builder *builder;
    enum ls_rc rc;
};

static bool put(void *ctx, struct ls_piece bytes)
{
    struct copy *c = ctx;

    c->rc = ls_ws_add_data(c->builder, bytes.data, bytes.len, true);
    return c->rc == LS_OK;
}

enum ls_rc ls_cascade_times_add(struct ls_trx *trx)
{
    struct copy c = {trx->builder, LS_OK};
    size_t size;

    if (trx->rows.time_count > 0) {
        void *events = ls_ws_take_ordered_data(trx->builder, &size);
        (void)ls_statement_times_insert((struct ls_piece){events, size}, trx->rows.times,
                                        trx->rows.time_count, put, &c);
        ls_spill_free(events);
    }
    return c.rc;
}
