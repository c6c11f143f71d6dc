/* Compares all nodes: the entry to this folder for `verify` and `repair`. */
#ifndef LS_CTL_COMPARE_COMPARE_H
#define LS_CTL_COMPARE_COMPARE_H

#include "plugin/ctl/compare/peers.h"
#include "plugin/ctl/compare/targets.h"

/* Compares the definitions and the rows of the targets, or of everything if there are none. */
void ls_verify_compare(struct ls_verify *v, struct ls_verify_targets *targets);

#endif
