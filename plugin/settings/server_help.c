/* See server_help.h. */
#include "plugin/settings/server_help.h"

#include "wsrep/base/text.h"

#include <string.h>

#define VALUES_HEADING "\nVariables (--variable-name=value)\n"

/* MariaDB 11 lists wsrep-provider twice, in either order: as a setting, and as a plugin's switch.
 */
static bool is_plugin_switch(const char *value)
{
    return strcmp(value, "ON") == 0 || strcmp(value, "OFF") == 0 ||
           strncmp(value, "FORCE", strlen("FORCE")) == 0;
}

json_t *ls_server_help_values(char *text)
{
    char *cursor = strstr(text, VALUES_HEADING), *line;

    if (cursor == NULL) {
        return NULL;
    }
    json_t *values = json_object();
    while ((line = ls_text_next_line(&cursor)) != NULL && line[0] != '-') {
    }
    while ((line = ls_text_next_line(&cursor)) != NULL && line[0] != '\0') {
        char *end = line + strcspn(line, " "), *value = end + strspn(end, " ");

        *end = '\0';
        if (json_object_get(values, line) != NULL && is_plugin_switch(value)) {
            continue;
        }
        json_object_set_new_nocheck(
            values, line,
            json_string_nocheck(strcmp(value, "(No default value)") == 0 ? "" : value));
    }
    return values;
}
