/* The table of the lockstep_% status variables, without the rows of lists (rows.h). Any thread may
 * read it, unless it holds the provider's `lock`. */
#ifndef LS_PROVIDER_STATS_VARIABLES_H
#define LS_PROVIDER_STATS_VARIABLES_H

#include "plugin/provider/stats/members.h"

/* A name has no prefix, and is static. A value is valid during the call only. */
typedef void ls_variable_fn(void *ctx, const char *name, const char *value);

/* Rows of the table. The count may reach past its end. */
struct ls_variable_range {
    size_t first, count;
};

/* Calls fn for each variable in the range, in the table's order; for none if memory is short. */
void ls_variables_each(struct ls_provider *p, const struct ls_members *all,
                       struct ls_variable_range range, ls_variable_fn *fn, void *ctx);
/* Does the same for the variables with these names, in their order. All must exist. */
void ls_variables_named(struct ls_provider *p, const struct ls_members *all,
                        const char *const *names, size_t count, ls_variable_fn *fn, void *ctx);

#endif
