/* Hashes and validates passwords with the server's plugins, through their public interface. It
 * works without patches. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CHECKS_PASSWORD_PLUGINS_H
#define LS_PROVIDER_MARIADB_SERVER_CHECKS_PASSWORD_PLUGINS_H

#include <stddef.h>

constexpr size_t LS_PLUGIN_NAME_SIZE = 200;

/* Returns the hash that this authentication plugin stores, for free(). NULL: it is not loaded,
 * takes no password, or gives no plain text. */
char *ls_password_plugins_hash(const char *plugin, const char *password, size_t len);

/* Whether the server is known to have no such authentication plugin in use. */
bool ls_password_plugins_lack(const char *plugin);

/* Reads old_passwords for this thread's statement. False: it cannot be read. */
bool ls_password_plugins_prefer_old(bool *prefers);

/* Names the plugin whose password SET PASSWORD changes for an account, given in UTF-8. It is "" if
 * the server chooses between its two built-in ones, or will refuse. *is_later: one without
 * passwords comes before it. False: it cannot be read. */
bool ls_password_plugins_of_account(const char *user, const char *host,
                                    char plugin[LS_PLUGIN_NAME_SIZE], bool *is_later);

/* Digests all that mysql.global_priv has for an account, which may be missing. False: it cannot be
 * read. */
bool ls_password_plugins_digest_login(const char *user, const char *host,
                                      char digest[LS_PLUGIN_NAME_SIZE]);

enum ls_validation {
    LS_VALIDATION_PASSED,
    LS_VALIDATION_REJECTED,
    LS_VALIDATION_UNKNOWN, /* a plugin may remember the password, and so cannot be asked twice */
};

/* Whether a validation plugin may be active. */
bool ls_password_plugins_may_validate(void);
/* Says what strict_password_validation will, if a client gives this authentication plugin a hash.
 */
enum ls_validation ls_password_plugins_validate_hash(const char *plugin);
/* Says what the active validation plugins will. Unless it passes, `plugin` names one. */
enum ls_validation ls_password_plugins_validate(const char *user, const char *host,
                                                const char *password, size_t len,
                                                char plugin[LS_PLUGIN_NAME_SIZE]);

/* ---- the built-in hashes ---- */

/* The hashes of the server's two built-in authentication plugins. */

#define LS_PLUGIN_NATIVE_PASSWORD "mysql_native_password"
#define LS_PLUGIN_OLD_PASSWORD "mysql_old_password"

#endif
