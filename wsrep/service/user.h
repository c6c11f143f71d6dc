/* Gives up the user that a service was started as. Call these before any other thread exists. */
#ifndef LS_SERVICE_USER_H
#define LS_SERVICE_USER_H

#include "wsrep/base/error.h"

/* The process runs as this user. */
bool ls_service_user_is(const char *name);
/* Changes the user for good, and keeps the groups. It needs CAP_SETUID. Changes nothing if that
 * user could not reach one of `needed`, a list of paths that ends with NULL; they may be missing.
 */
enum ls_rc ls_service_user_become(const char *name, const char *const *needed,
                                  struct ls_error *err);
/* Gives up CAP_SETUID, which a change between two users other than root keeps. */
enum ls_rc ls_service_user_lock(struct ls_error *err);

#endif
