/* cluster.bootstrap_expect: reports to the replication engine whether this node is empty (rule
 * 41). */
#ifndef LS_PROVIDER_EXPECT_H
#define LS_PROVIDER_EXPECT_H

#include "plugin/provider/node/node.h"

#include "gcomm/options/provider_options.h"

/* Between the creation of the engine and its connection. Fails if the node must not start. */
enum ls_rc ls_expect_prepare(struct ls_provider *p, const struct ls_provider_settings *s,
                             struct ls_engine *e, struct ls_error *err);

#endif
