/* Creates files for secrets: never readable by others. */
#ifndef LS_CTL_OS_SECRET_H
#define LS_CTL_OS_SECRET_H

#include "wsrep/base/error.h"

/* Writes and syncs a file with exactly this mode. LS_E_EXISTS if the name is taken, also by a
 * symbolic link. After another failure the file is gone again. */
enum ls_rc ls_secret_create(const char *path, unsigned mode, const char *text,
                            struct ls_error *err);

/* Writes or replaces a file for its owner alone, atomically and durably. A missing directory is
 * created for all to read, since it may get other files. */
enum ls_rc ls_secret_replace(const char *path, const char *text, struct ls_error *err);

#endif
