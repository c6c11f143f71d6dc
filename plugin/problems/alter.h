/* The rule for a change by lockstepctl alter that is open. */
#ifndef LS_PROBLEMS_ALTER_H
#define LS_PROBLEMS_ALTER_H

#include "plugin/problems/facts.h"
#include "plugin/problems/list.h"

/* Adds a warning for such a change. Every node that takes part shows it, so it is added once. */
void ls_problems_of_open_alter(struct ls_problems *p, const struct ls_facts *f);

#endif
