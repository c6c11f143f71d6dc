/* Copies the events, and moves the offsets at which statements were noted among them. */
#include "plugin/provider/client/whole_rows.h"

#include "plugin/provider/order/trx.h"

#include "plugin/binlog/split_rows.h"
#include "plugin/binlog/statement_time.h"
#include "wsrep/os/spill.h"

struct copy {
    struct ls_trx *trx;
    size_t saved;           /* bytes so far */
    size_t times, settings; /* how many of their offsets are moved */
    enum ls_rc rc;
};

static bool put(void *ctx, struct ls_piece bytes)
{
    struct copy *c = ctx;

    c->rc = c->rc == LS_OK ? ls_ws_add_data(c->trx->builder, bytes.data, bytes.len, true) : c->rc;
    return c->rc == LS_OK;
}

/* The server writes all parts at once, so no offset lies between them. */
static void move_offsets_up_to(struct copy *c, size_t last)
{
    struct ls_trx_rows *rows = &c->trx->rows;

    for (; c->times < rows->time_count && rows->times[c->times].at <= last; c->times++) {
        rows->times[c->times].at -= c->saved;
    }
    for (; c->settings < rows->settings_count && rows->settings[c->settings].at <= last;
         c->settings++) {
        rows->settings[c->settings].at -= c->saved;
    }
}

enum ls_rc ls_whole_rows_join(struct ls_trx *trx)
{
    struct copy c = {.trx = trx, .rc = LS_OK};
    struct ls_split_rows split;
    size_t size, from = 0;

    if (!ls_split_rows_find(ls_ws_ordered_data(trx->builder), 0, &split)) {
        return LS_OK;
    }
    uint8_t *bytes = ls_ws_take_ordered_data(trx->builder, &size);
    const struct ls_piece events = {bytes, size};

    do {
        (void)put(&c, (struct ls_piece){bytes + from, split.at - from});
        (void)ls_split_rows_join(events, &split, put, &c);
        move_offsets_up_to(&c, split.at);
        c.saved += split.size - split.joined_size;
        from = split.at + split.size;
    } while (ls_split_rows_find(events, from, &split));
    (void)put(&c, (struct ls_piece){bytes + from, size - from});
    move_offsets_up_to(&c, SIZE_MAX);
    ls_spill_free(bytes);
    return c.rc;
}
