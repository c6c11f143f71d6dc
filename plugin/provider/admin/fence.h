/* The option cluster.fence, and the refusal to connect while a fence holds (rule 38). */
#ifndef LS_PROVIDER_ADMIN_FENCE_H
#define LS_PROVIDER_ADMIN_FENCE_H

#include "wsrep/base/error.h"

/* Before any option takes effect on a running node. dir is base_dir. */
enum ls_rc ls_fence_follow_option(const char *dir, const char *name, const char *value,
                                  struct ls_error *err);
enum ls_rc ls_fence_check_connect(const char *dir, struct ls_error *err);

#endif
