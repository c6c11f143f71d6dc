/* Creates and destroys the state in context.h. */
#include "plugin/provider/client/context.h"

#include "plugin/provider/client/backoff.h"
#include "plugin/provider/client/conflicts.h"
#include "plugin/provider/order/trx.h"

#include "wsrep/base/alloc.h"

#include <stdlib.h>

struct ls_client_context *ls_client_context_create(void)
{
    struct ls_client_context *c = ls_alloc(sizeof(*c));

    ls_trx_table_init(&c->trxs);
    ls_trx_table_init(&c->tois);
    ls_conflicts_init(&c->conflicts);
    ls_victims_init(&c->victims);
    ls_backoff_init(&c->backoff);
    ls_replays_init(&c->replays);
    ls_causal_init(&c->causal);
    return c;
}

void ls_client_context_destroy(struct ls_client_context *c)
{
    ls_trx_table_destroy(&c->trxs);
    ls_trx_table_destroy(&c->tois);
    ls_conflicts_destroy(&c->conflicts);
    ls_victims_destroy(&c->victims);
    ls_backoff_destroy(&c->backoff);
    ls_replays_destroy(&c->replays);
    ls_causal_destroy(&c->causal);
    free(c);
}
