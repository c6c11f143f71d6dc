/* Asks the storage engine for its position after a crash. */
#ifndef LS_PROVIDER_MARIADB_RECOVER_H
#define LS_PROVIDER_MARIADB_RECOVER_H

#include "wsrep/base/uuid.h"

#include <stdbool.h>

/* dir: the data directory. False: the storage engine cannot be asked, or has no position. */
bool ls_recover_position(const char *dir, struct ls_gtid *out);

#endif
