/* The nodes that the cluster expects (rule 40): which members count as such, and which of them are
 * missing. Pure functions of two consecutive configurations. They also note which missing nodes
 * have kept their votes (rule 71). */
#ifndef LS_CORE_EXPECTED_H
#define LS_CORE_EXPECTED_H

#include "gcomm/core/config.h"

/* Why a member of the configuration before is not in the next one. */
typedef enum ls_absence ls_expected_why(void *ctx, const struct ls_member *m,
                                        const struct ls_config *next);

/* Sets next->missing and the members' `expected`, from `before` and from the members of `next`.
 * Nothing is carried over from another cluster. */
void ls_expected_follow(const struct ls_config *before, struct ls_config *next,
                        ls_expected_why *why, void *ctx);

/* Whether the member would be missing without being one. A guest that takes a backup, or a new node
 * whose first SST fails, would not. */
bool ls_expected_is_established(const struct ls_member *m);
/* NULL if no missing node has this member UUID. */
const struct ls_missing *ls_expected_find(const struct ls_config *c, const struct ls_uuid *id);
/* False if no missing node has it. */
bool ls_expected_forget(struct ls_config *c, const struct ls_uuid *id);

/* "stopped", "failed", "evicted", "outage" or "inconsistent". */
const char *ls_absence_name(enum ls_absence absence);

#endif
