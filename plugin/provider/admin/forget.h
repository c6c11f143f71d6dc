/* The options cluster.forget and cluster.remove: the cluster stops expecting a missing node
 * (rule 40), or also keeps it out for good (rule 52). */
#ifndef LS_PROVIDER_ADMIN_FORGET_H
#define LS_PROVIDER_ADMIN_FORGET_H

#include "wsrep/base/error.h"

struct ls_engine;
struct ls_provider;

/* value is the node's last member UUID. Returns when the log has the change, or after 5 s. */
enum ls_rc ls_forget_node(struct ls_provider *p, struct ls_engine *e, const char *value,
                          struct ls_error *err);
/* value is "UUID", or "UUID:KEY" for a node that the cluster has no record of. */
enum ls_rc ls_remove_node(struct ls_provider *p, struct ls_engine *e, const char *value,
                          struct ls_error *err);

#endif
