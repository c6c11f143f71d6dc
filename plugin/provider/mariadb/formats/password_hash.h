/* The hashes of the server's two built-in authentication plugins. */
#ifndef LS_PROVIDER_MARIADB_FORMATS_PASSWORD_HASH_H
#define LS_PROVIDER_MARIADB_FORMATS_PASSWORD_HASH_H

#include <stddef.h>

#define LS_PLUGIN_NATIVE_PASSWORD "mysql_native_password"
#define LS_PLUGIN_OLD_PASSWORD "mysql_old_password"

/* These return what PASSWORD() and OLD_PASSWORD() do, for free(). NULL: SHA-1 is not available. */
char *ls_password_hash_native(const char *password, size_t len);
char *ls_password_hash_old(const char *password, size_t len);

#endif
