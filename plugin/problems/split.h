/* A proxy's write port that leads to more than one node. */
#ifndef LS_PROBLEMS_SPLIT_H
#define LS_PROBLEMS_SPLIT_H

#include "plugin/problems/list.h"

/* Adds a warning for each member on which a proxy's clients commit beside the writer. */
void ls_problems_of_split(struct ls_problems *p, const json_t *rows);

#endif
