/* See encryption.h. */
#include "plugin/records/encryption.h"

#include "wsrep/base/options.h"

#include <string.h>

bool ls_setting_is_on(const char *value)
{
    bool on = true;

    return value == NULL || !ls_option_parse_bool(value, &on) || on;
}

bool ls_setting_means_encryption(const char *name, const char *value)
{
    if (strstr(name, "plugin-load") != NULL) {
        return value != NULL && strstr(value, "key_management") != NULL;
    }
    return strstr(name, "key-management-") != NULL ||
           (strstr(name, "-encrypt-tables") != NULL && strstr(name, "skip-") == NULL &&
            strstr(name, "disable-") == NULL && ls_setting_is_on(value));
}
