/* Hashes and validates passwords with the server's plugins, through their public interface. It
 * works without patches. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CHECKS_PASSWORD_PLUGINS_H
#define LS_PROVIDER_MARIADB_SERVER_CHECKS_PASSWORD_PLUGINS_H

#include <stddef.h>

#define LS_PLUGIN_NAME_SIZE 200

/* Returns the hash that this authentication plugin stores, for free(). NULL: it is not loaded,
 * takes no password, or gives no plain text. */
char *ls_password_plugins_hash(const char *plugin, const char *password, size_t len);

/* Whether old_passwords is on for this thread's statement. Without patches only the global value
 * is known. */
bool ls_password_plugins_prefer_old(void);

/* Names the plugin whose password SET PASSWORD changes for an account, given in UTF-8. It is "" if
 * the server chooses between its two built-in ones, or will refuse. *is_later: one without
 * passwords comes before it. False: it cannot be read. */
bool ls_password_plugins_of_account(const char *user, const char *host,
                                    char plugin[LS_PLUGIN_NAME_SIZE], bool *is_later);

enum ls_validation {
    LS_VALIDATION_PASSED,
    LS_VALIDATION_REJECTED,
    LS_VALIDATION_UNKNOWN, /* a plugin may remember the password, and so cannot be asked twice */
};

/* Says what the active validation plugins will. Unless it passes, `plugin` names one. */
enum ls_validation ls_password_plugins_validate(const char *user, const char *host,
                                                const char *password, size_t len,
                                                char plugin[LS_PLUGIN_NAME_SIZE]);

#endif
