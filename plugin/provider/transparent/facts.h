/* This node's own facts for rule 65 (the switch cluster.transparent). */
#ifndef LS_PROVIDER_TRANSPARENT_FACTS_H
#define LS_PROVIDER_TRANSPARENT_FACTS_H

#include "gcomm/wire/report.h"
#include "wsrep/base/error.h"

struct ls_provider;

/* Whether this server may be patched for the switch, and has the symbols. That is known from the
 * start, unlike ls_node_transparent_hooks(). */
bool ls_node_transparent_is_possible(void);

/* Returns the value for a bootstrap without a log: the last one that this data directory has seen,
 * or else that of the option, or else the default. Call it before the node connects. */
bool ls_node_transparent_seed(struct ls_provider *p);
/* Saves the value in the data directory. since: as in the plan. */
enum ls_rc ls_node_transparent_keep(struct ls_provider *p, int64_t since, struct ls_error *err);

/* Returns whether this server has all hooks that the switch needs. That is unknown until the
 * storage engines are up. It takes no lock. */
enum ls_report_hooks ls_node_transparent_hooks(const struct ls_provider *p);

#endif
