/* Implements the option cluster.fence, and refuses to connect while that fence holds, by rule 38
 * (the fence of a migration). */
#ifndef LS_PROVIDER_ADMIN_MIGRATION_FENCE_H
#define LS_PROVIDER_ADMIN_MIGRATION_FENCE_H

#include "wsrep/base/error.h"

/* Updates the stored fence for an option that is being set on a running node. Call it for every
 * option, before that takes effect. dir is base_dir. */
enum ls_rc ls_migration_fence_follow_option(const char *dir, const char *name, const char *value,
                                            struct ls_error *err);
/* Returns an error, so that the node does not connect, while a stored fence holds. */
enum ls_rc ls_migration_fence_check_connect(const char *dir, struct ls_error *err);

#endif
