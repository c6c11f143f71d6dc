/* The option cluster.forget: the cluster stops expecting a missing node (rule 40). */
#ifndef LS_PROVIDER_FORGET_H
#define LS_PROVIDER_FORGET_H

#include "wsrep/base/error.h"

struct ls_engine;
struct ls_provider;

/* value is the node's last member UUID. Returns when the log has the change, or after 5 s. */
enum ls_rc ls_forget_node(struct ls_provider *p, struct ls_engine *e, const char *value,
                          struct ls_error *err);

#endif
