/* Re-applies the rows of tables outside InnoDB after a crash (rule 61). With log_bin a write-set
 * has those that a trigger or a function wrote. No recovery takes them back, so each may be there
 * already: on its origin since before it was ordered. */
#ifndef LS_PROVIDER_APPLY_OTHER_ENGINES_H
#define LS_PROVIDER_APPLY_OTHER_ENGINES_H

#include "wsrep/base/hash.h"

#include <stdbool.h>

struct ls_provider;
struct ls_remote;

struct ls_other_engines {
    void *events; /* to apply in place of the write-set's; NULL: none */
    size_t size;
    bool has_set_mode;
};

/* Whether r->rows has such rows, which the last process may have written. */
bool ls_other_engines_may_repeat(struct ls_provider *p, const struct ls_remote *r);
/* Around the applying of such a write-set. All earlier seqnos are applied. */
struct ls_other_engines ls_other_engines_begin(struct ls_provider *p, const struct ls_remote *r);
void ls_other_engines_end(struct ls_other_engines *o);

#endif
