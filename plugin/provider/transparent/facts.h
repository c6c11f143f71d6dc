/* This node's own facts for rule 65 (the switch cluster.transparent). */
#ifndef LS_PROVIDER_TRANSPARENT_FACTS_H
#define LS_PROVIDER_TRANSPARENT_FACTS_H

#include "gcomm/wire/report.h"

struct ls_provider;

/* Returns the value for a bootstrap without a log: the last one that this data directory has seen,
 * or else that of the option. */
bool ls_node_transparent_seed(struct ls_provider *p);

/* Returns whether this server has all hooks that the switch needs. That is unknown until the
 * storage engines are up. It takes no lock. */
enum ls_report_hooks ls_node_transparent_hooks(const struct ls_provider *p);

#endif
