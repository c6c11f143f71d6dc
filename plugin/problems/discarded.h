/* Commits that a vote has discarded, and that no operator has dismissed. */
#ifndef LS_PROBLEMS_DISCARDED_H
#define LS_PROBLEMS_DISCARDED_H

#include "plugin/problems/facts.h"
#include "plugin/problems/list.h"

/* Adds an error for each such commit, and a warning if this node has not saved its rows. A commit's
 * text is the same on each node, so a list has it once. */
void ls_problems_of_discarded(struct ls_problems *p, const struct ls_facts *f);

#endif
