/* The option cluster.raise_format (rule 27). */
#ifndef LS_PROVIDER_ADMIN_RAISE_FORMAT_H
#define LS_PROVIDER_ADMIN_RAISE_FORMAT_H

#include "wsrep/base/error.h"

struct ls_engine;
struct ls_provider;

/* Returns once the format `value` is in force on this node, or with the reason why it is not. */
enum ls_rc ls_raise_format(struct ls_provider *p, struct ls_engine *e, const char *value,
                           struct ls_error *err);

#endif
