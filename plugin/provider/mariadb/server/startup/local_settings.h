/* Finds the options of the server that would keep writes on one node: replication filters, and an
 * init_connect that writes. It needs no patch. */
#ifndef LS_PROVIDER_MARIADB_SERVER_STARTUP_LOCAL_SETTINGS_H
#define LS_PROVIDER_MARIADB_SERVER_STARTUP_LOCAL_SETTINGS_H

#include "wsrep/base/error.h"

#include <stddef.h>

/* Fails, and names the option, if this server was started with one. Also copies the value of
 * init_file, if there is one. Call it at init. */
enum ls_rc ls_local_settings_check(char *init_file, size_t size, struct ls_error *err);

#endif
