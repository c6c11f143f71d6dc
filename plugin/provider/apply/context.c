/* Creates and destroys the state in context.h. */
#include "plugin/provider/apply/context.h"

#include "wsrep/base/alloc.h"

#include <stdatomic.h>
#include <stdlib.h>

struct ls_apply_context *ls_apply_context_create(void)
{
    struct ls_apply_context *c = ls_alloc(sizeof(*c));

    atomic_store(&c->votes.next, INT64_MAX);
    ls_mutex_init(&c->mismatch_files);
    ls_mutex_init(&c->snapshots.lock);
    ls_mutex_init(&c->hidden_rows.lock);
    return c;
}

void ls_apply_context_destroy(struct ls_apply_context *c)
{
    free(c->votes.held);
    ls_ddls_clear(&c->ddls);
    ls_outcomes_clear(&c->outcomes);
    ls_mutex_destroy(&c->mismatch_files);
    ls_mutex_destroy(&c->snapshots.lock);
    ls_mutex_destroy(&c->hidden_rows.lock);
    free(c->hidden_rows.tables);
    free(c);
}
