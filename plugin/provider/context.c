/* Creates and destroys the state in context.h. */
#include "plugin/provider/context.h"

#include "wsrep/base/alloc.h"

#include <stdlib.h>

struct ls_root_context *ls_root_context_create(void)
{
    return ls_alloc(sizeof(struct ls_root_context));
}

void ls_root_context_destroy(struct ls_root_context *c)
{
    free(c);
}
