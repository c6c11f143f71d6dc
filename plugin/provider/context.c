/* Creates and destroys the state in context.h. */
#include "plugin/provider/context.h"

#include "wsrep/base/assert.h"

#include <stdlib.h>

struct ls_root_context *ls_root_context_create(void)
{
    struct ls_root_context *c = calloc(1, sizeof(*c));

    LS_ASSERT(c != NULL);
    return c;
}

void ls_root_context_destroy(struct ls_root_context *c)
{
    free(c);
}
