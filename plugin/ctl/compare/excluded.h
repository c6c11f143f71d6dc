/* What the scrub is told to leave out. It posts that with its state, for `repair`:
 *
 *   excluded       its --exclude arguments
 *   excluded_more  true if not all of them fit */
#ifndef LS_CTL_COMPARE_EXCLUDED_H
#define LS_CTL_COMPARE_EXCLUDED_H

#include "plugin/ctl/compare/targets.h"

void ls_verify_excluded_put(json_t *state, const struct ls_verify_targets *excluded);
/* *out is valid as long as the state, and is for ls_verify_targets_free(). False: there are more.
 */
bool ls_verify_excluded_get(const json_t *state, struct ls_verify_targets *out);

#endif
