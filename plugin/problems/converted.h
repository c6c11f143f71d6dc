/* The rules for rows in converted tables that their clients have not committed. */
#ifndef LS_PROBLEMS_CONVERTED_H
#define LS_PROBLEMS_CONVERTED_H

#include "plugin/problems/facts.h"
#include "plugin/problems/list.h"

void ls_problems_of_converted(struct ls_problems *p, const struct ls_facts *f);

#endif
