/* Creates, resets and destroys the state in context.h. */
#include "plugin/provider/delivery/context.h"

#include "wsrep/base/alloc.h"

#include <stdlib.h>

struct ls_delivery_context *ls_delivery_context_create(void)
{
    return ls_alloc(sizeof(struct ls_delivery_context));
}

void ls_delivery_context_reset(struct ls_delivery_context *c)
{
    c->losses = 0;
    c->unneeded_upto = -1;
}

void ls_delivery_context_destroy(struct ls_delivery_context *c)
{
    free(c);
}
