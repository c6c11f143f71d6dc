/* Finds the provider that belongs to this lockstepctl. */
#ifndef LS_CTL_ARCHIVE_REBUILD_OWN_PROVIDER_H
#define LS_CTL_ARCHIVE_REBUILD_OWN_PROVIDER_H

#include "wsrep/base/error.h"

/* An installed one stays where it is, because AppArmor lets the server map no other. That of a
 * build directory, which the server's user may be unable to enter, is copied into temp_dir. The
 * last resort is `recorded`. *path is for free(). */
enum ls_rc ls_own_provider_find(const char *temp_dir, const char *recorded, char **path,
                                struct ls_error *err);

#endif
