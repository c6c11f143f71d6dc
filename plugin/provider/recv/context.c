/* Creates, resets and destroys the state in context.h. */
#include "plugin/provider/recv/context.h"

#include "plugin/provider/mariadb/server/session/cluster_status.h"

#include "wsrep/base/alloc.h"

#include <stdatomic.h>
#include <stdlib.h>

struct ls_recv_context *ls_recv_context_create(int64_t position)
{
    struct ls_recv_context *c = ls_alloc(sizeof(*c));

    ls_ready_init(&c->ready);
    atomic_store(&c->shown_position, -2);
    atomic_store(&c->transparent_since, -1);
    c->skip_upto = position;
    return c;
}

void ls_recv_context_reset(struct ls_recv_context *c, int64_t position)
{
    c->losses_shown = c->losses_met = 0;
    c->announced = false;
    c->no_state = false;
    c->left_at = 0;
    c->rejoin = false;
    c->return_skipped = false;
    c->origins = (struct ls_origins){.above = position};
    c->skip_upto = position;
}

void ls_recv_context_destroy(struct ls_recv_context *c)
{
    ls_ready_destroy(&c->ready);
    free(c->last_view);
    free(c);
}
