/* Creates, resets and destroys the state in context.h. */
#include "plugin/provider/transfer/context.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/listen.h"

#include <stdio.h>
#include <stdlib.h>

struct ls_transfer_context *ls_transfer_context_create(void)
{
    return ls_alloc(sizeof(struct ls_transfer_context));
}

void ls_transfer_context_reset(struct ls_transfer_context *c, const char *donors)
{
    snprintf(c->donor_list, sizeof(c->donor_list), "%s", donors != NULL ? donors : "");
}

void ls_transfer_context_destroy(struct ls_transfer_context *c)
{
    ls_tunnel_destroy(c->transport.tunnel);
    if (c->transport.reserved_port != 0) {
        ls_listen_close(c->transport.reserved_fd);
    }
    if (c->watch.estimates) {
        ls_thread_join(c->watch.estimator);
    }
    ls_outside_free(&c->outside);
    free(c);
}
