/* The option cluster.role: makes a member a voter or a replica (rule 48). */
#ifndef LS_PROVIDER_ADMIN_ROLE_H
#define LS_PROVIDER_ADMIN_ROLE_H

#include "wsrep/base/error.h"

struct ls_engine;
struct ls_provider;

/* value: "UUID:voter" or "UUID:replica". Returns when this node has seen the change. */
enum ls_rc ls_role_change(struct ls_provider *p, struct ls_engine *e, const char *value,
                          struct ls_error *err);

#endif
